#!/usr/bin/env bash
# shellcheck disable=SC2154,SC2034 # The variables are described in changes.sh.
# Generators of faults in a machine's processes and files.

# The machine's own services are among them, and the witness decides whether the cluster needs them. Those that run only for a while after
# a request are left out, or a seed would not always pick the same.
running_services() {
  on_machine "$machine" systemctl list-units --type service --state running --plain --no-legend |
    sed -E 's/\.service .*//; /^systemd-(timedated|hostnamed|localed)$/d' | sort
}

freeze_process() {
  local unit pid
  case $(pick owner service service service pod shim) in
    service)
      unit=$(running_services | pick_line service)
      pid=$(on_machine "$machine" systemctl show --property MainPID --value "$unit")
      change="freeze $unit on $machine" ;;
    pod)
      pick_pod
      pid=$pod_pid
      change="freeze $pod_name in its pod on $machine" ;;
    shim)
      pick_pod
      pid=$pod_shim
      change="freeze the shim of the pod of $pod_name on $machine" ;;
  esac
  make="kill -STOP $pid"
  undo="kill -CONT $pid"
}

# Only our own services: systemd starts most of the others again when somebody uses them.
stop_process() {
  local unit
  unit=$(running_services | grep '^mk-' | pick_line service)
  change="stop $unit on $machine"
  make="systemctl stop $unit"
  undo="systemctl start $unit"
}

fill_disk() {
  local folder
  folder=$(pick folder /var/lib/mk/volumes /var/log /home/user)/videos
  change="fill the disk of $machine with $folder"
  make="mkdir $folder; n=0
    for size in 500M 10M 100K 4K; do while fallocate -l \$size $folder/\$((n += 1)) 2>/dev/null; do :; done; done"
  undo="rm -rf $folder"
}

# A container keeps the deleted folder, so the way back includes a new pod, unless a remedy has already made one.
remove_volume() {
  local folder pod=witness-${machine#m}0-0
  folder=$(on_machine "$machine" find "/var/lib/mk/volumes/$machine" -mindepth 1 -maxdepth 1 -type d -name 'pvc-*' | sort | pick_line volume)
  change="remove the folder of a pod's volume on $machine"
  make="rm -r $folder"
  undo="mkdir -p -m 777 $folder; kubectl exec $pod -- touch /data/file || kubectl delete pod $pod --timeout 30s"
}

# The folder is moved away, because a copy of the files of a running process could not be put back.
remove_state_folder() {
  local folder saved=/var/tmp/removed
  folder=$(on_machine "$machine" sh -c 'find /var/lib/mk /var/lib/mk/nodes/* -mindepth 1 -maxdepth 1 -type d' | sort | pick_line folder)
  change="move $folder away on $machine"
  make="mv -T $folder $saved"
  undo="mv -T $saved $folder || { mv -T $folder $saved-$seed-\$\$ && mv -T $saved $folder; }"
}

remove_folder() { "$(pick kind remove_volume remove_state_folder)"; }
