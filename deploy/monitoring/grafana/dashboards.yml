apiVersion: 1
providers:
  - name: odradek
    type: file
    options: {path: /etc/grafana/dashboards}
