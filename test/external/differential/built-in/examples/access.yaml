Role:
  - rules: [{ verbs: [get], apiGroups: [""], resources: [pods], resourceNames: [a] }]
ClusterRole:
  - rules: [{ verbs: [get], nonResourceURLs: [/healthz] }]
    aggregationRule: { clusterRoleSelectors: [{ matchLabels: { a: b } }] }
RoleBinding:
  - &binding
    roleRef: { kind: ClusterRole, name: view }
    subjects: [{ kind: User, name: a }, { kind: ServiceAccount, name: a, namespace: a }]
ClusterRoleBinding: [*binding]
CertificateSigningRequest:
  - spec:
      signerName: example.com/a
      usages: [client auth]
      request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlIR01HNENBUUF3RERFS01BZ0dBMVVFQXd3QllUQlpNQk1HQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQQpCTWdXNXBpQTZKQnRON1BuMUVDMk52SlBXeGY3QWNQN1lMZ0tQUlJQQklBYVp4ak4wS0VCMkVJMWF2U2pkRkgxCjRaNnNMclVlVEZWcnRULzc0cFk0SmNXZ0FEQUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpRUF3Yzc4ZlZ3cldQZUkKbGpDbVBmZTcrWjMxMUY1WlFpNFViVHJJeDdvUjlKUUNJRlJXTHhZWmw4SjVhQTNxT3Z2cm8vMHBITDBuZlpLRQpvQXpkM01vTVVTdnMKLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==
    status: { conditions: [{ type: Approved, status: "True", reason: a }] }
TokenReview:
  - spec: { token: admin-token }
SelfSubjectReview: [{}]
SubjectAccessReview:
  - spec: { user: a, groups: ["system:authenticated"], nonResourceAttributes: { verb: get, path: /healthz } }
  - &review
    spec: { user: a, resourceAttributes: &attributes { namespace: compared, verb: get, resource: pods } }
LocalSubjectAccessReview: [*review]
SelfSubjectAccessReview:
  - spec: { resourceAttributes: *attributes }
SelfSubjectRulesReview:
  - spec: { namespace: compared }
FlowSchema:
  - spec:
      priorityLevelConfiguration: { name: catch-all }
      distinguisherMethod: { type: ByUser }
      rules:
        - subjects:
            [{ kind: User, user: { name: a } }, { kind: ServiceAccount, serviceAccount: { namespace: a, name: a } }]
          resourceRules: [{ verbs: [get], apiGroups: [""], resources: [pods], namespaces: [a] }]
          nonResourceRules: [{ verbs: [get], nonResourceURLs: [/healthz] }]
PriorityLevelConfiguration:
  - spec: { type: Limited, limited: { limitResponse: { type: Queue, queuing: { queues: 8, handSize: 2 } } } }
    status: { conditions: [{ type: Ready, status: "True" }] }
ValidatingWebhookConfiguration:
  - &webhooks
    webhooks:
      - name: a.example.com
        clientConfig: { url: "https://127.0.0.1:1/a" }
        rules: [&rule { operations: [CREATE], apiGroups: [example.com], apiVersions: [v1], resources: [things] }]
        matchConditions: [{ name: a, expression: "object.metadata.name == 'a'" }]
        sideEffects: None
        admissionReviewVersions: [v1]
MutatingWebhookConfiguration:
  - *webhooks
  - webhooks:
      - name: a.example.com
        clientConfig: { service: { namespace: a, name: a, path: /a } }
        sideEffects: None
        admissionReviewVersions: [v1]
ValidatingAdmissionPolicy:
  - spec:
      paramKind: { apiVersion: v1, kind: ConfigMap }
      matchConstraints: { resourceRules: [*rule] }
      variables: [{ name: a, expression: "1" }]
      validations: [{ expression: "variables.a > 0", messageExpression: "'a'", reason: Forbidden }]
      auditAnnotations: [{ key: a, valueExpression: "'a'" }]
    status: { typeChecking: { expressionWarnings: [{ fieldRef: spec, warning: a }] } }
ValidatingAdmissionPolicyBinding:
  - spec:
      policyName: a
      validationActions: [Warn, Audit]
      paramRef: { name: a, parameterNotFoundAction: Deny }
      matchResources: { excludeResourceRules: [*rule] }
