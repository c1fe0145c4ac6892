#!/bin/sh
# For `sh -c`: removes what an interrupted `mk fill-disk` has left beside the disk $0. Any part may be missing.
umount "$0.copy"
rmdir "$0.copy"
rm -f "$0.new"
