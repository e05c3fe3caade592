apiVersion: apps/v1
kind: Deployment
metadata: { name: tickets }
spec:
  replicas: 2
  selector: { matchLabels: { app: tickets } }
  template:
    metadata: { labels: { app: tickets } }
    spec:
      containers:
        - name: tickets
          image: tickets
          envFrom: [{ configMapRef: { name: tickets } }]
          readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 }
---
apiVersion: v1
kind: Service
metadata: { name: tickets }
spec:
  selector: { app: tickets }
  ports: [{ port: 80, targetPort: 8080 }]
