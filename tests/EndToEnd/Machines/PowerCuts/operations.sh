#!/usr/bin/env bash
# shellcheck disable=SC2154,SC2034 # The variables are those of `power-cuts`, which sources this file.
# The operations that lose their power. prepare_NAME sets $command, which the user runs on the first of $victims. finish_NAME checks that the
# command has had its effect, and clear_NAME makes room for the next moment.

patiently() { echo "--timeout $(patience)s"; }

put() { lab root m1 "cat >$1; sync $1"; } # path on the machine

# As a user would, this gives the machines time to start. A cluster may need the repeated command only if that changes a machine.
wait_before_repeating() {
  case $operation in
    init) ;;
    join-* | upgrade) { poll api /readyz && poll resolves; } || echo "the cluster has not returned alone" ;;
    *) wait_for_first_machine ;;
  esac
}

pod() { # name, node, image, pull policy, shell command
  cat <<END
{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "$1"}, "spec": {"nodeName": "$2", "restartPolicy": "OnFailure",
  "terminationGracePeriodSeconds": 1,
  "containers": [{"name": "main", "image": "$3", "imagePullPolicy": "$4", "command": ["/bin/busybox", "sh", "-ec", "$5"]}]}}
END
}

apply() { eventually "${1##*/} is applied" kube apply --validate=false -f "$1"; }

check_pod() { # the arguments of `pod` after the name
  pod check "$@" >check.json
  apply check.json
  eventually "a new pod of $2 succeeds on $1" says '"phase": ?"Succeeded"' api '/api/v1/namespaces/default/pods/check?pretty=false'
  eventually "it is deleted" kube delete pod check --ignore-not-found --wait=false
}

prepare_init() {
  lab unplug m1 m2
  lab restore m1 new
  lab plug m1
  rm -rf cluster
  mkdir cluster
  touch cluster/{writes,files,verified}
  command="sudo mk init $(patiently)"
}

finish_init() {
  eventually "the administrator has a kubeconfig" fetch_credentials
  eventually "the API is ready" api /readyz
  apply "$here/PowerCuts/witness.yaml"
  wait_for_first_machine
}

prepare_join() {
  local role=""
  [ "$operation" = join-worker ] || role=--control-plane
  lab restore m2 new
  lab plug m2
  command=$(lab run m1 "sudo mk token create --print-join-command $role")
  command="sudo ${command#sudo } $(patiently)"
}

finish_join() {
  wait_for_first_machine
  check_pod m2 busybox:1.35 Never 'until nslookup -type=a kubernetes.default.svc.cluster.local; do sleep 1; done'
  [ "$operation" = join-control-plane ] || return 0
  eventually "the new API server is ready" request "${credentials[@]}" "https://$(lab address m2):6443/readyz"
  eventually "the user's kubectl works on m2" lab run m2 'kubectl get --raw /readyz'
  eventually "the store has two members, and both vote" says '^false false$' \
    lab root m2 ". /var/lib/mk/conf/etcdctl.env; etcdctl member list | sed 's/.* //' | xargs"
}

clear_join() {
  lab run m2 "sudo mk leave $(patiently)" || fail "m2 cannot leave"
  lab unplug m2
}

# No two moments share a layer, so each has to unpack its image.
create_image() { lab outside "'$here/../Stock/outside' '$MK_LAB/outside' $id"; }

check_image() {
  wait_for_first_machine
  check_pod m1 "$image" "$1" '/bin/busybox md5sum -c /payload.md5'
}

prepare_load() {
  create_image
  image=loaded:$id
  put /srv/image.tar <"$MK_LAB/outside/image.tar"
  command="sudo mk image load /srv/image.tar"
}

finish_load() { check_image Never; }

prepare_pull() {
  create_image
  image=registry.example.test/library/nginx:$id
  pod pulled m1 "$image" IfNotPresent 'exec /bin/busybox sleep 100000' | put /srv/pod.json
  command="kubectl apply --validate=false -f /srv/pod.json && kubectl wait --for=condition=Ready pod/pulled $(patiently)"
}

finish_pull() { check_image IfNotPresent; }

clear_pull() { kube delete pod pulled --timeout "$(patience)s"; }

prepare_backup() { command="sudo mk store backups create"; }

finish_backup() { grep -q '^saved and proven: ' cluster/output || fail "the command names no backup"; }

# .NET ignores bytes at the end of an assembly. The native executable is known by the build that it names.
change_programs() { # folder
  local each build
  if [ -e "$1/mk.dll" ]; then
    for each in "$1"/mk*.dll; do echo "$id" >>"$each"; done
  else
    build=$("$1/mk" version --client | sed -n 's/^Native Build: //p')
    LC_ALL=C sed -i "s/${build:?}/$(sha1sum <<<"$id" | cut -c1-12)/" "$1/mk"
  fi
}

# The new package has other programs, another folder to run from, and another image of the add-ons.
prepare_upgrade() {
  local home=tree/usr/lib/minikube-mk old
  [ -d tree ] || dpkg-deb --raw-extract "$package" tree
  old=$(readlink $home/mk | cut -d/ -f2)
  change_programs $home/lib
  ln -sfn "builds/$id/lib/mk" $home/mk
  sed -i "s/$old/$id/" tree/DEBIAN/{postinst,prerm,postrm}
  rm -f tree/DEBIAN/md5sums
  dpkg-deb -Znone --build tree next.deb
  put /srv/next.deb <next.deb
  command="sudo dpkg -i /srv/next.deb && sudo mk upgrade $(patiently)"
}

finish_upgrade() {
  wait_for_first_machine
  eventually "all processes run the new build" says "^$id\$" \
    lab root m1 "ps -eo args= | grep ^/usr/lib/minikube-mk/builds/ | cut -d/ -f6 | sort -u | xargs"
}

prepare_rollout() {
  lab run m1 "kubectl apply -f /usr/lib/minikube-mk/examples/web.yaml && kubectl rollout status deployment/web $(patiently)"
  command="kubectl set env deployment/web ROLLOUT=$id && kubectl rollout status deployment/web $(patiently)"
}

finish_rollout() {
  wait_for_first_machine
  eventually "only the three new pods exist" says "^$id $id $id\$" kube get pods -l app=web -o 'jsonpath={.items[*].spec..env[0].value}'
  eventually "they serve their page" says Hello request "http://$first:30080/"
}
