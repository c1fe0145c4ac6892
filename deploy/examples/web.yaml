# Three web servers behind a load balancer. The image is built by `mk up` and imported into each node: no registry is needed.
apiVersion: v1
kind: ConfigMap
metadata:
  name: web
data:
  greeting: Hello
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  labels:
    app: web
spec:
  replicas: 3
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      # The web server goes on answering through its grace, so this is how long proxies may take to send clients elsewhere.
      terminationGracePeriodSeconds: 5
      containers:
        - name: web
          image: mk-web:1
          imagePullPolicy: IfNotPresent
          ports:
            - name: http
              containerPort: 8080
          readinessProbe:
            httpGet:
              path: /
              port: http
            periodSeconds: 2
          resources:
            requests:
              cpu: 20m
              memory: 16Mi
            limits:
              memory: 64Mi
          volumeMounts:
            - name: config
              mountPath: /etc/web
      volumes:
        - name: config
          configMap:
            name: web
---
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  type: LoadBalancer
  selector:
    app: web
  ports:
    - name: http
      port: 80
      targetPort: http
      nodePort: 30080 # with docker compose, this is also http://127.0.0.1:30080/
