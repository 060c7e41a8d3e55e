# The properties of the nodes, and of the commands that run in their pods. It contains no secrets.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  server.properties: |
    {{- include "odradek.serverProperties" . | nindent 4 }}
  client.properties: |
    security.protocol={{ include "odradek.protocol" . }}
    {{- if .Values.tls.secretName }}
    ssl.truststore.type=PEM
    ssl.truststore.location=/etc/kafka/secrets/ca.crt
    {{- end }}
    {{- if .Values.sasl.secretName }}
    config.providers=env
    config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
    sasl.mechanism=SCRAM-SHA-512
    sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \
      username="admin" password="${env:KAFKA_INTER_BROKER_PASSWORD}";
    {{- end }}
