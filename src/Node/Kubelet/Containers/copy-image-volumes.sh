#!/bin/sh -e
# copy-image-volumes.sh IMAGE DESTINATION FOLDER...
# One command copies all folders, so that a file with a name in each of them is copied only once.
cd "$1"; destination=$2; shift 2
cp -a --parents -- "$@" "$destination"
