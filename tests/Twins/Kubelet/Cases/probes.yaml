# Probes and readiness.
liveness-restarts:
- start: {containers: [{name: c, livenessProbe: {run: echo sick; test -e /j/ok}, lifecycle: {preStop: {run: touch /j/ok}}}]}
- wait c:running:1

liveness-never:
- start: {restartPolicy: Never, containers: [{name: c, run: deaf, livenessProbe: {run: "false", terminationGracePeriodSeconds: 3}}]}
- wait Ended

liveness-onfailure-exit0:
- start: {restartPolicy: OnFailure, containers: [{name: c, livenessProbe: {run: test -e /j/ok}, lifecycle: {preStop: {run: touch /j/ok}}}]}
- to c term; look 6

liveness-onfailure-twice:
- start: {restartPolicy: OnFailure, containers: [{name: c, livenessProbe: {run: "false"}}]}
- to c:running:1; look 22

backoff-after-liveness-kill:
- start: {containers: [{name: c, livenessProbe: {run: "false", initialDelaySeconds: 14, periodSeconds: 1, failureThreshold: 1}}]}
- to c:running:1; to c:running:2

startup-gates:
- start:
    containers: [{name: c, startupProbe: {run: test -e /j/ok, failureThreshold: 99}, readinessProbe: {run: "true", periodSeconds: 30}}]
- wait c:running; sleep 3; touch ok; wait Ready

readiness-flaps:
- start: {containers: [{name: c, readinessProbe: {run: "test ! -e /j/bad", successThreshold: 2}}]}
- wait Ready; touch bad; wait Running c

probe-timeout:
- start: {containers: [{name: c, readinessProbe: {run: sleep 5, timeoutSeconds: 1}}]}
- to c:running; look 6

probe-no-command:
- start: {containers: [{name: c, livenessProbe: {exec: {command: [/none]}}, readinessProbe: {exec: {command: [/none]}}}]}
- to c:running; look 10

probe-network:
- start:
    containers:
    - {name: c, run: httpd -p 80 -h /tmp; serve, readinessProbe: {httpGet: {port: 80, path: /no}, periodSeconds: 2, initialDelaySeconds: 2}}
    - {name: d, command: [sleep, "99"], readinessProbe: {tcpSocket: {port: 81}, periodSeconds: 2}}
    - {name: e, command: [sleep, "99"], readinessProbe: {httpGet: {port: 82}, periodSeconds: 2}}
    - {name: f, command: [sleep, "99"], livenessProbe: {httpGet: {port: none}, periodSeconds: 2}}
- to f:running; look 7

