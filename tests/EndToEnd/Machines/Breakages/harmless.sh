#!/usr/bin/env bash
# shellcheck disable=SC2154,SC2034 # The variables are described in changes.sh.
# Generators of changes that should harm nobody. The witness still decides.

# Long enough for a wait to look like a pod that is stuck.
long_wait=125

fail_unit() {
  local unit
  unit=$(pick unit motd-news backup-photos certbot)
  change="let the unit $unit fail on $machine"
  make="systemd-run --quiet --unit $unit false"
  undo="systemctl reset-failed $unit"
}

drop_unused_port() {
  local port
  port=$(pick port 23 25 445 2378 3306 6442 8473 10261)
  change="drop the unused port $port from $peer on $machine"
  drop_with_iptables "INPUT -s ${addresses[$peer]} -p $(pick protocol tcp udp) --dport $port"
}

add_route() {
  local route
  route=$(pick route 'blackhole 198.51.100.0/24' 'unreachable 172.30.0.0/16' "10.8.0.0/24 via ${addresses[$machine]%.*}.1")
  change="add the route $route on $machine"
  make="ip route add $route"
  undo="ip route delete $route"
}

add_link() {
  local name
  name=$(pick name docker0 virbr0 veth-spare)
  change="add the link $name, which is down, on $machine"
  make="ip link add $name type veth peer name spare; ip address add 172.17.0.1/16 dev $name"
  undo="ip link delete $name"
}

add_rule() {
  change="drop packets from an unrelated network on $machine"
  drop_with_nft "$(pick hook input forward prerouting)" 'ip saddr 198.51.100.0/24'
}

remove_other_folder() {
  local folder
  folder=$(pick folder /usr/share/doc /var/cache/apt /opt /var/backups)
  change="move $folder away on $machine"
  make="mv -T $folder /var/tmp/unused"
  undo="mv -T /var/tmp/unused $folder"
}

freeze_other_process() {
  change="freeze an unrelated service on $machine"
  make='systemd-run --quiet --unit editor --service-type exec sleep 9999; systemctl kill --signal STOP editor'
  undo='systemctl stop editor'
}

use_half_the_disk() {
  change="use half of the disk of $machine"
  make='fallocate -l 3G /home/user/archive'
  undo='rm /home/user/archive'
}

cordon_node() {
  change="cordon $machine"
  make="kubectl cordon $machine"
  undo="kubectl uncordon $machine"
}

create_object() { # API version, kind, spec
  local object
  printf -v object '%s\n' "apiVersion: $1" "kind: $2" 'metadata: {name: bystander}' "spec: $3"
  make="kubectl create --validate=false -f - <<<'$object'"
  undo="kubectl delete $2 bystander --timeout 60s"
}

# Prints the spec of a pod on $machine.
pod_spec() { # shell command, further fields
  echo "{nodeSelector: {kubernetes.io/hostname: $machine}, ${2:+$2,}
    containers: [{name: main, image: \"busybox:1.35\", command: [sh, -c, \"${1:-trap exit TERM; sleep 9999 & wait}\"]}]}"
}

create_deployment() {
  create_object apps/v1 Deployment "{replicas: 2, selector: {matchLabels: {app: bystander}},
    template: {metadata: {labels: {app: bystander}}, spec: $(pod_spec '' 'terminationGracePeriodSeconds: 1')}}"
  make+='; kubectl rollout status deployment/bystander --timeout 90s'
}

gate_pod() {
  change="let a pod wait at a scheduling gate"
  create_object v1 Pod "$(pod_spec '' 'schedulingGates: [{name: example.com/queue}]')"
  settle=$long_wait
}

run_long_init_container() {
  change="run a long init container on $machine"
  create_object v1 Pod "$(pod_spec '' 'terminationGracePeriodSeconds: 1,
    initContainers: [{name: migrate, image: "busybox:1.35", command: [sleep, "9999"]}]')"
  settle=$long_wait
}

finish_job() {
  change="let a Job finish on $machine"
  create_object batch/v1 Job "{template: {spec: $(pod_spec true 'restartPolicy: Never')}}"
  make+='; kubectl wait --for condition=Complete job/bystander --timeout 90s'
}

# Each new pod must be ready for a while, so the rollout is still going on when the doctor looks.
roll_out() {
  change="roll a Deployment out on $machine"
  create_deployment
  make+="; kubectl patch deployment bystander -p '{\"spec\": {\"minReadySeconds\": 20}}'; kubectl rollout restart deployment/bystander"
}

scale_to_zero() {
  change="scale a Deployment without a Service to zero"
  create_deployment
  make+='; kubectl scale deployment/bystander --replicas 0'
}

claim_unused_volume() {
  change="create a claim that waits for its first pod"
  create_object v1 PersistentVolumeClaim '{accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}'
}

end_pod_slowly() {
  change="let a pod use its long grace period on $machine"
  create_object v1 Pod "$(pod_spec 'sleep 9999; true' 'terminationGracePeriodSeconds: 900')"
  make+='; kubectl wait --for condition=Ready pod/bystander --timeout 90s; kubectl delete pod bystander --wait=false'
  undo='kubectl delete pod bystander --grace-period 1 --timeout 60s'
}
