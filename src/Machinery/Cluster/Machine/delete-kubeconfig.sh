#!/bin/sh
# Deletes the file $1, and its folder if that is then empty. The target of a link is only emptied.
if [ -L "$1" ]; then : >"$1"; else rm "$1"; rmdir "${1%/*}" 2>/dev/null || true; fi
