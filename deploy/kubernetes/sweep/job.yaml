# Runs a million seeds of the simulator in 250 pods. docs/internals/testing.md says what that costs.
#
#   kubectl create -f job.yaml
#   kubectl get job odradek-sweep -o jsonpath='{.status.failedIndexes}'
#   kubectl logs -l job-name=odradek-sweep --tail=-1 | grep '^repeat it with'
apiVersion: batch/v1
kind: Job
metadata:
  name: odradek-sweep
spec:
  completionMode: Indexed
  completions: 250 # as in --shard below
  parallelism: 50 # cores
  backoffLimitPerIndex: 2
  podFailurePolicy:
    rules:
      - action: Ignore # an eviction is no attempt
        onPodConditions:
          - type: DisruptionTarget
            status: "True"
      - action: FailIndex # another attempt would give the same result
        onExitCodes:
          operator: In
          values: [1, 2, 3, 4]
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: sim
          # Replace this by the name of the image in your registry.
          image: odradek
          imagePullPolicy: IfNotPresent
          command: [odradek, sim, --seeds=0..1000000, --shard=$(JOB_COMPLETION_INDEX)/250, --jobs=1, --keep-going]
          resources:
            requests:
              cpu: "1"
              memory: 1Gi
            limits:
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
