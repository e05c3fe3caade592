apiVersion: v1
kind: Service
metadata: { name: shop }
spec: { selector: { app: shop }, ports: [{ port: 80 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: shop }
spec:
  selector: { matchLabels: { app: shop } }
  template:
    metadata: { labels: { app: shop } }
    spec:
      containers: [{ name: shop, image: shop }]
---
apiVersion: v1
kind: Service
metadata: { name: bank }
spec: { selector: { app: bank }, ports: [{ port: 80 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: bank }
spec:
  selector: { matchLabels: { app: bank } }
  template:
    metadata: { labels: { app: bank } }
    spec:
      containers: [{ name: bank, image: shop, volumeMounts: [{ name: data, mountPath: /data }] }]
      volumes: [{ name: data, emptyDir: {} }]
