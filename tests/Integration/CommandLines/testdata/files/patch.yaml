metadata:
  labels: {a: b}
