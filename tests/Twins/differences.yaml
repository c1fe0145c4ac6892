# The differences from Kubernetes 1.37 that remain on purpose. A twin accepts a difference only while its entry is here.
# The manual's page is generated from this file: MK_WRITE_DIFFERENCES=1 ./mk test DifferencesPage

- component: scheduler
  name: device-explanations
  kubernetes: >-
    The message says only "cannot allocate all claims", or "resourceclaim not available on the node" after a device has failed to bind.
    A pod that names a missing or deleted ResourceClaim is not tried, and gets no event.
  minikube: The event names the request and its obstacle, the device's failure, or the missing claim.
  gains: Whoever has a pod that waits for devices. The event says what is missing.
- component: scheduler
  name: shared-host-ports
  kubernetes: If two pods of a node have the same host port, the port counts as free as soon as one of them is gone.
  minikube: The port is taken until both are gone.
  gains: The owner of the next pod with that port. It is not sent to a node that rejects it.
- component: scheduler
  name: terminating-victims
  kubernetes: For a hard spread constraint, preemption subtracts victims that are already terminating, although they were never counted.
  minikube: Such victims change no count.
  gains: The owners of pods of low priority. None is evicted for a pod that still does not fit afterwards.
- component: scheduler
  name: held-by-finalizer
  kubernetes: A pod that was deleted without a grace period takes room on its node until its finalizers are removed.
  minikube: The room is free at once.
  gains: Whoever shares nodes with others. Quotas do not count such pods, so they could otherwise fill every node.
- component: scheduler
  name: mirror-pod-affinity
  kubernetes: The pod affinity and anti-affinity of a mirror pod count for other pods.
  minikube: They are ignored.
  gains: The operator of a cluster with a stolen node. The node cannot keep pods off all other nodes.
- component: scheduler
  name: volume-match-fields
  kubernetes: The node affinity of a PersistentVolume ignores `matchFields`.
  minikube: A volume that names its node in `matchFields` is only used there.
  gains: The owner of a local volume. Its pod runs where the files are.
- component: scheduler
  name: lenient-configuration
  kubernetes: A scoring strategy needs a type, and each of several profiles needs a name. A plugin that runs without its PreFilter or PreScore fails every pod.
  minikube: The type is LeastAllocated, the name is default-scheduler, and a plugin that runs is always prepared.
  gains: Whoever has such a configuration. The scheduler starts, and does what the file says.
- component: scheduler
  name: negative-namespace-selectors
  kubernetes: In a pod's own affinity terms, a `namespaceSelector` that has only `NotIn` and `DoesNotExist` selects every namespace.
  minikube: It selects the namespaces that match.
  gains: Whoever writes such a term. Pods in the excluded namespaces do not count.
- component: scheduler
  name: device-errors
  kubernetes: >-
    A pod fails with an error if all devices of one node violate a constraint of a request for all, if it has a claim and gets an extended resource from a device plugin,
    or if its claim was allocated without a timestamp.
  minikube: The pod is scheduled on a node that fits.
  gains: The owner of such a pod.
- component: scheduler
  name: changing-pools
  kubernetes: >-
    Each node judges a pool's generation and duplicate names by its own slices. An overdrawn counter blocks its whole pool, and a shared device can be allocated whole
    once its driver forbids sharing.
  minikube: A pool is judged as a whole. A counter blocks only the devices that use it, and a device with shares stays shared.
  gains: Whoever runs pods while a driver changes its devices. No device is given twice, and unaffected devices stay usable.
- component: scheduler
  name: kept-reservations
  kubernetes: After a failed binding, the scheduler removes the pod from the consumers of its ResourceClaims.
  minikube: The reservation stays until the next attempt has read that the pod has no node.
  gains: The owner of a pod whose binding succeeded although its response was lost. The pod keeps its devices.

- component: controllers
  name: progress-deadline-of-every-rollout
  kubernetes: A rollout to an earlier template whose pods are all refused keeps the reason NewReplicaSetAvailable, and never times out.
  minikube: The reason becomes ReplicaSetUpdated, and the progress deadline applies.
  gains: Whoever waits for a rollback in a pipeline. `kubectl rollout status` fails at the deadline instead of waiting forever.
