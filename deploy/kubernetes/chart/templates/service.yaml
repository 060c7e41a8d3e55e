# The bootstrap address for clients in the Kubernetes cluster: RELEASE:9092.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
spec:
  selector:
    {{- include "odradek.labels" . | nindent 4 }}
  ports:
    - name: kafka
      port: 9092
      targetPort: kafka
