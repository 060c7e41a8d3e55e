# Three nodes, each broker and controller. Needs Kubernetes 1.28 or later. See docs/operate/deploy.md.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: odradek
spec:
  # As many as there are voters in KAFKA_CONTROLLER_QUORUM_VOTERS.
  replicas: 3
  serviceName: odradek-nodes
  # A node cannot become ready alone. Updates replace one pod at a time all the same.
  podManagementPolicy: Parallel
  # Cached DNS records of a replaced pod expire before the next pod stops.
  minReadySeconds: 30
  selector:
    matchLabels:
      app.kubernetes.io/name: odradek
  template:
    metadata:
      labels:
        app.kubernetes.io/name: odradek
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9404"
    spec:
      automountServiceAccountToken: false
      # A service named "kafka" would add variables such as KAFKA_PORT.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: odradek
      containers:
        - name: odradek
          # Replace this by the name of the image in your registry.
          image: odradek
          imagePullPolicy: IfNotPresent
          env:
            - name: KAFKA_NODE_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: DOMAIN
              value: odradek-nodes.$(NAMESPACE).svc
            # Differs between clusters, so that a node refuses a foreign peer at a reused address.
            - name: CLUSTER_ID
              value: odradek-$(NAMESPACE)
            - name: KAFKA_PROCESS_ROLES
              value: broker,controller
            - name: KAFKA_LISTENERS
              value: PLAINTEXT://:9092,CONTROLLER://:9093
            - name: KAFKA_ADVERTISED_LISTENERS
              value: PLAINTEXT://odradek-$(KAFKA_NODE_ID).$(DOMAIN):9092,CONTROLLER://odradek-$(KAFKA_NODE_ID).$(DOMAIN):9093
            - name: KAFKA_CONTROLLER_LISTENER_NAMES
              value: CONTROLLER
            - name: KAFKA_CONTROLLER_QUORUM_VOTERS
              value: 0@odradek-0.$(DOMAIN):9093,1@odradek-1.$(DOMAIN):9093,2@odradek-2.$(DOMAIN):9093
            - name: KAFKA_DEFAULT_REPLICATION_FACTOR
              value: "3"
            - name: KAFKA_MIN_INSYNC_REPLICAS
              value: "2"
            # Without these two, a client that comes before the third node would cause fewer replicas.
            - name: KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR
              value: "3"
            - name: KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR
              value: "3"
            - name: KAFKA_ODRADEK_LOG_FORMAT
              value: json
          ports:
            - name: kafka
              containerPort: 9092
            - name: controller
              containerPort: 9093
            - name: http
              containerPort: 9404
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 2
            timeoutSeconds: 5
          livenessProbe:
            httpGet:
              path: /healthz
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            requests:
              cpu: 250m
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /var/lib/kafka/data
            - name: config
              mountPath: /opt/kafka/config
      volumes:
        - name: config
          emptyDir:
            medium: Memory
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