- component: controllers
  name: scaling-always-ends
  kubernetes: >-
    If a Deployment is scaled to the size that its only active ReplicaSet has already, that keeps its old `desired-replicas` annotation.
    The Deployment then rolls out nothing until it is scaled again.
    A paused Deployment can delete, as old history, the ReplicaSet that it has just scaled up.
  minikube: The annotation is updated, and the rollout continues. A ReplicaSet that was scaled up is kept.
  gains: Whoever scales or pauses during a rollout. The next release does not hang, and the pause keeps its pods.
- component: controllers
  name: retries-within-a-minute
  kubernetes: >-
    After a refused write, the pause before the next attempt doubles up to 17 minutes. Meanwhile a ReplicaSet does not notice the end of
    `minReadySeconds`. Some controllers give up after 15 attempts.
  minikube: The pause doubles up to a minute, the status stays current, and the controller keeps trying.
  gains: Whoever raises a quota or repairs a webhook. The missing pods appear within a minute.
- component: controllers
  name: refused-job-status
  kubernetes: A Job whose final status is refused, as after it fails while suspended, never finishes.
  minikube: The status is always one that the API server accepts.
  gains: Whoever waits for the end of a Job.
- component: controllers
  name: job-stopped-pods-skip-policy
  kubernetes: A pod that a Job stops itself, because it is suspended or scaled down, can match a `FailJob` rule. Whether it does depends on how soon the kubelet removes the pod, because a Job looks at its pods only a second after they change.
  minikube: The pod failure policy does not judge such a pod. A Job acts on each change at once, so a pod that ends less than a second after the Job has failed counts as failed.
  gains: Whoever suspends Jobs, as a queue does. Suspending never makes a Job fail. Every Job also finishes a second or two sooner.
- component: controllers
  name: statefulset-waits-less
  kubernetes: A StatefulSet whose new pod is blocked by an old pod of the same name waits for its next retry, and one that is blocked by the claim of a pod that was scaled away waits for its next change.
  minikube: The pod is created as soon as the old pod or claim is gone.
  gains: Whoever recreates or scales a StatefulSet. Its pods start sooner, and none is left missing.
- component: controllers
  name: last-state-of-a-pod
  kubernetes: A StatefulSet nearly always acts on the last state of a pod, even if the pod is removed a moment later. It deletes a pod that has failed, and reports that.
  minikube: It may see only the removal. The event is then missing, and without a partition the new pod may get the revision of the old one.
  gains: Nobody. This is a race that Kubernetes has too, but decides the other way in the recordings.
- component: controllers
  name: failed-migrations
  kubernetes: When a StorageVersionMigration fails, the older versions are removed from the `storedVersions` of its CustomResourceDefinition, as after a success.
  minikube: They stay until a migration has succeeded.
  gains: The author of an operator. The API server does not let a version be removed while objects may still be stored in it.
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
    Owners in a circle of foreground deletions lose `blockOwnerDeletion`. A namespace's quotas are deleted with its other objects, and a resource whose list answers 404 counts as empty. A finalizer or owner reference that a webhook restores is not removed again. A StatefulSet or DaemonSet that is deleted in the foreground creates its revision again. While an ordered StatefulSet waits for a pod, a change to the retention policy `Retain` or a scale-up does not reach the claims of that pod and the later ones, so they can still be deleted. It never reaches the claim of a pod that is gone.
  minikube: >-
    One owner of the circle stops waiting after a second. Quotas go last, and the namespace waits until discovery no longer shows the resource. The controller tries again at least once a minute, and an orphaning deletion waits for it. A deleted owner creates nothing new. All claims lose such an owner at once.
  gains: Whoever deletes an owner or a namespace. No orphan or retained claim is deleted by mistake, and no object outlives its namespace.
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

- component: kubelet
  name: current-statuses
  kubernetes: A status or an event can be a minute late. A pod's status stands still while it stops, pulls an image or runs a hook, and a back-off shows only in the next round. The previous container is soon removed, with its log. A restart of an init container or a sidecar can go uncounted if the sandbox dies.
  minikube: Each change is reported and acted on at once, and the previous container stays.
  gains: Whoever debugs a pod. `get` and `describe` show what is true now, and `logs --previous` works during a back-off.
