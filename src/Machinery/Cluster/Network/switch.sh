#!/bin/sh
# Creates or repairs the bridge $BRIDGE in the network namespace $SWITCH. Run it with sh -e.
[ -e /run/netns/"$SWITCH" ] || ip netns add "$SWITCH"
ip -n "$SWITCH" link set lo up
ip -n "$SWITCH" link show "$BRIDGE" >/dev/null 2>&1 || ip -n "$SWITCH" link add "$BRIDGE" type bridge
ip -n "$SWITCH" link set "$BRIDGE" up
