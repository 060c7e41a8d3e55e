# Three nodes, each broker and controller.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
spec:
  # As many as there are voters in controller.quorum.voters.
  replicas: 3
  serviceName: {{ .Release.Name }}-nodes
  # A node cannot become ready alone. Updates replace one pod at a time all the same.
  podManagementPolicy: Parallel
  # Cached DNS records of a replaced pod expire before the next pod stops.
  minReadySeconds: 30
  selector:
    matchLabels:
      {{- include "odradek.labels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "odradek.labels" . | nindent 8 }}
      annotations:
        # A change of the properties restarts the pods.
        checksum/config: {{ include "odradek.serverProperties" . | sha256sum | quote }}
        prometheus.io/scrape: "true"
        prometheus.io/port: "9404"
    spec:
      automountServiceAccountToken: false
      {{- with .Values.tiering.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ quote . }}
        {{- end }}
      {{- end }}
      # A service named "kafka" would add variables such as KAFKA_PORT.
      enableServiceLinks: false
      # The hook preStop counts against this time.
      terminationGracePeriodSeconds: {{ add .Values.restart.waitSeconds 60 }}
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
              {{- include "odradek.labels" . | nindent 14 }}
        {{- if .Values.racks.enabled }}
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          minDomains: 3
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              {{- include "odradek.labels" . | nindent 14 }}
        {{- end }}
      containers:
        - name: odradek
          image: {{ quote .Values.image }}
          imagePullPolicy: IfNotPresent
          {{- if .Values.racks.enabled }}
          # Before Kubernetes 1.35 a pod has no label with its zone, and the node would run without a rack.
          command:
            - sh
            - -c
            - ': "${KAFKA_BROKER_RACK:?the pod has no label topology.kubernetes.io/zone}"; exec /etc/kafka/docker/run'
          {{- end }}
          {{- with .Values.tiering.secretName }}
          envFrom:
            - secretRef:
                name: {{ quote . }}
          {{- end }}
          env:
            - name: KAFKA_NODE_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            {{- $host := printf "%s-$(KAFKA_NODE_ID).%s" .Release.Name (include "odradek.domain" .) }}
            - name: KAFKA_ADVERTISED_LISTENERS
              value: BROKER://{{ $host }}:9092,CONTROLLER://{{ $host }}:9093
            - name: KAFKA_LISTENERS
              value: BROKER://:9092,CONTROLLER://:9093
            - name: KAFKA_ODRADEK_LOG_FORMAT
              value: json
            - name: ODRADEK_COMMAND_CONFIG
              value: /mnt/shared/config/client.properties
            {{- if .Values.racks.enabled }}
            - name: KAFKA_BROKER_RACK
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
            {{- end }}
            {{- with $secret := .Values.sasl.secretName }}
            {{- range list "INTER_BROKER" "CONTROLLER" }}
            - name: KAFKA_{{ . }}_USER
              value: admin
            - name: KAFKA_{{ . }}_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: {{ quote $secret }}
                  key: password
            {{- end }}
            {{- end }}
          lifecycle:
            # Kubernetes sends SIGTERM when this command has ended, whatever its exit code.
            preStop:
              exec:
                command:
                  - sh
                  - -c
                  - >-
                    odradek cluster can-stop "$KAFKA_NODE_ID" --wait {{ int .Values.restart.waitSeconds }}s
                    --bootstrap-server "{{ .Release.Name }}-$KAFKA_NODE_ID.{{ include "odradek.domain" . }}:9092"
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
            {{- toYaml .Values.resources | nindent 12 }}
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
            - name: properties
              mountPath: /mnt/shared/config
            {{- if .Values.tls.secretName }}
            - name: tls
              mountPath: /etc/kafka/secrets
            {{- end }}
      volumes:
        - name: properties
          configMap:
            name: {{ .Release.Name }}
        {{- with .Values.tls.secretName }}
        - name: tls
          secret:
            secretName: {{ quote . }}
            defaultMode: 0440
        {{- end }}
        - name: config
          emptyDir:
            medium: Memory
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ quote .Values.storage.size }}
