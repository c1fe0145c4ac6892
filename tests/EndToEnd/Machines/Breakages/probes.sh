#!/usr/bin/env bash
# shellcheck disable=SC2154 # The variables are those of `breakages`.
# The single things that the witness tries. Each succeeds or fails within seconds.

probe_seconds=3
# A Service chooses one of up to three endpoints at random. So many requests miss a broken one less than once in 600 times.
service_requests=16
objects=/api/v1/namespaces/default

fetch() { # process whose network it uses, arguments of curl
  in_network_of "$1" curl --silent --show-error --fail-early --noproxy '*' --max-time $probe_seconds "${@:2}"
}

ask_api() { # machine, path, arguments of curl. The client is outside of the cluster.
  fetch "$outside" --fail "${credentials[@]}" "${@:3}" "https://${addresses[$1]}:6443$2"
}

connects() { # process, address, port
  in_network_of "$1" timeout $probe_seconds bash -ec "for _ in {1..$service_requests}; do : </dev/tcp/$2/$3; done"
}

writes_volume() { in_container_of "$1" "head -c 65536 /dev/zero | timeout $probe_seconds dd of=/data/$stamp conv=fsync; rm /data/$stamp"; }

resolves_names() { # process
  in_container_of "$1" "for _ in \$(seq $service_requests); do
    timeout $probe_seconds nslookup -type=a witness.default.svc.cluster.local | grep -q 10.96.0.80; done"
}

# This address of the lab's router is in neither subnet, and the router drops packets that have the address of a pod.
reaches_router() { in_network_of "$1" busybox ping -c 1 -W $probe_seconds 203.0.113.1; } # process

writes_object() { # machine, further arguments of curl
  ask_api "$1" $objects/configmaps/witness --request PATCH --header 'Content-Type: application/merge-patch+json' \
    --data "{\"data\": {\"$1\": \"$EPOCHREALTIME\"}}" "${@:2}"
}

print_stamp() { echo "$stamp" | timeout 1 tee "$1/fd/1"; } # process

reads_stamp() { [[ $(ask_api "$1" "$objects/pods/witness-${2#m}0-0/log?tailLines=5") = *"$stamp"* ]]; } # machine of the API server, of the pod

# A finished TLS handshake counts as an answer, so the witness needs to know nothing of the agent's protocol.
agent_answers() { # from machine, to machine
  local handshake_seconds
  handshake_seconds=$(fetch "$(proc_of "$1")/1" "${credentials[@]}" --output /dev/null --write-out '%{time_appconnect}' \
    "https://${addresses[$2]}:10260/")
  [[ $handshake_seconds = *[1-9]* ]]
}

# The pod goes through the scheduler, and calls the Service by its name. It is deleted at once, so the doctor does not get it as a hint.
starts_pod() { # machine
  local name=new-$stamp-${1#m} end=$((SECONDS + 25)) status=1
  ask_api "$1" $objects/pods --max-time 10 --json @- <<END || return 1
{"metadata": {"name": "$name"}, "spec": {"restartPolicy": "Never", "nodeSelector": {"kubernetes.io/hostname": "$1"},
  "tolerations": [{"key": "node.kubernetes.io/unschedulable", "operator": "Exists"}],
  "containers": [{"name": "main", "image": "busybox:1.35",
    "command": ["sh", "-c", "until timeout 3 wget -q -O - http://witness:8080/small; do sleep 1; done"]}]}}
END
  while ((status != 0 && SECONDS < end)); do
    sleep 1
    [[ $(ask_api "$1" "$objects/pods/$name?pretty=false") != *'"phase":"Succeeded"'* ]] || status=0
  done
  ask_api "$1" "$objects/pods/$name?gracePeriodSeconds=0" --request DELETE --retry 3 --retry-all-errors
  return $status
}

leads_store() { [[ $(fetch "$(proc_of "$1")/1" http://127.0.0.1:2381/metrics) = *$'\netcd_server_is_leader 1'* ]]; } # machine

any_api_writes() { # seconds
  local each end=$((SECONDS + $1))
  while ((SECONDS <= end)); do
    for each in "${others[@]}"; do ! writes_object "$each" --max-time 1 || return 0; done
    sleep 0.2
  done
  return 1
}

# Freezes a member of the store until a write succeeds. The loss of a follower needs no election, so it gets less time.
survives_loss_of() ( # machine
  seconds=3
  ! leads_store "$1" || seconds=8
  mapfile -t others < <(printf '%s\n' "${machines[@]}" | grep -vx "$1")
  member=$(processes_of "$1" | awk '$4 == "mk-store" { print $1 }')
  trap 'on_machine "$1" kill -CONT "$member"' EXIT
  on_machine "$1" kill -STOP "$member"
  any_api_writes $seconds
)

wait_for_writes() {
  local each end=$((SECONDS + 15))
  for each in "${machines[@]}"; do
    until writes_object "$each" --max-time 1 || ((SECONDS > end)); do sleep 0.3; done
  done
}
