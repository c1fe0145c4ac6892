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
