# Values that real files have, but few objects. After a change, record the answers again: ./mk compare --odd PATH
{apiVersion: v1, kind: Namespace, metadata: {name: odd}}
---
apiVersion: v1
kind: PodTemplate
metadata: {name: images}
template:
  spec:
    volumes: [{name: a, image: {reference: a}}, {name: b, image: {reference: IMAGE}}]
    containers:
    - {name: c0, image: '${IMAGE}'}
    - {name: c1, image: '{{ .Values.image }}'}
    - {name: c2, image: 'IMAGE_NAME'}
    - {name: c3, image: 'IMAGE:latest'}
    - {name: c4, image: 'ko://example.com/a/b'}
    - {name: c5, image: ' '}
    - {name: c6, image: '_'}
    - {name: c7, image: 'a:'}
    - {name: c8, image: ':latest'}
    - {name: c9, image: 'a//b'}
    - {name: c10, image: 'a___b'}
    - {name: c11, image: 'a__b'}
    - {name: c12, image: 'Registry/app'}
    - {name: c13, image: 'a_b.c/app'}
    - {name: c14, image: 'a.b/App'}
    - {name: c15, image: 'localhost:5000'}
    - {name: c16, image: '[::1]:5000/a'}
    - {name: c17, image: 'a:LATEST'}
    - {name: c18, image: 'aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa'}
    - {name: c19, image: 'a@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa'}
    - {name: c20, image: 'a:latest@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa'}
    - {name: c21, image: 'a:latest@sha256:abc'}
---
apiVersion: v1
kind: PodTemplate
metadata: {name: warnings}
template:
  metadata:
    annotations: {container.apparmor.security.beta.kubernetes.io/c: unconfined, seccomp.security.alpha.kubernetes.io/pod: unconfined}
  spec:
    overhead: {memory: 100m}
    imagePullSecrets: [{}, {name: ''}]
    dnsConfig: {options: [{name: ndots, value: '{{ .Values.ndots }}'}]}
    affinity:
      nodeAffinity:
        preferredDuringSchedulingIgnoredDuringExecution:
        - {weight: 1, preference: {matchExpressions: [{key: beta.kubernetes.io/os, operator: In, values: ['${OS}']}]}}
    volumes:
    - {name: a, configMap: {name: m, items: [{key: k, path: a/b}, {key: k, path: a/c}, {key: k, path: a}]}}
    - {name: b, storageos: {volumeName: b}}
    containers:
    - name: c
      image: i
      resources: {limits: {memory: 1100m, ephemeral-storage: 1100m}, requests: {memory: 100m}}
      env: [{name: PATH, value: a}, {name: PATH, value: '$(PATH):b'}, {name: PATH, value: c}]
      ports: [{containerPort: 80}, {containerPort: 80}, {containerPort: 80, hostPort: 80}]
---
apiVersion: v1
kind: PodTemplate
metadata: {name: many-warnings}
template:
  spec:
    containers:
    - name: c
      image: i
      env: [&v {name: AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA}, *v, *v, *v, *v, *v, *v, *v, *v, *v, *v, *v, *v, *v, *v, *v, *v, *v, *v, *v]
---
apiVersion: v1
kind: PodTemplate
metadata: {name: profile}
template:
  metadata: {annotations: {container.apparmor.security.beta.kubernetes.io/d: '${PROFILE}'}}
  spec:
    containers: [{name: c, image: i}]
---
apiVersion: v1
kind: PodTemplate
metadata: {name: host-port}
template:
  spec:
    hostNetwork: true
    containers: [{name: c, image: i, ports: [{containerPort: 1, hostPort: 2}]}]
---
apiVersion: v1
kind: PodTemplate
metadata: {name: projection}
template:
  spec:
    volumes: [{name: v, projected: {sources: [{secret: {name: s, items: [{key: a, path: a}, {key: b, path: a}]}}]}}]
    containers: [{name: c, image: i}]
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: options, annotations: {volume.beta.kubernetes.io/mount-options: ro}}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], flocker: {datasetName: a}}
---
{apiVersion: v1, kind: Secret, metadata: {name: folded}, data: {a: YWJj ZGVm}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: quoted, labels: {a: "\U0001F600\x01\u00a0"}}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: patched}}
---
{apiVersion: v1, kind: Event, metadata: {name: 'system:node.1'}, involvedObject: {namespace: odd}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: placeholder}
webhooks: [{name: a.b.c, sideEffects: None, admissionReviewVersions: [v1], clientConfig: {service: {name: $(NAME), namespace: '${NS}'}}}]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: valves.odd.example}
spec:
  group: odd.example
  scope: Cluster
  names: {plural: valves, kind: Valve}
  versions:
  - name: v1
    served: true
    storage: true
    additionalPrinterColumns: [{name: a, type: string, jsonPath: .spec.id}]
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              one: {type: object, properties: &p {a: {type: string}, b: {type: string}}, oneOf: &r [{required: [a]}, {required: [b]}]}
              all: {type: object, properties: *p, allOf: *r}
              any: {type: object, properties: *p, anyOf: [{required: [a]}, {properties: {b: {enum: [x]}}}]}
              none: {type: object, properties: *p, not: {required: [a]}}
              both: {type: object, properties: *p, required: [b, a]}
              ip: {type: string, anyOf: [{format: ipv4}, {format: ipv6}]}
              port: {x-kubernetes-int-or-string: true, anyOf: [{type: integer}, {type: string}]}
              day: {type: string, format: date, minLength: 2, pattern: ^a, enum: [aa]}
              id: {type: string, format: uuid}
              mail: {type: string, format: email}
              even: {type: integer, minimum: 5, multipleOf: 2}
              numbers: {type: array, x-kubernetes-list-type: set, items: {type: number}}
              texts: {type: array, x-kubernetes-list-type: set, maxItems: 3, items: {type: string}}
              rules: {type: array, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [a], items: {type: object, required: [a], properties: *p}}
