- component: controllers
  name: job-status-during-backoff
  kubernetes: While a replacement waits for its back-off, a Job reports no active pods. If another pod is ready, the API server refuses that status, and the old one stays until the back-off ends. A Job whose final status is refused, as after it fails while suspended, never finishes.
  minikube: The status counts the active pods during a back-off too, and is always one that the API server accepts.
  gains: Whoever watches a Job or waits for its end. The counts are true, and the Job finishes.
- component: controllers
  name: job-stopped-pods-skip-policy
  kubernetes: A pod that a Job stops itself, because it is suspended or scaled down, can match a `FailJob` rule. Whether it does depends on how soon the kubelet removes the pod, because a Job looks at its pods only a second after they change.
  minikube: The pod failure policy does not judge such a pod. A Job acts on each change at once, so a pod that ends less than a second after the Job has failed counts as failed.
  gains: Whoever suspends Jobs, as a queue does. Suspending never makes a Job fail. Every Job also finishes a second or two sooner.
- component: controllers
  name: statefulset-waits-less
  kubernetes: A StatefulSet whose new pod is blocked by an old pod of the same name waits for its next retry, and one that is blocked by the claim of a pod that was scaled away waits for its next change. `maxUnavailable` is ignored without its feature gate.
  minikube: The pod is created as soon as the old pod or claim is gone. `maxUnavailable` is followed if the API server has kept the field.
  gains: Whoever recreates, scales or updates a StatefulSet. Its pods start sooner, and none is left missing.
