# The cluster of `mk up` in containers. `docker compose up` (or docker-compose up) builds the image and starts everything; the console then prints
# how to use the cluster. The flags of the processes are not here: `mk` starts them, as it does without containers. See docs/start/docker.md.
x-container: &container
  image: mk:local
  pull_policy: never
  init: true
  restart: unless-stopped
  depends_on: [network]

x-control-plane: &control-plane
  <<: *container
  network_mode: service:network
  volumes: ["state:/var/lib/mk"]
  environment: [DOTNET_TC_CallCountThreshold] # passed on if set; see tests/Benchmarks/README.md

# All capabilities except SYS_RESOURCE. That is enough for containerd, and also works where `privileged` or SYS_RESOURCE is not allowed.
x-node: &node
  <<: *container
  command: node
  cap_add: [ALL]
  cap_drop: [SYS_RESOURCE]
  security_opt: ["seccomp=unconfined", "apparmor=unconfined", "label=disable"] # SELinux would deny a node its cgroups
  device_cgroup_rules: ["a *:* rwm"]
  tmpfs: [/run, /tmp]

x-profile: &profile {<<: *control-plane, network_mode: none, restart: "no"}

services:
  # Holds the network that the containers of the control plane share, like the sandbox of a pod.
  network:
    <<: *container
    depends_on: []
    build:
      context: .
      dockerfile: deploy/images/Dockerfile
      args:
        SDK: ${MK_SDK_IMAGE:-mcr.microsoft.com/dotnet/sdk:11.0}
        DEBIAN: ${MK_DEBIAN_IMAGE:-debian:bookworm-slim}
    command: sleep 36500d
    hostname: control-plane
    networks: {default: {ipv4_address: "${MK_NET:-172.30.0}.1"}}
    ports: ["127.0.0.1:${MK_PORT:-6443}:6443", "127.0.0.1:${MK_CONSOLE_PORT:-8080}:${MK_CONSOLE_PORT:-8080}"]

  # Sees and signals the processes of all containers, cuts their connections, and gives them small disks. It is as powerful as root on this machine.
  console:
    <<: *control-plane
    command: console
    environment:
      NET: ${MK_NET:-172.30.0}
      API_PORT: ${MK_PORT:-6443}
      CONSOLE_PORT: ${MK_CONSOLE_PORT:-8080}
      WEB_PORT: ${MK_WEB_PORT:-30080}
      DISABLE: ${MK_DISABLE:-} # as for `mk up --disable`; if empty, the cluster keeps its list
      MULTI_TENANT: ${MK_MULTI_TENANT:-} # true or false, as for `mk up --multi-tenant`; if empty, the cluster keeps its setting
    labels: [dev.mk.console] # `mk image load` on the machine finds the cluster by this
    init: false
    cpu_shares: 8192 # not a limit: on a busy machine, `mk` must get enough time to observe all other containers
    pid: host
    cap_add: [NET_ADMIN, SYS_ADMIN, SYS_PTRACE]
    security_opt: ["apparmor=unconfined", "label=disable"]
    device_cgroup_rules: ["b 7:* rwm", "c 10:237 rwm"] # loop devices
    working_dir: /clone
    volumes:
      - .:/clone
      - state:/var/lib/mk
      - node-1:/var/lib/mk/containers/node-1
      - node-2:/var/lib/mk/containers/node-2
      - node-3:/var/lib/mk/containers/node-3
    # `docker compose up --wait` returns when the cluster is ready.
    healthcheck: {test: [CMD, test, -e, /run/ready], interval: 10s, timeout: 30s, start_period: 10m}

  profile-single: {<<: *profile, profiles: [single], command: profile --stores=1 --apiservers=1 --schedulers=1 --controller-managers=1}
  profile-default: {<<: *profile, profiles: [default], command: profile --stores=3}
  profile-five: {<<: *profile, profiles: [five], command: profile --stores=5}

  store-1: {<<: *control-plane, command: serve store-1}
  store-2: {<<: *control-plane, command: serve store-2, profiles: [default, five]}
  store-3: {<<: *control-plane, command: serve store-3, profiles: [default, five]}
  store-4: {<<: *control-plane, command: serve store-4, profiles: [five]}
  store-5: {<<: *control-plane, command: serve store-5, profiles: [five]}
  apiserver-1: {<<: *control-plane, command: serve apiserver-1}
  apiserver-2: {<<: *control-plane, command: serve apiserver-2, profiles: [default, five]}
  haproxy: {<<: *control-plane, command: serve haproxy}
  scheduler-1: {<<: *control-plane, command: serve scheduler-1}
  scheduler-2: {<<: *control-plane, command: serve scheduler-2, profiles: [default, five]}
  controller-manager-1: {<<: *control-plane, command: serve controller-manager-1}
  controller-manager-2: {<<: *control-plane, command: serve controller-manager-2, profiles: [default, five]}
  cloud-controller-manager-1: {<<: *control-plane, command: serve cloud-controller-manager-1}

  # Each node has a state folder of its own, with its own credentials only.
  node-1:
    <<: *node
    hostname: node-1
    volumes: ["node-1:/var/lib/mk"]
    networks: {default: {ipv4_address: "${MK_NET:-172.30.0}.11"}}
    # The node port of deploy/examples/web.yaml. With Docker Desktop, the machine cannot reach the addresses of containers.
    ports: ["127.0.0.1:${MK_WEB_PORT:-30080}:30080"]
  node-2: {<<: *node, hostname: node-2, volumes: ["node-2:/var/lib/mk"], networks: {default: {ipv4_address: "${MK_NET:-172.30.0}.12"}}}
  node-3: {<<: *node, hostname: node-3, volumes: ["node-3:/var/lib/mk"], networks: {default: {ipv4_address: "${MK_NET:-172.30.0}.13"}}}

networks:
  default:
    ipam: {config: [{subnet: "${MK_NET:-172.30.0}.0/24", ip_range: "${MK_NET:-172.30.0}.128/25", gateway: "${MK_NET:-172.30.0}.254"}]}

volumes: {state: {}, node-1: {}, node-2: {}, node-3: {}}
