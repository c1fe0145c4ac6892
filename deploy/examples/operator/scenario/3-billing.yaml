apiVersion: example.com/v1
kind: Database
metadata:
  name: billing
spec:
  version: "16"
