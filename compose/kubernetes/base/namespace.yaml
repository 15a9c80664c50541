apiVersion: v1
kind: Namespace
metadata:
  name: w2meet
  labels:
    # Reject pods with more privileges than W2Meet needs.
    pod-security.kubernetes.io/enforce: restricted