- component: kubelet
  name: shortened-grace-period
  kubernetes: A second deletion with a shorter grace period has no effect on containers that are already stopping.
  minikube: The shorter grace period takes effect. A preStop hook that has not returned is started again.
  gains: Whoever deletes a pod again because it takes too long to stop.
- component: kubelet
  name: deletion-interrupts
  kubernetes: A deletion waits for a pull, a postStart hook or a restart, and containers still start meanwhile. A pod that waits for a volume outlives its deadline.
  minikube: A deletion or the deadline interrupts them, and no further container starts.
  gains: Whoever deletes a pod whose registry or hook hangs.
- component: kubelet
  name: first-probe
  kubernetes: The first probe waits for the first tick of its period after the initial delay, and a readiness probe also runs whenever the pod is synchronized.
  minikube: The first probe runs right after the initial delay, and the others follow by the period alone.
  gains: Whoever waits for a rollout. A pod with a long period is ready up to one period earlier.
- component: kubelet
  name: eviction-is-announced
  kubernetes: An evicted pod gets its reason and the condition DisruptionTarget when it has stopped. A kubelet that restarts meanwhile forgets the eviction. A critical or static pod preempts others on a full node, and waits for them. Pods that are being deleted count as taking room.
  minikube: The pod gets both when it begins to stop, and a restarted kubelet finishes the eviction. A critical pod starts at once, and takes the room of pods that are being deleted. A static pod is admitted without preempting.
  gains: The owner of a Job. A container that exits with 0 on its stop signal cannot make an evicted pod succeed. And the owners of pods on a full node. None is evicted for room that is about to be free, or because a static pod is edited, restarted or upgraded.
- component: kubelet
  name: restart-all-containers
  kubernetes: A rule with RestartAllContainers restarts the pod without a back-off, and `lastState` shows 137 for every container.
  minikube: Repeated restarts have the usual back-off, and `lastState` keeps the real exit codes. The logs of the previous containers are removed.
  gains: The other pods of the node, which a tight loop would slow down, and whoever looks for the container that caused the restart.
- component: kubelet
  name: failed-start-is-not-a-crash
  kubernetes: Once a container has exited, each failed attempt to create the next one lengthens its back-off. A missing image or Secret then alternates with CrashLoopBackOff.
  minikube: An exit counts once, and the status keeps naming what is missing.
  gains: Whoever mistypes an image. The status shows the cause, and the container starts as soon as it is fixed.
- component: kubelet
  name: container-user
  kubernetes: A container's status has `user` only if the runtime reports it, as containerd does since 2.0.
  minikube: The kubelet also reads it from older versions of containerd.
  gains: Whoever checks which user and groups a container runs as.
- component: kubelet
  name: last-volume-content
  kubernetes: After a restart of the kubelet, a container does not restart if the source of one of its ConfigMap, Secret or projected volumes is gone or cannot be read.
  minikube: The container restarts with the last content of the volume.
  gains: Whoever runs pods through an outage of the control plane, or deletes an old ConfigMap too early.
- component: kubelet
  name: stuck-pods-go-on
  kubernetes: Some pods get a wrong end or none. With the policy Never, a pod stays Pending if its init container exits with 0 after an OOM kill, and stays Running without a sandbox if a probe kills a container that a rule restarts. With OnFailure, a container that exits with 0 on its stop signal counts as complete if a probe kills it during a back-off, or if its sandbox dies and the pod has init containers.
  minikube: The first pod fails. In the others, the container restarts.
  gains: The owner of a Job, which neither hangs nor completes without its work.
- component: kubelet
  name: address-of-dead-sandbox
  kubernetes: A pod whose sandbox has died keeps its `podIP` until it has a new one. A finished pod loses its `podIP` when the kubelet restarts.
  minikube: The address goes with the dead sandbox. A pod that finishes with its address keeps it.
  gains: The next pod with that address. Services and network policies do not confuse the two.
