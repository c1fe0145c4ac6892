#!/usr/bin/env bash
# shellcheck disable=SC2154 # The variables are those of steps.sh, and of the script that sources both files.
# Clients that write all the time: ConfigMaps through the API server of each machine, and rows to a PostgreSQL on each machine.

find_postgres() {
  postgres=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)
  [ -x "$postgres/postgres" ] || refuse "the image is made of this machine's PostgreSQL; install the package postgresql"
}

sql() ( # machine, number of the server, options of psql
  become_outside "$postgres/psql" --no-psqlrc --quiet --no-align --tuples-only --set ON_ERROR_STOP=1 "${@:3}" \
    "host=$(lab address "$1") port=3010$2 user=postgres connect_timeout=3 tcp_user_timeout=5000 keepalives_idle=3 keepalives_interval=1"
)

# Keeps a session open, with which PostgreSQL would not end on SIGTERM. Each session enters the cluster at the next machine.
write_rows() { # number of the server
  local each name="'kept-' || (extract(epoch FROM clock_timestamp()) * 1000000)::bigint || '-row0$1'"
  while :; do
    for each in "${machines[@]}"; do
      sql "$each" "$1" <<<"INSERT INTO kept VALUES ($name) RETURNING name \\watch 0.5" || sleep 1
    done
  done >>"cluster/rows-$1.log" 2>>cluster/errors
}

write_objects() { # machine
  keep_requesting --rate 1/s "${credentials[@]}" --json "{\"metadata\": {\"generateName\": \"kept-${1#m}-\"}}" \
    "https://$(lab address "$1"):6443/api/v1/namespaces/default/configmaps?pretty=false&n=[1-99999]" >>"cluster/writes-$1.log"
}

has_grown() { [ "$(stat -c %s "$1")" -gt "$2" ]; } # file, earlier size

# The writers go on, so what they have been told is copied before the stored data is read.
check_objects() {
  local each
  for each in cluster/*.log; do eventually "${each#*/} has new acknowledgements" has_grown "$each" "$(stat -c %s "$each")"; done
  cat cluster/writes-*.log >cluster/writes
  check_kept writes api /api/v1/namespaces/default/configmaps
}

check_writes() {
  local each
  check_objects
  for each in 0 1 2; do
    cp "cluster/rows-$each.log" "cluster/rows-$each"
    check_kept "rows-$each" sql m1 $each --command 'SELECT name FROM kept'
  done
  echo "all $(acknowledged writes | wc -l) ConfigMaps and $(cat cluster/rows-? | names | wc -l) rows are there"
}

load_postgres() { # machine
  lab root "$1" 'cat >/srv/postgres.tar' <postgres.tar
  type_on "$1" 'sudo mk image load /srv/postgres.tar'
}

start_databases() {
  local each
  "$here/Scenarios/postgres-image" "$postgres" postgres.tar
  for each in "${machines[@]}"; do load_postgres "$each"; done
  apply "$here/Scenarios/postgres.yaml"
  for each in 0 1 2; do
    eventually "postgres-$each has a table" sql m1 $each --command 'CREATE TABLE IF NOT EXISTS kept (name text)'
    touch cluster/{rows-$each,"writes-${machines[each]}"}.log
    in_background write_rows $each
    in_background write_objects "${machines[each]}"
  done
  wait_for_cluster
  check_writes
}
