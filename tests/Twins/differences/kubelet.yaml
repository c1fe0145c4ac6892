- component: kubelet
  name: current-statuses
  kubernetes: A status or an event can be a minute late. A pod's status stands still while it stops, pulls an image or runs a hook, and a back-off shows only in the next round. The previous container is soon removed, with its log.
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
  kubernetes: An evicted pod gets its reason and the condition DisruptionTarget when it has stopped. A kubelet that restarts meanwhile forgets the eviction. A critical pod waits for the pods that it preempts.
  minikube: The pod gets both when it begins to stop, and a restarted kubelet finishes the eviction. A critical pod starts at once.
  gains: The owner of a Job. A container that exits with 0 on its stop signal cannot make an evicted pod succeed. And whoever needs a static pod, which no grace period of another pod can delay.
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
  name: accepted-by-earlier-releases
  kubernetes: A `tcpSocket` hook always fails. A container does not start if its `configMapKeyRef` names binary data, or its `subPathExpr` an empty variable.
  minikube: The hook connects, and the container starts.
  gains: Whoever upgrades MiniKube with such a pod. It keeps running, and keeps its data.
