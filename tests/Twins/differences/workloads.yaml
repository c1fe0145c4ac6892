- component: controllers
  name: job-status-during-backoff
  kubernetes: While a replacement waits for its back-off, a Job reports no active pods. If another pod is ready, the API server refuses that status, and the old one stays until the back-off ends. A Job whose final status is refused, as after it fails while suspended, never finishes.
  minikube: The status counts the active pods during a back-off too, and is always one that the API server accepts.
  gains: Whoever watches a Job or waits for its end. The counts are true, and the Job finishes.
- component: controllers
  name: job-stopped-pods-skip-policy
  kubernetes: A pod that a Job stops itself, because it is suspended or scaled down, can match a `FailJob` rule. Whether it does depends on how soon the kubelet removes the pod.
  minikube: The pod failure policy does not judge such a pod.
  gains: Whoever suspends Jobs, as a queue does. Suspending never makes a Job fail.
- component: controllers
  name: statefulset-max-unavailable
  kubernetes: The controller ignores a StatefulSet's `maxUnavailable` unless its feature gate is enabled.
  minikube: The controller follows the field if the API server has kept it.
  gains: Whoever sets the field. A large StatefulSet is updated several pods at a time.
