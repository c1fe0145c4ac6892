# Two pods that keep their data. Each writes a line into its own volume whenever it starts, and shows all lines in its log.
# Delete a pod, and the next one with the same name continues:
#   kubectl delete pod diary-0 && kubectl rollout status statefulset/diary && kubectl logs diary-0
apiVersion: v1
kind: Service
metadata:
  name: diary
spec:
  clusterIP: None
  selector:
    app: diary
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: diary
spec:
  serviceName: diary
  replicas: 2
  selector:
    matchLabels:
      app: diary
  template:
    metadata:
      labels:
        app: diary
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: diary
          image: busybox:1.35
          imagePullPolicy: IfNotPresent
          command: [sh, -c, 'echo "$HOSTNAME started at `date`" >>/data/diary; cat /data/diary; exec sleep infinity']
          resources:
            requests:
              cpu: 10m
              memory: 8Mi
          volumeMounts:
            - name: data
              mountPath: /data
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 100Mi
