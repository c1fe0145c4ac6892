- component: controllers
  name: toleration-clock
  kubernetes: >-
    `tolerationSeconds` counts from when the current leader first saw the taint. A later change of the taints or tolerations does not move the deadline.
  minikube: >-
    It counts from the taint's `timeAdded`, and follows changes. If a node failed more than six minutes before the leader started, as when the whole cluster was off, it starts again.
  gains: Whoever loses a machine that also ran the leader. The failover does not postpone the eviction of its pods.
- component: controllers
  name: silent-node-pods
  kubernetes: The pods of a node are marked as not ready only if the node goes silent while it is Ready.
  minikube: They are also marked if the node reported `Ready=False` before it went silent, or if the leader changed in between.
  gains: The clients of a Service. They get no endpoints on a dead node.
- component: controllers
  name: current-statuses
  kubernetes: >-
    A disruption budget, a Service's endpoints and an autoscaler notice some changes only at their next update. Examples are a new number of replicas, a second budget for a pod, an unready pod that fails, and a node's new zone.
  minikube: >-
    They are updated at once. A budget reads the scale of a custom resource every 30 seconds, and fails if that takes more than 5.
  gains: Whoever drains a node. No eviction is allowed by an outdated count.
- component: controllers
  name: endless-retries
  kubernetes: >-
    A selector that contradicts the controller's own label, such as `pod-template-hash`, creates objects without end. An adoption that is refused with 422 blocks the owner.
  minikube: >-
    The selector gives a warning instead. The adoption gives a `FailedAdopt` warning and is tried again after a minute, while the owner continues.
  gains: The author of the manifest, who gets an explanation instead of a full store.
- component: controllers
  name: careful-deletions
  kubernetes: >-
    Owners in a circle of foreground deletions lose `blockOwnerDeletion`. A namespace's quotas are deleted with its other objects, and a resource whose list answers 404 counts as empty. A finalizer or owner reference that a webhook restores is not removed again. A StatefulSet or DaemonSet that is deleted in the foreground creates its revision again.
  minikube: >-
    One owner of the circle stops waiting after a second. Quotas go last, and the namespace waits until discovery no longer shows the resource. The controller tries again at least once a minute, and an orphaning deletion waits for it. A deleted owner creates nothing new.
  gains: Whoever deletes an owner or a namespace. No orphan is deleted by mistake, and no object outlives its namespace.
- component: controllers
  name: resource-claim-names
  kubernetes: The name of a ResourceClaim from a template ends in random characters.
  minikube: The name ends in a hash of the pod's UID.
  gains: Whoever shares scarce devices. A repeated request cannot create a second claim.
- component: controllers
  name: root-authority
  kubernetes: If neither `--root-ca-file` nor the kubeconfig names an authority, `kube-root-ca.crt` is emptied.
  minikube: An existing value is kept.
  gains: Whoever runs a controller manager by hand against a cluster. Its pods can still verify the API server.
- component: controllers
  name: in-tree-volumes
  kubernetes: >-
    The deprecated policy `Recycle` erases a volume, and `Delete` erases a `hostPath` below `/tmp`. A class with a provisioner such as `kubernetes.io/aws-ebs` is passed to its CSI driver.
  minikube: The released volume becomes Failed, and keeps its files. The class gives `ProvisioningFailed`, so name the CSI driver instead.
  gains: The owner of the data. No controller erases files, and no disk is created in a form that the nodes cannot mount.
- component: controllers
  name: claims-and-volumes
  kubernetes: >-
    A claim can be bound while it is being deleted, or to any volume that names it. It keeps its selected node when that node is deleted.
  minikube: >-
    A deleted claim is not bound. A local volume is bound only on the selected node, and is not offered to others if its claim got another volume. A `volumeName` that a webhook changes is checked. A deleted node is selected anew.
  gains: Whoever uses local volumes. A pod does not wait for a node that is gone, or follow a volume that it did not ask for.
- component: controllers
  name: cronjob-keeps-its-schedule
  kubernetes: >-
    A CronJob with `@every` never starts a Job if its `startingDeadlineSeconds` is shorter than the interval. One whose Job's name is taken by another owner stops until it is changed.
  minikube: Both keep their schedule.
  gains: Whoever relies on these Jobs.
- component: controllers
  name: template-hashes
  kubernetes: The labels `pod-template-hash` and `controller-revision-hash` are computed from Go's form of the template.
  minikube: They have other values, which do not change between releases.
  gains: Whoever upgrades MiniKube. No pod is restarted.
