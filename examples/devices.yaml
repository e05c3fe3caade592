# Two nodes with two graphics cards each, and three pods that need a card with much memory. See docs/reference/devices.md.
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: { name: node-0-gpus }
spec:
  driver: gpu.example.com
  nodeName: node-0
  pool: { name: node-0, generation: 1, resourceSliceCount: 1 }
  devices:
    - { name: gpu-0, attributes: { model: { string: small } }, capacity: { memory: { value: 16Gi } } }
    - { name: gpu-1, attributes: { model: { string: large } }, capacity: { memory: { value: 80Gi } } }
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: { name: node-1-gpus }
spec:
  driver: gpu.example.com
  nodeName: node-1
  pool: { name: node-1, generation: 1, resourceSliceCount: 1 }
  devices:
    - { name: gpu-0, attributes: { model: { string: large } }, capacity: { memory: { value: 80Gi } } }
    - { name: gpu-1, attributes: { model: { string: small } }, capacity: { memory: { value: 16Gi } } }
---
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: { name: gpu }
spec:
  selectors:
    - cel: { expression: device.driver == "gpu.example.com" }
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: { name: large-gpu }
spec:
  spec:
    devices:
      requests:
        - name: gpu
          exactly:
            deviceClassName: gpu
            selectors:
              - cel: { expression: 'device.capacity["gpu.example.com"].memory.compareTo(quantity("40Gi")) >= 0' }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: train }
spec:
  replicas: 3
  selector: { matchLabels: { app: train } }
  template:
    metadata: { labels: { app: train } }
    spec:
      resourceClaims: [{ name: gpu, resourceClaimTemplateName: large-gpu }]
      containers:
        - name: main
          image: train:1
          resources: { claims: [{ name: gpu }] }
