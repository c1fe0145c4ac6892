#!/bin/sh
# Removes the folder $1 with the mount namespaces that it keeps.
! mountpoint -q "$1" || umount --lazy "$1" || exit
rm -rf "$1"
