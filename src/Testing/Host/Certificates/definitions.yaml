# The kinds that the stand-in for cert-manager serves. Fields that it lacks are kept, so that a condition can name them.
apiVersion: v1
kind: List
items:
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: certificates.cert-manager.io, labels: &labels {app.kubernetes.io/managed-by: mk-cert-manager}}
  spec:
    group: cert-manager.io
    scope: Namespaced
    names: {kind: Certificate, plural: certificates, shortNames: [cert, certs], categories: [cert-manager]}
    versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
      - &ready {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
      - {name: Secret, type: string, jsonPath: .spec.secretName}
      - &message {name: Status, type: string, priority: 1, jsonPath: '.status.conditions[?(@.type=="Ready")].message'}
      - &age {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            status: &open {type: object, x-kubernetes-preserve-unknown-fields: true}
            spec:
              type: object
              x-kubernetes-preserve-unknown-fields: true
              required: [secretName, issuerRef]
              properties:
                secretName: {type: string}
                issuerRef: {type: object, required: [name], properties: {name: {type: string}, kind: {type: string}, group: {type: string}}}
                dnsNames: &texts {type: array, items: {type: string}}
                ipAddresses: *texts
                uris: *texts
                emailAddresses: *texts
                usages: *texts
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: issuers.cert-manager.io, labels: *labels}
  spec:
    group: cert-manager.io
    scope: Namespaced
    names: {kind: Issuer, plural: issuers, categories: [cert-manager]}
    versions: &versions
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns: [*ready, *message, *age]
      schema: {openAPIV3Schema: {type: object, required: [spec], properties: {spec: *open, status: *open}}}
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: clusterissuers.cert-manager.io, labels: *labels}
  spec:
    group: cert-manager.io
    scope: Cluster
    names: {kind: ClusterIssuer, plural: clusterissuers, categories: [cert-manager]}
    versions: *versions
