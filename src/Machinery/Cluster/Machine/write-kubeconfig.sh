#!/bin/sh
# Replaces the file $1 with the standard input. Run it with sh -e.
umask 077; mkdir -p "${1%/*}"; file=$(readlink -f "$1")
cat >"$file.mk"; sync "$file.mk"; mv "$file.mk" "$file"; sync "${file%/*}" "${1%/*/*}" || true
