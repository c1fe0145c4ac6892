# Three independent servers, one on each machine, at the node ports 30100 to 30102. Each keeps its log in its volume.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: postgres
spec:
  serviceName: postgres
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: postgres}
  template:
    metadata:
      labels: {app: postgres}
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: postgres}
      securityContext: {fsGroup: 999}
      containers:
        - name: postgres
          image: postgres:lab
          imagePullPolicy: Never
          env: [{name: PGDATA, value: /data/postgres}]
          command:
            - sh
            - -ec
            - |
              [ -s $PGDATA/PG_VERSION ] || initdb --auth trust --locale C
              chmod 700 $PGDATA
              echo 'host all all all trust' >$PGDATA/pg_hba.conf
              exec postgres -c listen_addresses='*' -c unix_socket_directories=/tmp -c shared_buffers=16MB 2>>/data/log
          readinessProbe:
            exec:
              command: [pg_isready, --host, 127.0.0.1]
          resources:
            requests: {memory: 128Mi}
          volumeMounts:
            - {name: data, mountPath: /data}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 500Mi}
---
apiVersion: v1
kind: Service
metadata:
  name: postgres-0
spec:
  type: NodePort
  selector: {statefulset.kubernetes.io/pod-name: postgres-0}
  ports: [{port: 5432, nodePort: 30100}]
---
apiVersion: v1
kind: Service
metadata:
  name: postgres-1
spec:
  type: NodePort
  selector: {statefulset.kubernetes.io/pod-name: postgres-1}
  ports: [{port: 5432, nodePort: 30101}]
---
apiVersion: v1
kind: Service
metadata:
  name: postgres-2
spec:
  type: NodePort
  selector: {statefulset.kubernetes.io/pod-name: postgres-2}
  ports: [{port: 5432, nodePort: 30102}]
