PersistentVolume:
  - spec: &volume
      capacity: { storage: 1Gi }
      accessModes: [ReadWriteOnce]
      csi: { driver: disk.example.com, volumeHandle: a, nodeStageSecretRef: { name: a, namespace: a } }
    status: { phase: Available }
  - spec:
      capacity: { storage: 1Gi }
      accessModes: [ReadWriteOnce]
      local: { path: /a }
      claimRef: { namespace: a, name: a }
      nodeAffinity:
        { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: zone, operator: In, values: [a] }] }] } }
PersistentVolumeClaim:
  - spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } }, storageClassName: a }
    status: { phase: Bound, capacity: { storage: 1Gi }, allocatedResources: { storage: 1Gi } }
  - spec:
      accessModes: [ReadWriteOncePod]
      resources: { requests: { storage: 1Gi } }
      selector: { matchLabels: { a: b } }
      dataSource: { kind: PersistentVolumeClaim, name: b }
StorageClass:
  - provisioner: example.com/disk
    parameters: { type: fast }
    allowedTopologies: [{ matchLabelExpressions: [{ key: zone, values: [a] }] }]
VolumeAttributesClass:
  - { driverName: disk.example.com, parameters: { speed: fast } }
VolumeAttachment:
  - spec: { attacher: disk.example.com, nodeName: node, source: { persistentVolumeName: a } }
    status: { attached: true, attachmentMetadata: { a: b }, attachError: { message: a } }
  - spec: { attacher: disk.example.com, nodeName: node, source: { inlineVolumeSpec: { <<: *volume, capacity: {} } } }
CSIDriver:
  - spec: { volumeLifecycleModes: [Persistent], tokenRequests: [{ audience: a, expirationSeconds: 600 }] }
CSINode:
  - spec: { drivers: [{ name: disk.example.com, nodeID: a, topologyKeys: [zone], allocatable: { count: 1 } }] }
CSIStorageCapacity:
  - { storageClassName: a, capacity: 1Gi, nodeTopology: { matchLabels: { zone: a } } }
