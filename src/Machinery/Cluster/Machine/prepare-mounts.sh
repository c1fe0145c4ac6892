#!/bin/sh
# Makes the mount of the state folder $1 shared, and hides the list of cgroup controllers $2 if it has any.
mount --make-shared "$(findmnt --first-only --noheadings --output TARGET --target "$1")" || exit
! grep -qs . "$2" || mount --bind /dev/null "$2"
