# The cluster of `mk up` as containers. `docker compose up` (or docker-compose up) builds the image and starts everything;
# `ready` prints how to use the cluster. MK_PORT is the port of the API on this machine, MK_NET the first three numbers of the containers' network.
x-service: &service
  image: mk:local
  pull_policy: never
  init: true
  restart: unless-stopped
  depends_on: {pki: {condition: service_completed_successfully}}
  volumes: ["state:/state:ro"]
  # Docker starts a process in the container for each check, which costs 0.15 seconds of CPU time. Only the nodes are waited for.
  healthcheck: &healthcheck {test: "curl -sfk $$HEALTH", interval: 30s, timeout: 30s, retries: 10}

services:
  # Issues the certificates once, and gives each node only its own.
  pki:
    image: mk:local
    pull_policy: never
    build:
      context: .
      dockerfile: deploy/images/Dockerfile
      args:
        SDK: ${MK_SDK_IMAGE:-mcr.microsoft.com/dotnet/sdk:10.0}
        DEBIAN: ${MK_DEBIAN_IMAGE:-debian:bookworm-slim}
    command: /opt/mk/compose/pki
    environment: {PORT: "${MK_PORT:-6443}", NET: "${MK_NET:-172.30.0}"}
    volumes: [".:/clone", "state:/state", "node-1:/nodes/node-1", "node-2:/nodes/node-2", "node-3:/nodes/node-3"]

  store-1: &store
    <<: *service
    hostname: store-1
    environment: {HEALTH: "http://127.0.0.1:2381/health"}
    volumes: ["state:/state:ro", "store-1:/data"]
    command: ["sh", "-c", "exec mk-store --name=$$HOSTNAME --data-dir=/data
      --listen-client-urls=https://0.0.0.0:2379 --advertise-client-urls=https://$$HOSTNAME:2379
      --listen-peer-urls=https://0.0.0.0:2380 --initial-advertise-peer-urls=https://$$HOSTNAME:2380
      --initial-cluster=store-1=https://store-1:2380,store-2=https://store-2:2380,store-3=https://store-3:2380
      --initial-cluster-state=new --initial-cluster-token=mk --listen-metrics-urls=http://127.0.0.1:2381 --nospace-auto-disarm=true
      --cert-file=/state/pki/etcd/server.crt --key-file=/state/pki/etcd/server.key
      --client-cert-auth=true --trusted-ca-file=/state/pki/etcd/ca.crt
      --peer-cert-file=/state/pki/etcd/peer.crt --peer-key-file=/state/pki/etcd/peer.key
      --peer-client-cert-auth=true --peer-trusted-ca-file=/state/pki/etcd/ca.crt"]
  store-2: {<<: *store, hostname: store-2, volumes: ["state:/state:ro", "store-2:/data"]}
  store-3: {<<: *store, hostname: store-3, volumes: ["state:/state:ro", "store-3:/data"]}

  apiserver-1: &apiserver
    <<: *service
    hostname: apiserver-1
    environment: {HEALTH: "https://127.0.0.1:6443/readyz"}
    command: ["sh", "-c", "exec mk-apiserver --bind-address=0.0.0.0 --advertise-address=$$(hostname -i) --secure-port=6443
      --etcd-servers=https://store-1:2379,https://store-2:2379,https://store-3:2379 --etcd-cafile=/state/pki/etcd/ca.crt
      --etcd-certfile=/state/pki/apiserver-etcd-client.crt --etcd-keyfile=/state/pki/apiserver-etcd-client.key
      --tls-cert-file=/state/pki/apiserver.crt --tls-private-key-file=/state/pki/apiserver.key --client-ca-file=/state/pki/ca.crt
      --kubelet-client-certificate=/state/pki/apiserver-kubelet-client.crt --kubelet-client-key=/state/pki/apiserver-kubelet-client.key
      --kubelet-certificate-authority=/state/pki/ca.crt
      --requestheader-client-ca-file=/state/pki/front-proxy-ca.crt --requestheader-allowed-names=front-proxy-client
      --proxy-client-cert-file=/state/pki/front-proxy-client.crt --proxy-client-key-file=/state/pki/front-proxy-client.key
      --service-account-key-file=/state/pki/sa.pub --service-account-signing-key-file=/state/pki/sa.key
      --service-account-issuer=https://kubernetes.default.svc.cluster.local
      --encryption-provider-config=/state/pki/encryption.yaml
      --service-cluster-ip-range=10.96.0.0/16 --authorization-mode=Node,RBAC"]
  apiserver-2: {<<: *apiserver, hostname: apiserver-2}

  haproxy:
    <<: *service
    environment: {HEALTH: "https://127.0.0.1:6443/readyz"}
    ports: ["127.0.0.1:${MK_PORT:-6443}:6443"]
    command: haproxy -db -f /opt/mk/compose/haproxy.cfg

  scheduler-1: &scheduler
    <<: *service
    hostname: scheduler-1
    environment: {HEALTH: "https://127.0.0.1:10259/healthz"}
    command: mk-scheduler --kubeconfig=/state/conf/scheduler.conf --bind-address=127.0.0.1 --secure-port=10259
      --leader-elect=true --leader-elect-lease-duration=10s --leader-elect-renew-deadline=6s --leader-elect-retry-period=2s
  scheduler-2: {<<: *scheduler, hostname: scheduler-2}

  controller-manager-1: &controller-manager
    <<: *service
    hostname: controller-manager-1
    environment: {HEALTH: "https://127.0.0.1:10257/healthz"}
    command: mk-controller-manager --kubeconfig=/state/conf/controller-manager.conf --bind-address=127.0.0.1 --secure-port=10257
      --root-ca-file=/state/pki/ca.crt --service-account-private-key-file=/state/pki/sa.key
      --cluster-signing-cert-file=/state/pki/ca.crt --cluster-signing-key-file=/state/pki/ca.key
      --allocate-node-cidrs=true --cluster-cidr=10.244.0.0/16 --node-cidr-mask-size=24 --service-cluster-ip-range=10.96.0.0/16
      --leader-elect=true --leader-elect-lease-duration=10s --leader-elect-renew-deadline=6s --leader-elect-retry-period=2s
  controller-manager-2: {<<: *controller-manager, hostname: controller-manager-2}

  # Gives Services of type LoadBalancer their addresses.
  cloud-controller-manager-1:
    <<: *service
    hostname: cloud-controller-manager-1
    environment: {HEALTH: "https://127.0.0.1:10258/healthz"}
    command: mk-cloud-controller-manager --kubeconfig=/state/conf/cloud-controller-manager.conf --bind-address=127.0.0.1 --secure-port=10258
      --cloud-provider=local --cloud-config=/state/conf/cloud.yaml
      --leader-elect=true --leader-elect-lease-duration=10s --leader-elect-renew-deadline=6s --leader-elect-retry-period=2s

  # All capabilities except SYS_RESOURCE. That is enough for containerd, and also works where `privileged` or SYS_RESOURCE is not allowed.
  node-1: &node
    <<: *service
    hostname: node-1
    environment: {HEALTH: "http://127.0.0.1:10248/healthz"}
    healthcheck: {<<: *healthcheck, interval: 10s, retries: 60}
    command: /opt/mk/compose/node
    cap_add: [ALL]
    cap_drop: [SYS_RESOURCE]
    security_opt: ["seccomp=unconfined", "apparmor=unconfined"]
    device_cgroup_rules: ["a *:* rwm"]
    tmpfs: [/run, /tmp]
    volumes: ["node-1:/node"]
    networks: {default: {ipv4_address: "${MK_NET:-172.30.0}.11"}}
  node-2: {<<: *node, hostname: node-2, volumes: ["node-2:/node"], networks: {default: {ipv4_address: "${MK_NET:-172.30.0}.12"}}}
  node-3: {<<: *node, hostname: node-3, volumes: ["node-3:/node"], networks: {default: {ipv4_address: "${MK_NET:-172.30.0}.13"}}}

  # Installs the add-ons, and prints that the cluster is ready. `up -d` returns when this starts, which is after all nodes are healthy.
  ready:
    <<: *service
    restart: "no"
    healthcheck: {disable: true}
    depends_on: {node-1: {condition: service_healthy}, node-2: {condition: service_healthy}, node-3: {condition: service_healthy}}
    command: ["sh", "-c", "until mk wait --for=condition=Ready node/node-1 node/node-2 node/node-3 --kubeconfig=/state/conf/admin.conf
      --server=https://haproxy:6443 && mk addons --volumes-dir=/node/volumes --kubeconfig=/state/conf/admin.conf
      --server=https://haproxy:6443; do sleep 1; done;
      echo 'The cluster is ready. Reach it from this folder: export KUBECONFIG=$$PWD/.mk/admin.conf; kubectl get nodes'"]

networks:
  default: {ipam: {config: [{subnet: "${MK_NET:-172.30.0}.0/24", ip_range: "${MK_NET:-172.30.0}.128/25"}]}}

volumes: {state: {}, store-1: {}, store-2: {}, store-3: {}, node-1: {}, node-2: {}, node-3: {}}
