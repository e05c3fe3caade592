Service:
  - spec:
      {
        selector: { app: web },
        ports: [{ name: http, port: 80 }, { name: dns, port: 53, protocol: UDP, targetPort: dns }],
      }
  - spec: { clusterIP: None, sessionAffinity: ClientIP }
  - spec: { type: NodePort, ports: [{ port: 80, nodePort: 30001 }], externalIPs: [192.0.2.7] }
  - spec:
      {
        type: LoadBalancer,
        externalTrafficPolicy: Local,
        ports: [{ port: 80 }],
        loadBalancerSourceRanges: [192.0.2.0/24],
      }
    status: { loadBalancer: { ingress: [{ ip: 192.0.2.7 }, { hostname: a.example.com }] } }
  - spec: { type: ExternalName, externalName: a.example.com }
Endpoints:
  - subsets:
      [
        {
          addresses: [{ ip: 192.0.2.7, nodeName: node }],
          notReadyAddresses: [{ ip: 192.0.2.8 }],
          ports: [{ port: 80 }],
        },
      ]
EndpointSlice:
  - addressType: IPv4
    endpoints: [{ addresses: [192.0.2.7], conditions: { ready: true }, hints: { forZones: [{ name: a }] } }]
    ports: [{ name: http, port: 80 }]
Ingress:
  - spec:
      ingressClassName: a
      defaultBackend: { resource: { kind: Bucket, name: a } }
      tls: [{ hosts: [a.example.com], secretName: a }]
      rules:
        - host: a.example.com
          http: { paths: [{ path: /a, pathType: Prefix, backend: { service: { name: a, port: { number: 80 } } } }] }
    status: { loadBalancer: { ingress: [{ ip: 192.0.2.7 }] } }
IngressClass:
  - spec: { controller: example.com/a, parameters: { kind: Settings, name: a, scope: Namespace, namespace: a } }
NetworkPolicy:
  - spec:
      podSelector: { matchLabels: { app: web } }
      ingress:
        [{ from: [{ ipBlock: { cidr: 192.0.2.0/24, except: [192.0.2.0/25] } }], ports: [{ port: 80, endPort: 90 }] }]
      egress: [{ to: [{ namespaceSelector: {} }] }]
IPAddress:
  - { metadata: { name: 192.0.2.7 }, spec: { parentRef: { group: example.com, resource: gateways, name: a } } }
ServiceCIDR:
  - spec: { cidrs: [198.51.100.0/24] }
