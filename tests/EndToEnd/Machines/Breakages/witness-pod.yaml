# The witness's web server on one machine. Like many real workloads, it has no probes that would report its trouble.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: witness-NUMBER
spec:
  serviceName: witness
  selector:
    matchLabels: {app: witness, number: "NUMBER"}
  template:
    metadata:
      labels: {app: witness, number: "NUMBER"}
    spec:
      nodeSelector: {kubernetes.io/hostname: MACHINE}
      terminationGracePeriodSeconds: 1
      containers:
        - name: web
          image: busybox:1.35
          command:
            - sh
            - -ec
            - |
              mkdir -p /www
              echo ok >/www/small
              head -c 100000 /dev/zero >/www/large
              exec httpd -f -p 8080 -h /www -r witness
          volumeMounts:
            - {name: data, mountPath: /data}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Mi}
