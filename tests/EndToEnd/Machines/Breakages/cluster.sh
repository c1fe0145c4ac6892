#!/usr/bin/env bash
# shellcheck disable=SC2154,SC2034 # The variables are shared with `breakages`, which sources this file.
# Creates, keeps and upgrades the cluster. The folder $work, beside that of the lab, has its credentials and its package.

declare -A addresses

# A node would refuse pods for five minutes after each full disk.
options_m1() { echo --kubelet-arg eviction-pressure-transition-period=10s; }
options_m2() { options_m1; }
options_m3() { options_m1; }

deploy_witness() {
  local each number=0
  apply "$here/Breakages/witness.yaml"
  # The names have numbers that differ from those of the machines, so that naming a pod does not count as naming its machine.
  for each in "${machines[@]}"; do
    sed "s/NUMBER/$((number += 10))/; s/MACHINE/$each/" "$here/Breakages/witness-pod.yaml" >"witness-$each.yaml"
    apply "witness-$each.yaml"
  done
  wait_for_cluster
}

build_cluster() {
  rm -rf ready undo cluster
  mkdir cluster
  # The first start runs mmdebstrap, whose shell cannot use descriptors above 9.
  lab start --economize --package package.deb "${machines[@]}" 3>&- 4>&-
  create_cluster
  record_cluster_processes
  deploy_witness
  wait_for_witness 120 pods || fail "the witness is harmed on a new cluster: $(<harms)"
  touch ready
}

upgrade_cluster() {
  local each
  rm ready
  lab install package.deb
  for each in "${machines[@]}"; do type_on "$each" "sudo mk upgrade $(patiently)"; done
  kube rollout restart daemonset,deployment -n kube-system
  for each in $(kube get daemonset,deployment -n kube-system -o name); do
    eventually "$each has restarted" kube rollout status -n kube-system "$each" --timeout 20s
  done
  touch ready
}

quietly() { # what it does, function. Its output is shown only if the run ends in it.
  echo "── $1"
  step=$2
  "$2" >"$results/set-up.log" 2>&1
  step=""
}

close_lab() {
  set +e
  [ -z "$step" ] || tail -n 30 "$results/set-up.log"
  if [ -n "$keep" ]; then
    undo_change >/dev/null 2>&1
    echo "the lab goes on; to end it: MK_LAB=$MK_LAB $here/lab stop; rm -r $work" >&2
    return
  fi
  lab stop
  rm -rf "$work"
} >&3 2>&4

open_lab() {
  local each is_new_package=""
  work=$MK_LAB.work step=""
  umask 022
  mkdir -p "$work"
  cd "$work" || exit
  exec 3>&1 4>&2
  [ ! -f runner ] || [ ! -d "/proc/$(<runner)" ] || refuse "process $(<runner) already uses the lab $MK_LAB"
  echo $$ >runner
  trap close_lab EXIT
  : >this-run.tsv
  for each in "${machines[@]}"; do addresses[$each]=$(lab address "$each"); done

  [[ -n $package || -f package.deb ]] || package=$("${here%/tests/*}/mk" package deb --quick --arch "$(uname -m)" --output "$work")
  if [ -n "$package" ] && ! cmp -s "$package" package.deb; then
    cp "$package" package.deb
    is_new_package=1
  fi

  if [ -f ready ] && lab root m1 true 2>/dev/null; then
    undo_change
    [ -z "$is_new_package" ] || quietly "upgrading the kept cluster" upgrade_cluster
  else
    quietly "creating the cluster" build_cluster
  fi
  recover "$results"
}
