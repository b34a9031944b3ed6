# A driver that starts its own workers. It needs driver-role.yaml, and no standing cluster.
apiVersion: batch/v1
kind: Job
metadata: { name: report }
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 3600
  template:
    metadata: { labels: { app: report } }
    spec:
      serviceAccountName: tutti-driver
      restartPolicy: Never
      securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: driver
          image: program
          env: [{ name: WORKER_IMAGE, value: program }]
          resources: { requests: { cpu: 500m, memory: 1Gi }, limits: { memory: 1Gi } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
