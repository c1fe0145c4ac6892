# The webhook adds the version.
apiVersion: example.com/v1
kind: Database
metadata:
  name: orders
