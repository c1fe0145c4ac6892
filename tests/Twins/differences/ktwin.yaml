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
