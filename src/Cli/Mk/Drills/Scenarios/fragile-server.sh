#!/bin/sh
# A web server that fails when /cgi-bin/crash is requested.
cat /proc/sys/kernel/random/uuid > /www/start
mkfifo /tmp/crash
printf '#!/bin/sh\necho > /tmp/crash\n' > /www/cgi-bin/crash
chmod +x /www/cgi-bin/crash
httpd -p 8080 -h /www
cat /tmp/crash
exit 1
