# The services. They differ only in their name, so the first one defines what the others refer to.
apiVersion: v1
kind: List
items:
- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: frontend, namespace: shop}
  spec:
    replicas: 2
    selector: {matchLabels: {app: frontend}}
    template:
      metadata: {labels: {app: frontend}}
      spec: &pod
        automountServiceAccountToken: false
        enableServiceLinks: false
        terminationGracePeriodSeconds: 2
        securityContext: {runAsNonRoot: true, runAsUser: 65534, seccompProfile: {type: RuntimeDefault}}
        # Two replicas of a service never share a node.
        affinity:
          podAntiAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {}, matchLabelKeys: [app, pod-template-hash]}
        containers:
        - &container
          name: main
          image: busybox:1.35
          command: [sh, /shop/run, $(APP)]
          env: [{name: APP, valueFrom: {fieldRef: {fieldPath: "metadata.labels['app']"}}}]
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          readinessProbe: {tcpSocket: {port: 8080}}
          volumeMounts: [&programs {name: programs, mountPath: /shop}]
        volumes: [&scripts {name: programs, configMap: {name: programs}}]
- apiVersion: v1
  kind: Service
  metadata: {name: frontend, namespace: shop}
  spec: {type: LoadBalancer, selector: {app: frontend}, ports: [{port: 80, targetPort: 8080}]}

- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: catalog, namespace: shop}
  spec: {replicas: 2, selector: {matchLabels: {app: catalog}}, template: {metadata: {labels: {app: catalog}}, spec: *pod}}
- {apiVersion: v1, kind: Service, metadata: {name: catalog, namespace: shop}, spec: {selector: {app: catalog}, ports: [{port: 8080}]}}

- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: cache, namespace: shop}
  spec: {replicas: 2, selector: {matchLabels: {app: cache}}, template: {metadata: {labels: {app: cache}}, spec: *pod}}
- {apiVersion: v1, kind: Service, metadata: {name: cache, namespace: shop}, spec: {selector: {app: cache}, ports: [{port: 8080}]}}

- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: prices, namespace: shop}
  spec: {replicas: 2, selector: {matchLabels: {app: prices}}, template: {metadata: {labels: {app: prices}}, spec: *pod}}
- {apiVersion: v1, kind: Service, metadata: {name: prices, namespace: shop}, spec: {selector: {app: prices}, ports: [{port: 8080}]}}

- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: checkout, namespace: shop}
  spec: {replicas: 2, selector: {matchLabels: {app: checkout}}, template: {metadata: {labels: {app: checkout}}, spec: *pod}}
- {apiVersion: v1, kind: Service, metadata: {name: checkout, namespace: shop}, spec: {selector: {app: checkout}, ports: [{port: 8080}]}}

- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: payments, namespace: shop}
  spec: {replicas: 2, selector: {matchLabels: {app: payments}}, template: {metadata: {labels: {app: payments}}, spec: *pod}}
- {apiVersion: v1, kind: Service, metadata: {name: payments, namespace: shop}, spec: {selector: {app: payments}, ports: [{port: 8080}]}}

- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: queue, namespace: shop}
  spec: {replicas: 2, selector: {matchLabels: {app: queue}}, template: {metadata: {labels: {app: queue}}, spec: *pod}}
- {apiVersion: v1, kind: Service, metadata: {name: queue, namespace: shop}, spec: {selector: {app: queue}, ports: [{port: 8080}]}}

- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: orders, namespace: shop}
  spec: {replicas: 2, selector: {matchLabels: {app: orders}}, template: {metadata: {labels: {app: orders}}, spec: *pod}}
- {apiVersion: v1, kind: Service, metadata: {name: orders, namespace: shop}, spec: {selector: {app: orders}, ports: [{port: 8080}]}}

- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: worker, namespace: shop}
  spec:
    selector: {matchLabels: {app: worker}}
    template:
      metadata: {labels: {app: worker}}
      spec: {<<: *pod, containers: [{<<: *container, readinessProbe: null}]}
- apiVersion: autoscaling/v2
  kind: HorizontalPodAutoscaler
  metadata: {name: worker, namespace: shop}
  spec:
    scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: worker}
    minReplicas: 2
    maxReplicas: 3
    metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 200}}}]

- apiVersion: apps/v1
  kind: StatefulSet
  metadata: {name: database, namespace: shop}
  spec:
    serviceName: database
    replicas: 3
    podManagementPolicy: Parallel
    selector: {matchLabels: {app: database}}
    template:
      metadata: {labels: {app: database}}
      spec: {<<: *pod, containers: [{<<: *container, volumeMounts: [*programs, &data {name: data, mountPath: /data}]}]}
    volumeClaimTemplates:
    - metadata: {name: data}
      spec: &claim {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Mi}}}
- {apiVersion: v1, kind: Service, metadata: {name: database, namespace: shop}, spec: {clusterIP: None, selector: {app: database}}}

- {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: backups, namespace: shop}, spec: *claim}
- apiVersion: batch/v1
  kind: CronJob
  metadata: {name: backup, namespace: shop}
  spec:
    schedule: "@hourly"
    concurrencyPolicy: Forbid
    jobTemplate:
      spec:
        template:
          metadata: {labels: {app: backup}}
          spec:
            <<: *pod
            restartPolicy: OnFailure
            containers: [{<<: *container, readinessProbe: null, volumeMounts: [*programs, *data]}]
            volumes: [*scripts, {name: data, persistentVolumeClaim: {claimName: backups}}]