- component: kubelet
  name: node-name-in-hosts
  kubernetes: A pod with `hostNetwork` gets a copy of the node's `/etc/hosts`.
  minikube: The node's name is added if the file lacks it.
  gains: Whoever runs a program that resolves its own host name on a node of `mk up`.
- component: kubelet
  name: resources-from-cgroup
  kubernetes: A pod's `status.resources` comes from its cgroup and its last status. With cgroup v1, no memory limit shows as 9007199254740988Ki. A pod that has ended can show the values of a cgroup that is being removed. After a resize, the memory request stays the old one, and an extra ResizeCompleted event can name the old resources.
  minikube: A pod reports the resources that it was given.
  gains: Whoever adds up or displays the resources of pods.
- component: kubelet
  name: volumes-in-memory
  kubernetes: A ConfigMap volume is on the node's disk. Each Secret, projected or downward API volume is a tmpfs of its own.
  minikube: These volumes of a pod share one small tmpfs, so `/proc/mounts` shows another type and other options.
  gains: The other pods of the node. Old files that a container keeps open count toward its own pod's limit, and cannot fill the disk.
- component: kubelet
  name: simulated-nodes
  kubernetes: The back-off of a crashing container grows from 10 to 300 seconds, and probes wait for their delays. A node refuses a pod or a resize that does not fit it.
  minikube: On a simulated node, the back-off grows from 1 to 60 seconds, and probes pass at once. The node accepts every resize, and every pod that is bound to it unless it lacks the GPUs.
  gains: Whoever tests an operator. A crash loop takes seconds, and a pod with `nodeName` needs no node with the labels and the capacity of production.

- component: dns
  name: alias-errors
  kubernetes: If the target of an ExternalName does not exist, fails, or leads back to the alias, the response still has the code NOERROR.
  minikube: The response has the code of the target, or SERVFAIL for a ring of aliases.
  gains: Whoever uses an ExternalName. A failure of the outside server is retried instead of being cached, and tools show its cause.
- component: dns
  name: alias-for-all-types
  kubernetes: The alias of an ExternalName is in the response only for some types, and not if its target in the cluster has no such record.
  minikube: The alias is in the response for every type.
  gains: Programs that look up SRV, TXT or MX records through an ExternalName. They can follow the alias.
- component: dns
  name: namespaces
  kubernetes: The name of a namespace, and those of pod addresses in it, exist exactly while the namespace does.
  minikube: The name of a namespace exists while it has a Service. The name of a pod address exists for any namespace.
  gains: The operator. The server needs neither the permission nor the memory to watch namespaces.
- component: dns
  name: packet-size
  kubernetes: A response over UDP can be as large as the client allows.
  minikube: It has at most 1,232 bytes, and the client asks for more over TCP.
  gains: Clients behind a tunnel or a firewall, which often drop the fragments of a larger packet.
- component: dns
  name: empty-answers
  kubernetes: Whether a name exists can depend on the type. For example, a reverse name has a PTR record, but gets NXDOMAIN for TXT.
  minikube: NXDOMAIN means that the name has no record of any type.
  gains: Users of a resolver that remembers NXDOMAIN for the whole name, as RFC 8020 allows.
- component: dns
  name: rewritten-targets
  kubernetes: After a `rewrite`, the targets of SRV and MX records are rewritten too.
  minikube: They keep their real names.
  gains: Programs that connect to such a target. Its name matches its certificate, and resolves without the rule.
- component: dns
  name: slow-name-servers
  kubernetes: A response that takes more than two seconds is lost, and the client gets SERVFAIL.
  minikube: It counts for ten seconds.
  gains: Users of a slow link, or of a name server that is under load.

- component: proxy
  name: flows-without-endpoints
  kubernetes: When a Service loses its last serving endpoint, UDP flows to its node port still go to the former pod.
  minikube: These flows are deleted, as those to the Service's other addresses are.
  gains: The client. It is refused at once, and its packets do not reach a pod that has left the Service.
- component: proxy
  name: refusal-on-the-node
  kubernetes: With nftables, a node that sends UDP to its own node port without endpoints gets "connection refused" when it reads.
  minikube: Sending already fails, with "operation not permitted".
  gains: The operator. One rule refuses a Service on all its addresses, so there are fewer rules to write.
