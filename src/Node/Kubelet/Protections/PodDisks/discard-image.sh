#!/bin/sh -e
# discard-image.sh IMAGE
# Cached metadata is written first, or it would take space again later.
losetup --noheadings --output NAME --associated "$1" | xargs -r sync || true
truncate -c -s 0 "$1"
