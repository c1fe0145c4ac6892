# Written by mk explore, and replaced by its next search.
# To accept findings, copy their entries to a file of your own, and name it with --accept.
accepted:
  - fault: crash after create secrets
    damage:
      - "clusterroles system:NAME is missing"
      - "configmaps all: data.NAME is missing"
      - "configmaps all: data.size differs"
      - "configmaps all: metadata.labels.orders.io/x should not exist"
      - persistentvolumeclaims data-NAME-ID was not replaced
      - "pods NAME-ID-ID: too many"
      - "pods NAME-ID: too few"
      - secrets NAME is missing
      - secrets NAME-tls should not exist
      - "secrets NAME: data.password was removed"
      - "services NAME: spec.clusterIP changed"
      - statefulsets.apps NAME was replaced
      - "widgets.example.com NAME: status.items[].state differs"
  - fault: upgrade without faults
    damage:
      - pods NAME-ID was deleted
      - pods NAME-ID was replaced
      - "secrets NAME: data.password changed"
      - services NAME was deleted
      - "spec.serviceName: field is immutable"
      - "statefulsets.apps NAME: spec.template.new was added"
      - "statefulsets.apps NAME: spec.template.old was removed"
      - "statefulsets.apps NAME: spec.template.spec.containers[db].image changed"
      - "update statefulsets.apps NAME was refused: StatefulSet.apps \"NAME\" is invalid:"
  - fault: error at get secrets
    damage:
      - "check fails: `./check` fails:"
      - "check fails: not ready"
  - fault: error at list pods
    damage:
      - "scenario fails: `./test` fails:"
      - "scenario fails: error: NAME is not ready after ID"
  - fault: conflict at update widgets
    damage:
      - "never rests: create pods with generated names"
      - "never rests: update widgets/status NAME, refused with ID Conflict"
  - fault: stale pods
    damage: "never rests: these writes go on: system:serviceaccount:shop:manager: patch secrets NAME"
  - fault: stale widgets
    damage: "never rests: update widgets/status NAME"
  - fault: crash after update widgets
    damage: "never rests: the operator keeps ending: panic: runtime error: index out of range [ID] with length ID"
  - fault: crash after patch widgets
    damage: "never rests: create secret NAME: already exists"
  - fault: crash after create pods
    damage: "never rests: the operator is not ready: its readiness probe on port ID fails: nothing listens there"
  - fault: pause after create pods
    damage: "never rests: a request is still in flight"
  - fault: lost response to create pods
    damage: "never rests: the state keeps changing: configmaps shop/all: data.NAME is missing, expected \"secret/NAME\""
