{{/* The labels of the pods, by which all other objects select them. */}}
{{- define "odradek.labels" -}}
app.kubernetes.io/name: odradek
app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end }}

{{/* The DNS domain of the pods. */}}
{{- define "odradek.domain" -}}
{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc
{{- end }}

{{/* The security protocol of both listeners. */}}
{{- define "odradek.protocol" -}}
{{ if .Values.sasl.secretName }}SASL_{{ end }}{{ if .Values.tls.secretName }}SSL{{ else }}PLAINTEXT{{ end }}
{{- end }}

{{/* The properties that all nodes have in common. Of two lines with the same key, the later one applies. */}}
{{- define "odradek.serverProperties" -}}
{{- $name := .Release.Name }}
{{- $domain := include "odradek.domain" . }}
{{- $protocol := include "odradek.protocol" . -}}
# The id differs between clusters, so that a node refuses a foreign peer at a reused address.
cluster.id={{ $name }}-{{ .Release.Namespace }}
process.roles=broker,controller
controller.quorum.voters=0@{{ $name }}-0.{{ $domain }}:9093,1@{{ $name }}-1.{{ $domain }}:9093,2@{{ $name }}-2.{{ $domain }}:9093
controller.listener.names=CONTROLLER
inter.broker.listener.name=BROKER
listener.security.protocol.map=BROKER:{{ $protocol }},CONTROLLER:{{ $protocol }}
default.replication.factor=3
min.insync.replicas=2
# Without these three, a client that comes before the third node would cause fewer replicas.
offsets.topic.replication.factor=3
transaction.state.log.replication.factor=3
share.coordinator.state.topic.replication.factor=3
{{- if .Values.tls.secretName }}
config.providers=dir
config.providers.dir.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider
ssl.keystore.type=PEM
ssl.keystore.key=${dir:/etc/kafka/secrets:tls.key}
ssl.keystore.certificate.chain=${dir:/etc/kafka/secrets:tls.crt}
ssl.truststore.type=PEM
ssl.truststore.location=/etc/kafka/secrets/ca.crt
{{- end }}
{{- if .Values.sasl.secretName }}
sasl.enabled.mechanisms=SCRAM-SHA-512
sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512
sasl.mechanism.controller.protocol=SCRAM-SHA-512
super.users=User:admin
{{- end }}
{{- if .Values.racks.enabled }}
replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector
{{- end }}
{{- with .Values.tiering.url }}
odradek.remote.url={{ . }}
{{- end }}
{{- range $key, $value := .Values.properties }}
{{- /* Without toJson, a large number would be written with an exponent. */}}
{{ $key }}={{ kindIs "string" $value | ternary $value (toJson $value) }}
{{- end }}
{{- end }}
