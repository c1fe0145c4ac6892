#!/bin/sh
# Adds -T SECONDS to a wget of busybox that was built without timeouts, as Debian's is. That one crashes on the option.
seconds=""
for _; do
  word=$1
  shift
  case ${pending:-}:$word in
    yes:*) seconds=$word pending="" ;;
    :--timeout) pending=yes ;;
    :--timeout=*) seconds=${word#*=} ;;
    :-T* | :-[cqS]T* | :-[cqS][cqS]T*)
      seconds=${word#*T}
      [ -n "$seconds" ] || pending=yes
      [ "${word%%T*}" = - ] || set -- "$@" "${word%%T*}" ;;
    *) set -- "$@" "$word" ;;
  esac
done
[ -z "${pending:-}" ] || { echo "wget: option requires an argument: T" >&2; exit 1; }
case $seconds in
  "" | 0) exec busybox wget "$@" ;;
  *[!0-9]*) echo "wget: invalid number '$seconds'" >&2; exit 1 ;;
esac

# The timeout is for silence, not for the whole download. The kernel counts what a process has read.
read_so_far() { read -r _ bytes 2>/dev/null <"/proc/$1/io"; }

busybox wget "$@" <&0 &
download=$!
(
  silent=0 before=""
  while [ $silent -lt "$seconds" ]; do
    sleep 1
    read_so_far $download
    if [ "${bytes:-}" = "${before:-${bytes:-}}" ]; then silent=$((silent + 1)); else silent=0; fi
    before=${bytes:-}
  done
  kill -ALRM $download
) >/dev/null 2>&1 &
watchdog=$!
trap 'kill $download' INT TERM
wait $download 2>/dev/null
status=$?
kill $watchdog 2>/dev/null
[ $status != 142 ] || { echo "wget: download timed out" >&2; exit 1; }
exit $status
