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
  name: device-search
  kubernetes: >-
    A device that a taint or a constraint rules out still uses up its shared counters for the rest of the search. In a request for several devices,
    `distinctAttribute` compares each only with the one picked last.
  minikube: Only chosen devices use counters, and all of them are compared.
  gains: Whoever runs pods on partitions of a GPU, or asks for distinct devices. A pod gets the partitions that are free, and no two with the same value.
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
    Each node judges a pool's generation and duplicate names by its own slices. An overdrawn counter blocks its whole pool, a shared device can be allocated whole
    once its driver forbids sharing, and the step of a capacity is a whole number.
  minikube: A pool is judged as a whole. A counter blocks only the devices that use it, a device with shares stays shared, and a step can be a fraction.
  gains: Whoever runs pods while a driver changes its devices. No device is given twice, and unaffected devices stay usable.
- component: scheduler
  name: kept-reservations
  kubernetes: After a failed binding, the scheduler removes the pod from the consumers of its ResourceClaims.
  minikube: The reservation stays until the next attempt has read that the pod has no node.
  gains: The owner of a pod whose binding succeeded although its response was lost. The pod keeps its devices.
