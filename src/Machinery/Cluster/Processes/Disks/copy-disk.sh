#!/bin/sh
# Copies the contents of the folder $1 to $2, durably.
cp -a --sparse=never -T "$1" "$2" && sync -f "$2"
