# When machines are drained, a node is evicted only while the two others are ready.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "odradek.labels" . | nindent 6 }}