---
{apiVersion: odd.example/v1, kind: Valve, metadata: {name: none-valid}, spec: {one: {}}}
---
{apiVersion: odd.example/v1, kind: Valve, metadata: {name: two-valid}, spec: {one: {a: a, b: b}}}
---
{apiVersion: odd.example/v1, kind: Valve, metadata: {name: all}, spec: {all: {}}}
---
{apiVersion: odd.example/v1, kind: Valve, metadata: {name: not-all}, spec: {all: {a: a}}}
---
{apiVersion: odd.example/v1, kind: Valve, metadata: {name: best}, spec: {any: {b: b}}}
---
{apiVersion: odd.example/v1, kind: Valve, metadata: {name: 'not'}, spec: {none: {a: a}}}
---
{apiVersion: odd.example/v1, kind: Valve, metadata: {name: order}, spec: {both: {}}}
---
{apiVersion: odd.example/v1, kind: Valve, metadata: {name: format}, spec: {ip: x}}
---
{apiVersion: odd.example/v1, kind: Valve, metadata: {name: type}, spec: {port: true}}
---
{apiVersion: odd.example/v1, kind: Valve, metadata: {name: text}, spec: {day: b}}
---
{apiVersion: odd.example/v1, kind: Valve, metadata: {name: number}, spec: {even: 3}}
---
{apiVersion: odd.example/v1, kind: Valve, metadata: {name: repeated}, spec: {texts: [a, a, a, b]}}
---
{apiVersion: odd.example/v1, kind: Valve, metadata: {name: patched}, spec: {id: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa, mail: 'A B <a@b.c>'}}
---
{apiVersion: odd.example/v1, kind: Valve, metadata: {name: escaped}, spec: {rules: [{a: a<b>&c}], texts: ["\U0001F600\u2028", "\b\x7f\u00a0"], numbers: [0.00001, 0.0000001]}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: lamps.odd.example}
spec:
  group: odd.example
  scope: Cluster
  names: {plural: lamps, kind: Lamp}
  versions:
  - name: v1
    served: true
    storage: true
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
    additionalPrinterColumns:
    - {name: c0, type: string, jsonPath: '.spec.l[].t'}
    - {name: c1, type: string, jsonPath: '.spec..t'}
    - {name: c2, type: string, jsonPath: '.spec.l[-1:].t'}
    - {name: c3, type: string, jsonPath: '.spec.l[-1].t'}
    - {name: c4, type: string, jsonPath: '.spec.l[*].t'}
    - {name: c5, type: string, jsonPath: '.spec.l[?(@.t==''b'')].n'}
    - {name: c6, type: string, jsonPath: '.spec.l[?(@.t == "b")].n'}
    - {name: c7, type: string, jsonPath: '.spec.l[?(@.t=b)].n'}
    - {name: c8, type: string, jsonPath: '.spec.l[?(@.n>1)].t'}
    - {name: c9, type: string, jsonPath: '.spec.l[?(@.n=="2")].t'}
    - {name: c10, type: string, jsonPath: '.spec.l[?(@.lit==true)].t'}
    - {name: c11, type: string, jsonPath: '.spec.l[?(@.lit)].t'}
    - {name: c12, type: string, jsonPath: '.spec[''a.b'']'}
    - {name: c13, type: string, jsonPath: '.spec.a\.b'}
    - {name: c14, type: string, jsonPath: '.spec[''s'',''f'']'}
    - {name: c15, type: string, jsonPath: '.spec.l[1,0].t'}
    - {name: c16, type: string, jsonPath: '.spec.l[0:2:2].t'}
    - {name: c17, type: string, jsonPath: '.spec.l[5].t'}
    - {name: c18, type: string, jsonPath: '.spec.l'}
    - {name: c19, type: string, jsonPath: '.spec.f'}
    - {name: c20, type: string, jsonPath: '.spec.l.*.t'}
    - {name: c21, type: string, jsonPath: '.spec.m'}
    - {name: c22, type: string, jsonPath: '.spec.z'}
    - {name: c23, type: string, jsonPath: '.spec.s}/{.spec.f'}
    - {name: c24, type: string, jsonPath: '.spec.s[0]'}
    - {name: day, type: date, jsonPath: .spec.day}
    - {name: malformed, type: string, jsonPath: '.spec.l[(@.length-1)]'}
    - {name: later, type: string, jsonPath: .spec.s}
---
apiVersion: odd.example/v1
kind: Lamp
metadata: {name: lamp}
spec: {l: [{t: a, 'n': 1}, {t: b, 'n': 2, lit: true}], a.b: dot, s: s, f: 1234567.5, m: {k: <v>, a: 1}, z: null, day: '2020-01-01'}
