apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  STATE: {{ .Values.state }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels: { app: shop }
  template:
    metadata:
      labels: { app: shop }
    spec:
      containers:
        - { name: main, image: shop }
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
spec:
  selector: { app: shop }
  ports: [{ port: 80 }]
