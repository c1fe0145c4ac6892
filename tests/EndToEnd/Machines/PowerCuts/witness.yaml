# A web server with a volume. ?kept-NAME responds when a file that contains its own name is on the disk, ?list prints all files, and
# ?resolve asks the cluster's DNS.
apiVersion: v1
kind: ConfigMap
metadata:
  name: witness
data:
  witness: |
    #!/bin/sh
    printf 'Content-Type: text/plain\r\n\r\n'
    case $QUERY_STRING in
      kept-*) echo "$QUERY_STRING" | dd of="/data/$QUERY_STRING" conv=fsync 2>/dev/null && echo "$QUERY_STRING" ;;
      list) find /data -type f | xargs -r cat ;;
      resolve) timeout 3 nslookup -type=a kubernetes.default.svc.cluster.local ;;
    esac
---
apiVersion: v1
kind: Service
metadata:
  name: witness
spec:
  type: NodePort
  selector: {app: witness}
  ports: [{port: 8080, nodePort: 30090}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: witness
spec:
  serviceName: witness
  selector:
    matchLabels: {app: witness}
  template:
    metadata:
      labels: {app: witness}
    spec:
      containers:
        - name: witness
          image: busybox:1.35
          command: [httpd, -f, -p, "8080", -h, /www]
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: script, mountPath: /www/cgi-bin}
      volumes:
        - name: script
          configMap: {name: witness, defaultMode: 493}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 500Mi}
