# A standing cluster: two masters and two workers. It needs coord.yaml.
apiVersion: apps/v1
kind: Deployment
metadata: { name: tutti-master }
spec:
  replicas: 2
  selector: { matchLabels: { app: tutti-master } }
  template:
    metadata: { labels: { app: tutti-master } }
    spec:
      securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: tutti-master } }
      volumes: [{ name: tmp, emptyDir: {} }]
      containers:
        - name: master
          image: program
          command: [node_modules/.bin/tutti, master]
          args: [--listen, "0.0.0.0:7077", --metrics, "0.0.0.0:9100"]
          env:
            - name: TUTTI_COORD
              value: tutti-coord-0.tutti-coord:2181,tutti-coord-1.tutti-coord:2181,tutti-coord-2.tutti-coord:2181/tutti
            - { name: TUTTI_SECRET, valueFrom: { secretKeyRef: { name: tutti, key: secret } } }
            - { name: TUTTI_COORD_SASL, valueFrom: { secretKeyRef: { name: tutti, key: login } } }
          readinessProbe: { httpGet: { path: /health, port: 9100 } }
          livenessProbe: { httpGet: { path: /metrics, port: 9100 }, timeoutSeconds: 10 }
          resources: { requests: { cpu: 500m, memory: 1Gi }, limits: { memory: 1Gi } }
          volumeMounts: [{ name: tmp, mountPath: /tmp }]
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: tutti-worker }
spec:
  replicas: 2
  selector: { matchLabels: { app: tutti-worker } }
  template:
    metadata: { labels: { app: tutti-worker } }
    spec:
      # A worker drains for up to a minute.
      terminationGracePeriodSeconds: 70
      securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: tutti-worker } }
      volumes: [{ name: tmp, emptyDir: {} }]
      containers:
        - name: worker
          image: program
          command: [node_modules/.bin/tutti, worker]
          args: [--slots, "2", --listen, "0.0.0.0:7077", --metrics, "0.0.0.0:9100"]
          env:
            - name: TUTTI_COORD
              value: tutti-coord-0.tutti-coord:2181,tutti-coord-1.tutti-coord:2181,tutti-coord-2.tutti-coord:2181/tutti
            - { name: TUTTI_SECRET, valueFrom: { secretKeyRef: { name: tutti, key: secret } } }
            - { name: TUTTI_COORD_SASL, valueFrom: { secretKeyRef: { name: tutti, key: login } } }
          readinessProbe: { httpGet: { path: /health, port: 9100 } }
          livenessProbe: { httpGet: { path: /metrics, port: 9100 }, timeoutSeconds: 10 }
          resources: { requests: { cpu: "2", memory: 4Gi }, limits: { memory: 4Gi } }
          volumeMounts: [{ name: tmp, mountPath: /tmp }]
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