probe-variables:
- start:
    containers:
    - name: c
      env: [{name: A, value: a}, {name: "N", valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
      readinessProbe: {run: "echo 'probe $(A) $(N) $$(A)' $A $N >>/j/log", periodSeconds: 99, initialDelaySeconds: 0}
      lifecycle: {postStart: {run: "say '$(A)' $A; sleep 1"}}
- wait Ready

ready-while-stopping:
- simulate: {stop-delay: 1h}
- start: {terminationGracePeriodSeconds: 12, containers: [{name: c, run: deaf}]}
- to Ready; delete; look 6; wait Released

ready-probe-while-stopping:
- start:
    terminationGracePeriodSeconds: 16
    containers: [{name: c, run: deaf, readinessProbe: {run: "test ! -e /j/bad"}, livenessProbe: {run: "test ! -e /j/bad"}}]
- to Ready; delete; look 3; touch bad; look 8; wait Released

one-exits-while-stopping:
- start:
    terminationGracePeriodSeconds: 12
    containers: [{name: c, run: deaf}, {name: d, run: 'exec sh -c ''trap "exit 0" TERM; sleep 999 & wait'''}]
- to Ready; sleep 1; delete; look 6; wait Released

readiness-gate:
- simulate: {}
- start: {readinessGates: [{conditionType: example.com/g}], containers: [{name: c}]}
- wait c:running
- PATCH pods/p/status: {status: {conditions: [{type: example.com/g, status: "True"}]}}
- wait Ready

probe-cadence:
- start:
    restartPolicy: Never
    containers: [{name: c, livenessProbe: {run: sleep 9, periodSeconds: 5, timeoutSeconds: 5, failureThreshold: 4}}]
- to c:running; to c term

probe-first-ready:
- start:
    containers:
    - {name: c, run: sleep 1; touch /tmp/ok; serve, readinessProbe: {run: test -e /tmp/ok, periodSeconds: 20, initialDelaySeconds: 3}}
- to c:running; to Ready

probe-request:
- start:
    containers:
    - name: c
      run: >-
        nc -ll -p 80 -e sh -c 'sed "/^.$/q" | tr -d "\r" | sort >/tmp/request;
        [ -e /j/seen ] || tee /j/seen </tmp/request >>/j/log; printf "HTTP/1.0 200 OK\r\n\r\n"' & serve
      readinessProbe:
        httpGet:
          port: 80
          path: "a b/../c?x=1 2&y"
          httpHeaders: [{name: x-a, value: "1"}, {name: X-A, value: "2"}, {name: accept, value: ""}]
        timeoutSeconds: 3
        periodSeconds: 8
        initialDelaySeconds: 2
- to ^Host; sleep 1

liveness-beside-hook:
- start:
    terminationGracePeriodSeconds: 12
    containers: [{name: c, run: deaf, livenessProbe: {run: "false"}, lifecycle: {preStop: {run: sleep 3}}}, {name: d, run: sleep 6; exit 1}]
- to c term; look 6

startup-no-command:
- start: {restartPolicy: Never, containers: [{name: c, startupProbe: {exec: {command: [curl]}}}]}
- to c:running; look 10

probe-command-missing:
- start: {restartPolicy: Never, containers: [{name: c, livenessProbe: {exec: {command: [curl]}}}]}
- to c:running; look 10

readiness-command-goes:
- start:
    containers:
    - {name: c, run: ln -s /bin/true /tmp/true; sleep 6; rm /tmp/true; say removed; serve, readinessProbe: {exec: {command: [/tmp/true]}}}
- to removed; look 7

liveness-never-beside:
- start:
    restartPolicy: Never
    containers: [{name: c, run: deaf, livenessProbe: {run: "false", terminationGracePeriodSeconds: 3}}, {name: d, command: [sleep, "99"]}]
- wait c:Error

probe-period-drifts:
- start:
    containers:
    - name: c
      livenessProbe:
        run: echo >>/j/runs; [ $(wc -l </j/runs) -gt 6 ] || echo probe $(wc -l </j/runs) >>/j/log; sleep 3
        periodSeconds: 4
        timeoutSeconds: 9
- to probe 1; to probe 6

# The servers are in Cluster/ProbeTargets.cs.
probe-https:
- start:
    containers:
    - {name: good, readinessProbe: {httpGet: {scheme: HTTPS, host: 10.89.0.1, port: 5003, path: /answer}}}
    - {name: sick, readinessProbe: {httpGet: {scheme: HTTPS, host: 10.89.0.1, port: 5003, path: "/answer?status=503&body=busy"}}}
    - {name: plain, readinessProbe: {httpGet: {scheme: HTTPS, host: 10.89.0.1, port: 5004, path: /answer}}}
    - {name: closed, readinessProbe: {httpGet: {scheme: HTTPS, host: 10.89.0.1, port: 5001}}}
- to Running; look 6

probe-http-answers:
- start:
    containers:
    - {name: slow, readinessProbe: {httpGet: {host: 10.89.0.1, port: 5004, path: "/answer?delay=9"}, timeoutSeconds: 1}}
    - {name: moved, readinessProbe: {httpGet: {host: 10.89.0.1, port: 5004, path: "/answer?status=302&location=/none"}}}
    - name: elsewhere
      readinessProbe: {httpGet: {host: 10.89.0.1, port: 5004, path: "/answer?status=302&location=http://127.0.0.1:5001/&body=gone"}}
    - {name: unchanged, readinessProbe: {httpGet: {host: 10.89.0.1, port: 5004, path: "/answer?status=300"}}}
- to Running; look 6

# A gRPC probe always goes to the pod's address, so the pod forwards it.
probe-grpc:
- start:
    containers:
    - {name: good, run: "nc -ll -p 90 -e nc 10.89.0.1 5002 & serve", readinessProbe: {grpc: {port: 90}, initialDelaySeconds: 2}}
    - {name: sick, readinessProbe: {grpc: {port: 90, service: sick}, initialDelaySeconds: 2}}
    - {name: unknown, readinessProbe: {grpc: {port: 90, service: other}, initialDelaySeconds: 2}}
- to Running; look 8

probe-grpc-errors:
- start:
    containers:
    - name: slow
      run: nc -ll -p 90 -e nc 10.89.0.1 5002 & serve
      readinessProbe: {grpc: {port: 90, service: slow}, initialDelaySeconds: 2, timeoutSeconds: 2}
    - {name: lacking, readinessProbe: {grpc: {port: 90, service: unimplemented}, initialDelaySeconds: 2}}
    - {name: closed, readinessProbe: {grpc: {port: 91}, timeoutSeconds: 1}}
- to Running; look 9

never-ready:
- simulate: {never-ready: true}
- start: {containers: [{name: c, readinessProbe: {run: "test -e /j/ok || { printf 'simulated failure'; false; }"}}]}
- to c:running; look 4; touch ok
- simulate: {}
- wait Ready
