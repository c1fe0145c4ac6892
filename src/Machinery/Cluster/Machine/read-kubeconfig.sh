#!/bin/sh
# Prints the file $1, if it exists.
[ ! -e "$1" ] || cat "$1"
