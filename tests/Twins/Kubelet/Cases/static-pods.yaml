# Static pods, which are seen through their mirror pods. The original reads its manifests at least every 20 seconds.
static-pod:
- static: {metadata: {labels: {app: web}}, containers: [{name: c}]}
- limit 90; wait Ready
- note pods items.metadata.annotations; note pods items.metadata.labels; note pods items.spec.tolerations
- note pods items.metadata.ownerReferences.kind
- static; to c term; to Gone

static-pod-changed:
- static: {containers: [{name: c}]}
- limit 90; to Ready
- static: {containers: [{name: d}]}
- to d start; wait d:running

static-pod-mirror-deleted:
- static: {containers: [{name: c}]}
- limit 120; to Ready; DELETE pods/p-<node>; to Gone; wait Ready

static-pod-ends:
- static: {restartPolicy: Never, containers: [{name: c, run: sleep 3; exit 3}]}
- limit 90; to Ended; look 3
