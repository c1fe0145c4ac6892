#!/bin/sh
# Updates the lists of packages, including those that a power cut has left empty.
find /var/lib/apt/lists -type f -empty ! -name lock -delete; apt-get update -qq
