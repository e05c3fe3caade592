apiVersion: v1
kind: Service
metadata: { name: notes }
spec: { selector: { app: notes }, ports: [{ port: 80, targetPort: 8080 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: notes }
spec:
  replicas: 2
  selector: { matchLabels: { app: notes } }
  template:
    metadata: { labels: { app: notes } }
    spec:
      containers:
        - name: notes
          image: ghcr.io/acme/notes:1.4
          env: [{ name: API_KEY, valueFrom: { secretKeyRef: { name: notes, key: api-key } } }]
          readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 }
        - { name: logs, image: fluent/fluent-bit }
