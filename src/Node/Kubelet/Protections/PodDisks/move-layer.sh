#!/bin/sh -e
# move-layer.sh SNAPSHOT DESTINATION
# This need not be atomic: a container that was created but not started is always replaced.
cd "$1"; mkdir -p "$2"
cp -a fs work "$2"; rm -r fs work; ln -s "$2/fs" "$2/work" .
