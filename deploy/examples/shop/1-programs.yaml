# The programs of the shop, so that it needs no image but busybox. `run NAME` serves the script NAME over HTTP; its argument is the query.
apiVersion: v1
kind: ConfigMap
metadata: {name: programs, namespace: shop}
data:
  run: |
    . /shop/library
    case $1 in worker | backup) . "/shop/$1"; exit ;; esac
    mkdir -p /tmp/www/cgi-bin
    printf '#!/bin/sh\n. /shop/library\nrespond %s\n' "$1" >/tmp/www/cgi-bin/index.cgi
    chmod +x /tmp/www/cgi-bin/index.cgi
    exec httpd -f -p 8080 -h /tmp/www
  library: |
    respond() {
      query=$(echo "$QUERY_STRING" | tr -cd 'a-z0-9.=-')
      if body=$(set -e; . "/shop/$1"); then status="200 OK"; else status="503 Service Unavailable"; fi
      printf 'Status: %s\r\nContent-Type: text/plain\r\n\r\n%s\n' "$status" "$body"
    }
    ask() { timeout 2 wget -qO- "http://$1.shop.svc.cluster.local.:8080/?$2"; } 2>/dev/null
    # A pod on a dead node gets requests until the node is NotReady, so each call is tried several times.
    call() { for try in 1 2 3 4 5 6; do ask "$@" && return; done; return 1; }
    members="database-0.database database-1.database database-2.database"

  frontend: |
    case $query in
      buy=*) call checkout "${query#buy=}" ;;
      orders) call orders ;;
      *) echo "Buy with /?buy=NAME, and see /?orders" && call catalog ;;
    esac
  catalog: |
    list=$(ask cache catalog || true)
    [ -n "$list" ] || { list=$(call prices) && { ask cache "catalog=$(echo $list | tr ' ' .)" >/dev/null || true; }; }
    echo $list | tr '. ' '\n\n'
  cache: |
    case $query in
      *=*) echo "${query#*=}" >"/tmp/cached-${query%%=*}" ;;
      *) cat "/tmp/cached-$query" 2>/dev/null || true ;;
    esac
  prices: |
    printf '%s\n' coffee=4 tea=3 cake=5 | { grep "^$query${query:+=}" || true; }
  payments: |
    echo "paid-$query-$(head -c 4 /dev/urandom | xxd -p)"
  checkout: |
    item=$(call prices "${query:-nothing}") || exit 1
    [ -n "$item" ] || { echo "we do not sell $query"; exit; }
    receipt=$(call payments "${item#*=}") && call queue "$query-$receipt"
  queue: |
    mkdir -p /tmp/queue && cd /tmp/queue
    if [ -n "$query" ]; then touch "order-$query" && echo "accepted order-$query"; exit; fi
    for order in order-*; do ! rm "$order" 2>/dev/null || { echo "$order"; break; }; done
  worker: |
    # An order is stored when two of the three members of the database have it.
    store() { [ "$(for member in $members; do ask "$member" "$1" & done | grep -c stored)" -ge 2 ]; }
    while true; do
      order=$(ask queue)
      if [ -z "$order" ]; then sleep 2; continue; fi
      until store "$order"; do sleep 1; done
      echo "stored $order"
    done
  database: |
    if [ -n "$query" ]; then touch "/data/$query" && echo stored; else ls /data; fi
  orders: |
    for member in $members; do ask "$member" & done | grep . | sort -u
  backup: |
    call orders >/data/new && mv /data/new "/data/orders-$(date +%H)" && wc -l /data/orders-*
