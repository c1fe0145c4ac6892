#!/bin/sh
# Starts a command, prints its pid, and waits for its end.
#   keeper.sh LOG STOPPED MK STATE NAME RECORD MAX_LOG COMMAND...
# Unless the process was stopped on purpose, `mk ended` decides what follows. If that fails, it is tried again for as long as the
# process has a record. Users and pods can make a process log a lot, so its log is emptied at MAX_LOG bytes, and the last 8 MiB are kept.
log=$1 stopped=$2 mk=$3 state=$4 name=$5 record=$6 max_log=$7; shift 7
"$@" >>"$log" 2>&1 </dev/null &
pid=$!; echo $pid
exec >>"$log" 2>&1 </dev/null
trim() {
  trap 'kill $!; exit' TERM
  while [ -e /proc/$pid ]; do
    [ "$(stat -c %s "$log")" -lt "$max_log" ] || { tail -c 8M "$log" >"$log.1"; : >"$log"; }
    sleep 10 & wait $!
  done
}
trim &
wait $pid; code=$?
kill $! 2>/dev/null
delay=1
until [ -e "$stopped" ] || "$mk" ended "$name" $pid $code --state "$state" || [ ! -e "$record" ]; do
  sleep $delay; delay=$((delay < 15 ? delay * 2 : 30))
done
