# Valid objects that refer to each other, in addition to the examples of the differential test.
PersistentVolumeClaim:
  - metadata: { name: cloud }
    spec: &claim { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } }, storageClassName: cloud }
  - { metadata: { name: local }, spec: { <<: *claim, storageClassName: local-path } }
  - metadata: { name: bound }
    spec: { <<: *claim, storageClassName: cloud, volumeName: disk, volumeAttributesClassName: a }
PersistentVolume:
  - metadata: { name: disk }
    spec:
      capacity: { storage: 1Gi }
      accessModes: [ReadWriteOnce]
      storageClassName: cloud
      volumeAttributesClassName: a
      csi: { driver: cloud.threemaster.dev, volumeHandle: disk }
VolumeAttachment:
  - spec: { attacher: cloud.threemaster.dev, nodeName: node-1, source: { persistentVolumeName: disk } }
Secret:
  - metadata: { annotations: { kubernetes.io/service-account.name: default } }
    type: kubernetes.io/service-account-token
CertificateSigningRequest:
  - spec:
      signerName: kubernetes.io/kube-apiserver-client-kubelet
      usages: [digital signature, client auth]
      expirationSeconds: 600
      request: &request LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KeyJjb21tb25OYW1lIjoic3lzdGVtOm5vZGU6YSIsIm9yZ2FuaXphdGlvbnMiOlsic3lzdGVtOm5vZGVzIl19Ci0tLS0tRU5EIENFUlRJRklDQVRFIFJFUVVFU1QtLS0tLQo=
  - spec: { signerName: kubernetes.io/kube-apiserver-client-kubelet, usages: [code signing], request: *request }
VolumeAttributesClass:
  - { driverName: cloud.threemaster.dev, parameters: { unused: "true" } }
Service:
  - { metadata: { name: mirrored }, spec: { ports: [{ port: 80 }] } }
Endpoints:
  - { metadata: { name: mirrored }, subsets: [{ addresses: [{ ip: 192.0.2.7 }], ports: [{ port: 80 }] }] }
PriorityClass:
  - { metadata: { name: high }, value: 10 }
ClusterRole:
  - aggregationRule: { clusterRoleSelectors: [{ matchLabels: { app: web } }] }
ResourceClaimTemplate:
  - metadata: { name: gpu }
    spec: { spec: { devices: { requests: [{ name: main, exactly: { deviceClassName: gpu, count: 1 } }] } } }
DeviceClass:
  - { metadata: { name: gpu }, spec: {} }
Pod:
  - spec:
      containers: &containers [{ name: main, image: web, resources: { requests: { cpu: 100m, memory: 1Mi } } }]
      volumes:
        - { name: cloud, persistentVolumeClaim: { claimName: cloud } }
        - { name: local, persistentVolumeClaim: { claimName: local } }
  - spec: { containers: *containers, volumes: [{ name: bound, persistentVolumeClaim: { claimName: bound } }] }
  - spec: { containers: *containers, resourceClaims: [{ name: gpu, resourceClaimTemplateName: gpu }] }
  - spec: { containers: *containers, nodeName: missing }
  - spec:
      containers: *containers
      volumes: [{ name: scratch, ephemeral: { volumeClaimTemplate: { spec: { <<: *claim, storageClassName: full } } } }]
  - spec:
      priorityClassName: high
      containers: [{ name: main, image: web, resources: { requests: { cpu: 3500m } } }]
  - spec:
      containers: *containers
      topologySpreadConstraints:
        - { maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {} }
      affinity:
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: kubernetes.io/hostname, labelSelector: {} }]
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - { weight: 1, preference: { matchExpressions: [{ key: app, operator: Gt, values: ["0"] }] } }
  - metadata: { annotations: { threemaster.dev/run-ms.main: "2000", threemaster.dev/exit-code.main: "1" } }
    spec:
      terminationGracePeriodSeconds: 1
      activeDeadlineSeconds: 20
      initContainers: [{ name: init, image: web, command: ["true"] }]
      containers:
        - name: main
          image: web
          resources: { limits: { cpu: 100m, memory: 64Mi } }
          env: [{ name: A, valueFrom: { resourceFieldRef: { resource: limits.memory, divisor: 1Mi } } }]
          startupProbe: &probe { tcpSocket: { port: 80 }, periodSeconds: 1, failureThreshold: 1 }
          livenessProbe: { <<: *probe, terminationGracePeriodSeconds: 1 }
          lifecycle: { preStop: { sleep: { seconds: 1 } } }
          volumeMounts: [{ name: all, mountPath: /all }]
      volumes:
        - name: all
          projected:
            sources:
              - serviceAccountToken: { path: token, expirationSeconds: 600 }
              - configMap: { name: a }
              - downwardAPI: { items: [{ path: c, resourceFieldRef: { containerName: main, resource: limits.cpu } }] }
Job:
  - spec:
      ttlSecondsAfterFinished: 1
      template: &finishing { spec: { restartPolicy: Never, containers: *containers } }
  - spec:
      completionMode: Indexed
      completions: 2
      parallelism: 2
      backoffLimitPerIndex: 1
      activeDeadlineSeconds: 20
      template: { <<: *finishing, metadata: { annotations: { threemaster.dev/exit-code: "1" } } }
  - spec: { completionMode: Indexed, completions: 2, ttlSecondsAfterFinished: 100, template: *finishing }
CronJob:
  - spec: { schedule: "@every 10s", timeZone: Asia/Tokyo, jobTemplate: { spec: { template: *finishing } } }
StatefulSet:
  - spec:
      replicas: 2
      podManagementPolicy: Parallel
      ordinals: { start: 1 }
      selector: { matchLabels: { app: set } }
      template: { metadata: { labels: { app: set } }, spec: { containers: *containers } }
Deployment:
  - metadata: { name: scaled }
    spec:
      selector: { matchLabels: { app: scaled } }
      template: { metadata: { labels: { app: scaled } }, spec: { containers: *containers } }
autoscaling/v2 HorizontalPodAutoscaler:
  - spec:
      scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: scaled }
      maxReplicas: 3
      behavior:
        scaleUp: &rules { stabilizationWindowSeconds: 0, policies: [{ type: Percent, value: 50, periodSeconds: 1 }] }
        scaleDown: *rules
      metrics:
        - { type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 1 } } }
        - { type: Resource, resource: { name: memory, target: { type: AverageValue, averageValue: 1Mi } } }
PodDisruptionBudget:
  - spec: { maxUnavailable: 50%, selector: { matchLabels: { app: set } } }
