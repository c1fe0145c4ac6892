#!/bin/sh
# For `sh -c`: unpacks $1 into $2 with the program $0, or with that of BusyBox.
if command -v "$0" >/dev/null; then "$0" -dc; else busybox "$0" -dc; fi <"$1" >"$2"
