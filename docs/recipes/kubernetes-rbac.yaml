# The least that Cleave needs in the namespace of a store: see docs/reference/pods.md.
#
#   kubectl apply -n staging -f kubernetes-rbac.yaml
#
# For a person, add that user or group to the subjects below.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: cleave}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [get, list, watch]}
  - {apiGroups: [""], resources: [pods/ephemeralcontainers], verbs: [update]}
  # Add get if a gateway before the API server passes only WebSockets.
  - {apiGroups: [""], resources: [pods/exec], verbs: [create]}
  # Only for the store's log in the report.
  - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  # Only for the fault delete-pod.
  - {apiGroups: [""], resources: [pods], verbs: [delete]}
  - {apiGroups: [apps], resources: [statefulsets], verbs: [get]}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: cleave}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: cleave}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: cleave}
subjects:
  - {kind: ServiceAccount, name: cleave}
