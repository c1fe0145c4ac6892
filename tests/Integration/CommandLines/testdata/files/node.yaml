apiVersion: v1
kind: Node
metadata: {name: n2, labels: {zone: c}}
