- component: controllers
  name: resource-claim-names
  kubernetes: The name of a ResourceClaim from a template ends in random characters.
  minikube: The name ends in a hash of the pod's UID.
  gains: Whoever pays for devices. A repeated request cannot create a second claim.
