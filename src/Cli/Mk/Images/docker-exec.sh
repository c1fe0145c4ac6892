#!/bin/sh
# For `sh -c`: runs `docker exec` with the file $0 as its standard input.
exec docker exec -i "$@" <"$0"
