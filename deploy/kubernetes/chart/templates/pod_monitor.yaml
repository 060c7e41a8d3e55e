{{- if .Values.monitoring.podMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{ toJson .Values.monitoring.labels }}
spec:
  selector:
    matchLabels:
      {{- include "odradek.labels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: http
      relabelings:
        # The alerts and the dashboards need a job for each cluster, whose name begins with "odradek".
        - action: replace
          targetLabel: job
          replacement: odradek/{{ .Release.Namespace }}/{{ .Release.Name }}
{{- end }}
