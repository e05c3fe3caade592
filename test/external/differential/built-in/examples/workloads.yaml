Pod:
  - spec: &small-pod
      containers: [{ name: main, image: "web:1" }]
    status:
      phase: Running
      podIP: 192.0.2.7
      podIPs: [{ ip: 192.0.2.7 }]
      hostIP: 192.0.2.8
      hostIPs: [{ ip: 192.0.2.8 }]
      conditions: [{ type: Ready, status: "True" }]
      containerStatuses:
        - { name: main, image: "web:1", imageID: "", ready: true, restartCount: 0, state: { running: {} } }
  - spec: { <<: *small-pod, nodeName: node, restartPolicy: Never, activeDeadlineSeconds: 60 }
    status:
      phase: Failed
      containerStatuses:
        - {
            name: main,
            image: "web:1",
            imageID: "",
            ready: false,
            restartCount: 1,
            state: { terminated: { exitCode: 1 } },
          }
  - spec:
      initContainers: [{ name: sidecar, image: proxy, restartPolicy: Always }]
      containers:
        - name: main
          image: "web:1"
          ports: [{ name: http, containerPort: 80 }, { containerPort: 53, hostPort: 53, protocol: UDP }]
          env:
            - { name: A, value: b }
            - { name: B, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: C, valueFrom: { resourceFieldRef: { resource: limits.cpu, divisor: 1m } } }
            - { name: D, valueFrom: { secretKeyRef: { name: a, key: b } } }
          envFrom: [{ prefix: A_, configMapRef: { name: a } }]
          readinessProbe: { httpGet: { path: /, port: http, httpHeaders: [{ name: A, value: b }] } }
          livenessProbe: { tcpSocket: { port: 80 } }
          lifecycle: { preStop: { sleep: { seconds: 1 } }, postStart: { exec: { command: [a] } } }
  - spec:
      nodeName: node
      resourceClaims: [{ name: data, resourceClaimName: a }]
      containers:
        - name: main
          image: "web:1"
          resizePolicy: [{ resourceName: cpu, restartPolicy: NotRequired }]
          resources: { requests: { cpu: 100m, memory: 64Mi }, limits: { cpu: "1" }, claims: [{ name: data }] }
  - spec:
      resources: { requests: { cpu: "1" }, limits: { cpu: "2", memory: 1Gi } }
      containers: [{ name: main, image: web, resources: { limits: { cpu: 500m, example.com/gpu: "1" } } }]
  - spec:
      containers:
        - name: main
          image: web
          volumeMounts: [{ name: data, mountPath: /data, subPath: a, readOnly: true }]
          volumeDevices: [{ name: disk, devicePath: /dev/a }]
      volumes:
        - { name: data, emptyDir: { sizeLimit: 1Gi } }
        - { name: disk, persistentVolumeClaim: { claimName: a } }
        - { name: config, configMap: { name: a, items: [{ key: a, path: a }] } }
        - { name: host, hostPath: { path: /a, type: Directory } }
        - name: all
          projected:
            sources:
              - serviceAccountToken: { path: token, expirationSeconds: 600 }
              - secret: { name: a, items: [{ key: a, path: b }] }
              - downwardAPI: { items: [{ path: c, fieldRef: { fieldPath: metadata.labels } }] }
        - name: scratch
          ephemeral:
            volumeClaimTemplate: { spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }
  - spec:
      <<: *small-pod
      volumes:
        - { name: nfs, nfs: { server: a, path: /a } }
        - { name: csi, csi: { driver: disk.example.com, nodePublishSecretRef: { name: a } } }
        - { name: iscsi, iscsi: { targetPortal: a, iqn: "iqn.2020-01.com.example:a", lun: 0 } }
        - { name: fc, fc: { targetWWNs: [a], lun: 1 } }
        - { name: flex, flexVolume: { driver: a, options: { a: b } } }
        - { name: azure, azureDisk: { diskName: a, diskURI: "https://a" } }
        - { name: empty }
  - spec:
      <<: *small-pod
      nodeSelector: { disk: fast }
      schedulingGates: [{ name: example.com/a }]
      tolerations: [{ key: a, operator: Exists, effect: NoExecute, tolerationSeconds: 5 }]
      topologySpreadConstraints:
        - {
            maxSkew: 1,
            topologyKey: zone,
            whenUnsatisfiable: DoNotSchedule,
            labelSelector: &selector { matchLabels: { app: web } },
          }
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions: [{ key: zone, operator: In, values: [a] }]
                matchFields: [{ key: metadata.name, operator: In, values: [node] }]
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - { weight: 1, podAffinityTerm: { topologyKey: zone, labelSelector: *selector, matchLabelKeys: [tier] } }
  - spec:
      os: { name: linux }
      hostname: a
      hostAliases: [{ ip: 192.0.2.7, hostnames: [a] }]
      dnsPolicy: None
      dnsConfig: { nameservers: [192.0.2.7], searches: [example.com], options: [{ name: ndots, value: "2" }] }
      readinessGates: [{ conditionType: example.com/a }]
      securityContext:
        {
          runAsUser: 1,
          sysctls: [{ name: kernel.shm_rmid_forced, value: "1" }],
          seccompProfile: { type: RuntimeDefault },
        }
      containers:
        - name: main
          image: web
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            appArmorProfile: { type: Localhost, localhostProfile: a }
PodTemplate:
  - template: &template { metadata: { labels: { app: web } }, spec: *small-pod }
