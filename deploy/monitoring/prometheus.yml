# Scrapes the nodes of compose.yaml. Only Strimzi's dashboards need the labels.
global:
  scrape_interval: 5s
  evaluation_interval: 5s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: odradek
    static_configs:
      - targets: ["node-1:9404"]
        labels:
          namespace: default
          container: kafka
          strimzi_io_cluster: odradek
          strimzi_io_name: odradek-kafka
          kubernetes_pod_name: odradek-kafka-1
      - targets: ["node-2:9404"]
        labels:
          namespace: default
          container: kafka
          strimzi_io_cluster: odradek
          strimzi_io_name: odradek-kafka
          kubernetes_pod_name: odradek-kafka-2
      - targets: ["node-3:9404"]
        labels:
          namespace: default
          container: kafka
          strimzi_io_cluster: odradek
          strimzi_io_name: odradek-kafka
          kubernetes_pod_name: odradek-kafka-3
