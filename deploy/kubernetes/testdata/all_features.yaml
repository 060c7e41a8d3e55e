# Values that turn every part of the chart on.
imagePullSecrets: [registry]
storage: {className: fast}
properties:
  authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer
  log.segment.bytes: 268435456
  remote.log.manager.task.interval.ms: 1000
tls: {secretName: certificate}
sasl: {secretName: login}
racks: {enabled: true}
tiering: {url: "file:///home/appuser", secretName: store, serviceAccountName: uploader}
monitoring:
  podMonitor: true
  labels: {release: prometheus}
restart: {waitSeconds: 1}
