#!/bin/sh
# Copies the folder $1 into the folder $2, with hard links if possible, and syncs the copy.
set -e
mkdir -p "$2"
cp -alf "$1" "$2" 2>/dev/null || cp -af "$1" "$2"
sync -f "$2"
