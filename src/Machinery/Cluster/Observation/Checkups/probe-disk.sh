#!/bin/sh
# probe-disk.sh FOLDER: writes and syncs a small file. Errors go to standard error, in English.
export LC_ALL=C
file=$1/.mk-probe
dd if=/dev/zero of="$file" bs=4096 count=1 conv=fsync status=none
status=$?
rm -f "$file" 2>/dev/null
exit $status
