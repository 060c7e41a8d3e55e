# The values of the chart. docs/operate/kubernetes.md is its guide.

# The name of the image in your registry, and the names of Secrets with credentials for the registry.
image: odradek
imagePullSecrets: []

# The volume of each node. Neither value can be changed after the installation.
storage:
  size: 10Gi
  className: "" # empty: the default storage class

resources:
  requests:
    cpu: 250m
    memory: 512Mi

# Further properties of the nodes, such as num.shards: 2. They replace those of the chart.
properties: {}

tls:
  # A Secret with tls.crt, tls.key and ca.crt. If it is set, brokers and controllers accept only TLS.
  secretName: ""

sasl:
  # A Secret with the key "password". If it is set, brokers and controllers need a login with SCRAM-SHA-512.
  # The first user is "admin" with this password, which must not contain quotes or backslashes.
  secretName: ""

racks:
  # Puts each node into another zone, and makes the zone its broker.rack. Needs Kubernetes 1.35.
  enabled: false

tiering:
  # The object store, such as s3://bucket/prefix?region=eu-west-1.
  url: ""
  # A Secret whose keys become variables, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  secretName: ""
  # An existing service account for the pods, if they get their credentials from its role.
  serviceAccountName: ""

monitoring:
  # Creates a PodMonitor for the Prometheus Operator.
  podMonitor: false
  # Creates a PrometheusRule with this text: --set-file monitoring.alerts=deploy/monitoring/alerts.yml
  alerts: ""
  # The labels by which your Prometheus selects these two objects.
  labels: {}

restart:
  # How long a pod that is to stop waits for "odradek cluster can-stop". After that it stops anyway.
  waitSeconds: 600
