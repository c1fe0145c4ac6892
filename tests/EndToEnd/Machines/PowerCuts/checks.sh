#!/usr/bin/env bash
# shellcheck disable=SC2154 # The variables are those of `power-cuts`, which sources this file.
# The clients that write during a power cut, and what must hold after each. The folder `cluster` has what is known of the current cluster.

first=192.168.1.11
server=https://$first:6443
witness=http://$first:30090/cgi-bin/witness
credentials=(--cacert cluster/certificate-authority --cert cluster/client-certificate --key cluster/client-key)

fail() { echo "FAILED: $*"; exit 1; }

become_outside() { exec nsenter --net --target "$(cut -d' ' -f1 "$MK_LAB/pid_outside")" env no_proxy='*' NO_PROXY='*' HOME="$PWD" "$@"; }
request() (become_outside curl --silent --show-error --fail --connect-timeout 2 --max-time 30 "$@")
api() { request "${credentials[@]}" "$server$1"; }
kube() (become_outside kubectl --kubeconfig cluster/config --server $server --request-timeout 30s "$@")

# The seconds after which a wait has failed. They grow with the time that `mk init` takes on this machine.
patience() { echo $((90 + $(cat duration-init 2>/dev/null || echo 100000) * 5 / 1000)); }

poll() { # command: its last output is in the file `seen`
  local end=$((SECONDS + $(patience)))
  until "$@" >seen 2>&1; do
    ((SECONDS < end)) || return 1
    sleep 1
  done
}

eventually() { # what, command
  echo "$(date -u +%T) waiting until $1"
  poll "${@:2}" || { cat seen; fail "never: $1"; }
}

fetch_credentials() {
  local part
  lab root m1 'grep . /var/lib/mk/conf/admin.conf' >cluster/config || return 1
  for part in certificate-authority client-certificate client-key; do
    kube config view --raw --minify -o "jsonpath={..$part-data}" | base64 -d | grep . >cluster/$part || return 1
  done
}

keep_requesting() { become_outside curl --silent --fail --no-buffer --max-time 10 --rate 5/s "$@"; }

# A new cluster gets writes as soon as it accepts them. It has no volume yet.
start_writers() {
  {
    [ "$operation" != init ] || until fetch_credentials 2>/dev/null; do sleep 1; done
    keep_requesting "${credentials[@]}" --json "{\"metadata\": {\"generateName\": \"kept-$id-\"}}" \
      "$server/api/v1/namespaces/default/configmaps?pretty=false&n=[1-99999]"
  } >>cluster/writes &
  writers=($!)
  [ "$operation" != init ] || return 0
  keep_requesting "$witness?kept-$id-[00001-99999]" >>cluster/files &
  writers+=($!)
  eventually "the API acknowledges writes" grep -q "kept-$id" cluster/writes
  eventually "the volume acknowledges files" grep -q "kept-$id" cluster/files
}

stop_writers() {
  kill "${writers[@]}"
  wait "${writers[@]}" || true
}

names() { { grep -aoE 'kept-[0-9]+-[a-z0-9]{5}' || true; } | sort -u; }
acknowledged() { names <"cluster/$1"; }

check_kept() { # writes or files, command that prints those that exist
  local lost
  eventually "the $1 can be read" "${@:2}"
  lost=$(comm -23 <(acknowledged "$1") <(names <seen))
  [ -z "$lost" ] || fail "$(wc -l <<<"$lost") acknowledged $1 are lost: ${lost//$'\n'/ }"
}

# Prints those that do not. The status from before the cut stays in the API for a while, so the containers must have started since.
all_pods_run() {
  local columns='NAME:.metadata.name,NODE:.spec.nodeName,DELETED:.metadata.deletionTimestamp,READY:.status.containerStatuses[*].ready'
  kube get pods -A --no-headers -o "custom-columns=$columns,STARTED:..state.running.startedAt,REASON:..state.*.reason" |
    awk -v victims="$victims" -v booted="$booted" '
      $3 != "<none>" || $4 !~ /^(true,?)+$/ || $5 == "<none>" || (index(victims, $2) && $5 < booted) { print; failed = 1 }
      END { exit failed || !NR }'
}

says() { # pattern, command
  local output
  output=$("${@:2}") && echo "$output" && grep -qE "$1" <<<"$output"
}

# Restores each listed backup whose files are new or have changed.
check_backups() {
  local name rest folder=/var/lib/mk/backups
  lab root m1 "cksum $folder/* 2>/dev/null || true" >sums
  sed -n 's,^saved and proven: .*/,,p' cluster/output >promised
  [ "$operation" = backup ] || ! cmp -s sums cluster/verified || return 0
  lab run m1 'sudo mk store backups' | tee listed
  while read -r name; do grep -qF "$name" listed || fail "the backup $name is lost"; done <promised
  while read -r name rest; do
    [[ $name = *.db && $(grep -F "$name" sums) != "$(grep -F "$name" cluster/verified)" ]] || continue
    lab run m1 "sudo mk store drill $name" </dev/null || fail "the backup $name cannot be restored"
    [[ $rest != *" proven"* ]] || lab root m1 "test -s $folder/$name.attachment" || fail "the backup $name lacks the cluster's keys"
  done <listed
  lab root m1 "cksum $folder/* 2>/dev/null || true" >cluster/verified
}

resolves() { says '10\.96\.0\.1$' request "$witness?resolve"; }

wait_for_first_machine() {
  eventually "the API is ready" api /readyz
  eventually "a pod answers through its Service, and resolves a name" resolves
}

check_cluster() {
  wait_for_first_machine
  check_kept writes api /api/v1/namespaces/default/configmaps
  check_kept files request "$witness?list"
  eventually "all pods run" all_pods_run
  eventually "the metrics API answers" api /apis/metrics.k8s.io/v1beta1/nodes
  eventually "the user's kubectl sees all nodes Ready" lab run m1 'kubectl wait --for=condition=Ready nodes --all --timeout=5s'
  eventually "all units run" lab root "${victims%% *}" "! systemctl list-units --all --plain --no-legend 'mk-*' | grep -vE ' (active|not-found) '"
  check_backups
}
