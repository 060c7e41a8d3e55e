# The bootstrap address for clients in the Kubernetes cluster: odradek:9092.
apiVersion: v1
kind: Service
metadata:
  name: odradek
spec:
  selector:
    app.kubernetes.io/name: odradek
  ports:
    - name: kafka
      port: 9092
      targetPort: kafka
