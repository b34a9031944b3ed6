# The rights that kubernetesLauncher needs.
apiVersion: v1
kind: ServiceAccount
metadata: { name: tutti-driver }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: tutti-driver }
rules:
  - { apiGroups: [batch], resources: [jobs], verbs: [create, get, patch, delete] }
  - { apiGroups: [""], resources: [secrets], verbs: [create] }
  - { apiGroups: [""], resources: [pods, events], verbs: [get, list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: tutti-driver }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: tutti-driver }
subjects: [{ kind: ServiceAccount, name: tutti-driver }]
