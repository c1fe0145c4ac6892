#!/bin/sh
echo "Content-Type: text/plain"
echo
echo "$(cat /etc/web/greeting 2>/dev/null || echo Hello) from $(hostname), version $VERSION"