ReplicationController:
  - spec: { replicas: 2, selector: { app: web }, template: *template }
    status: { replicas: 2, readyReplicas: 1, availableReplicas: 1 }
ReplicaSet:
  - spec: { replicas: 2, selector: *selector, template: *template }
    status: { replicas: 2, readyReplicas: 1, availableReplicas: 1 }
Deployment:
  - spec: { replicas: 2, selector: *selector, template: *template }
    status: { replicas: 2, readyReplicas: 1, conditions: [{ type: Available, status: "True" }] }
  - spec:
      selector: { matchExpressions: [{ key: app, operator: In, values: [web] }] }
      template: *template
      strategy: { type: RollingUpdate, rollingUpdate: { maxSurge: 1, maxUnavailable: 25% } }
    status: { collisionCount: 1 }
StatefulSet:
  - spec:
      serviceName: a
      selector: *selector
      template: *template
      updateStrategy: { type: RollingUpdate, rollingUpdate: { partition: 1 } }
      volumeClaimTemplates:
        - metadata: { name: data }
          spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
    status: { replicas: 2, readyReplicas: 1, collisionCount: 1 }
DaemonSet:
  - spec:
      selector: *selector
      template: *template
      updateStrategy: { type: RollingUpdate, rollingUpdate: { maxUnavailable: 1 } }
    status: { currentNumberScheduled: 1, numberMisscheduled: 0, desiredNumberScheduled: 1, numberReady: 1 }
ControllerRevision:
  - { revision: 1, data: { spec: { a: 1 } } }
Job:
  - spec:
      template: &job-template { metadata: { labels: { app: web } }, spec: { <<: *small-pod, restartPolicy: Never } }
    status: { active: 1, ready: 1, startTime: "2020-01-02T00:00:00Z", uncountedTerminatedPods: { failed: [a] } }
  - metadata: { labels: {} }
    spec:
      suspend: true
      completionMode: Indexed
      completions: 3
      backoffLimitPerIndex: 1
      template: *job-template
      successPolicy: { rules: [{ succeededIndexes: 0-1, succeededCount: 1 }] }
      podFailurePolicy:
        rules:
          - { action: FailIndex, onExitCodes: { containerName: main, operator: In, values: [1, 2] } }
          - { action: Ignore, onPodConditions: [{ type: DisruptionTarget }] }
    status: { succeeded: 1, completedIndexes: "0", failedIndexes: "1" }
  - spec: { manualSelector: true, selector: *selector, template: *job-template }
    status:
      succeeded: 1
      startTime: "2020-01-02T00:00:00Z"
      completionTime: "2020-01-02T00:00:00Z"
      conditions: [{ type: SuccessCriteriaMet, status: "True" }, { type: Complete, status: "True" }]
CronJob:
  - spec: { schedule: "* * * * *", jobTemplate: { spec: { template: *job-template } } }
    status: { active: [{ kind: Job, name: a }] }
PodDisruptionBudget:
  - spec: { minAvailable: 1, selector: *selector }
    status: { currentHealthy: 1, desiredHealthy: 1, disruptionsAllowed: 0, expectedPods: 1 }
autoscaling/v1 HorizontalPodAutoscaler:
  - spec:
      scaleTargetRef: &target { apiVersion: apps/v1, kind: Deployment, name: a }
      maxReplicas: 3
      targetCPUUtilizationPercentage: 50
    status: { currentReplicas: 1, desiredReplicas: 2 }
autoscaling/v2 HorizontalPodAutoscaler:
  - spec:
      scaleTargetRef: *target
      maxReplicas: 3
      behavior: { scaleUp: { policies: [{ type: Pods, value: 1, periodSeconds: 10 }] } }
      metrics:
        - { type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 50 } } }
        - { type: External, external: { metric: { name: a }, target: { type: Value, value: "1" } } }
        - {
            type: Object,
            object: { describedObject: *target, metric: { name: a }, target: { type: Value, value: "1" } },
          }
    status: { desiredReplicas: 2 }
