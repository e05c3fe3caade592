ConfigMap:
  - { data: { a: "1" }, binaryData: { b: YQ== } }
  - { immutable: true, data: { a: "1" } }
Secret:
  - { data: { a: YQ== }, stringData: { b: "1" } }
  - { type: kubernetes.io/dockerconfigjson, data: { .dockerconfigjson: e30= } }
  - { type: kubernetes.io/tls, immutable: true, data: { tls.crt: YQ==, tls.key: YQ== } }
ServiceAccount:
  - { secrets: [{ name: a }], imagePullSecrets: [{ name: a }] }
Namespace:
  - { spec: { finalizers: [example.com/keep] }, status: { phase: Active } }
Node:
  - spec: { podCIDR: 192.0.2.0/24, providerID: a, taints: [{ key: a, value: b, effect: NoSchedule }] }
    status:
      capacity: { cpu: "1" }
      addresses: [{ type: InternalIP, address: 192.0.2.7 }]
      conditions: [{ type: Ready, status: "True" }]
Lease:
  - spec: { holderIdentity: a, leaseDurationSeconds: 10 }
v1 Event:
  - { involvedObject: { kind: Pod, name: a, namespace: compared }, reason: Started, message: a, count: 1 }
events.k8s.io/v1 Event:
  - eventTime: "2020-01-01T00:00:00.000000Z"
    regarding: { kind: Pod, name: a, namespace: compared }
    type: Normal
    reason: Started
    action: Start
    reportingController: example.com/a
    reportingInstance: a
    note: a
LimitRange:
  - spec:
      limits:
        - {
            type: Container,
            min: { cpu: 100m },
            max: { cpu: "2" },
            default: { cpu: "1" },
            maxLimitRequestRatio: { cpu: "2" },
          }
        - { type: PersistentVolumeClaim, max: { storage: 1Gi } }
ResourceQuota:
  - spec:
      hard: { pods: "1", requests.cpu: "1" }
      scopes: [NotTerminating]
      scopeSelector: { matchExpressions: [{ scopeName: PriorityClass, operator: In, values: [a] }] }
    status: { hard: { pods: "1" }, used: { pods: "0" } }
PriorityClass:
  - { value: 5 }
RuntimeClass:
  - handler: a
    overhead: { podFixed: { cpu: 100m } }
    scheduling: { nodeSelector: { a: b }, tolerations: [{ key: a, operator: Exists }] }
APIService:
  - metadata: { name: v1.example.com }
    spec:
      {
        group: example.com,
        version: v1,
        groupPriorityMinimum: 1,
        versionPriority: 1,
        service: { namespace: a, name: a },
      }
DeviceClass:
  - spec:
      selectors: [{ cel: { expression: "device.driver == 'a'" } }]
      config: [{ opaque: { driver: gpu.example.com, parameters: { a: 1 } } }]
ResourceClaim:
  - spec: &claim
      devices:
        requests:
          - { name: main, exactly: { deviceClassName: a, count: 1 } }
          - { name: data, firstAvailable: [{ name: a, deviceClassName: a }] }
        constraints: [{ requests: [main], matchAttribute: example.com/a }]
        config: [{ requests: [main], opaque: { driver: gpu.example.com, parameters: { a: 1 } } }]
    status:
      allocation: { devices: { results: [{ request: main, driver: gpu.example.com, pool: a, device: a }] } }
      reservedFor: [{ resource: pods, name: a, uid: a }]
      devices: [{ driver: gpu.example.com, pool: a, device: a, networkData: { ips: [192.0.2.7/24] } }]
ResourceClaimTemplate:
  - spec: { metadata: { labels: { a: b } }, spec: *claim }
ResourceSlice:
  - spec:
      driver: gpu.example.com
      nodeName: node
      pool: { name: a, generation: 1, resourceSliceCount: 1 }
      devices:
        [{ name: a, attributes: { a: { string: b }, b: { version: 1.0.0 } }, capacity: { memory: { value: 1Gi } } }]
