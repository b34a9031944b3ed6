# An ensemble of three servers for Kafka's clients. They log in by SCRAM. Add --tls-cert to encrypt the records.
apiVersion: v1
kind: Service
metadata: { name: tutti-topics }
spec:
  clusterIP: None
  # The servers must find each other before they can be ready.
  publishNotReadyAddresses: true
  selector: { app: tutti-topics }
  ports: [{ name: client, port: 9092 }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: tutti-topics }
spec: { maxUnavailable: 1, selector: { matchLabels: { app: tutti-topics } } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: tutti-topics }
spec:
  serviceName: tutti-topics
  replicas: 3
  # A new ensemble waits for all its servers.
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: tutti-topics } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 100Gi } } }
  template:
    metadata: { labels: { app: tutti-topics } }
    spec:
      terminationGracePeriodSeconds: 30
      securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: tutti-topics } }
      volumes:
        - { name: secret, secret: { secretName: tutti, defaultMode: 0440 } }
      containers:
        - name: topics
          image: program
          env:
            # Keep it equal to replicas. A change restarts the pods with the new list of servers.
            - { name: REPLICAS, value: "3" }
            - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: LOGIN, valueFrom: { secretKeyRef: { name: tutti, key: login } } }
          command: [bash, -c]
          args:
            - |
              (umask 077 && echo "${LOGIN#*:}" | node_modules/.bin/tutti-topics user "${LOGIN%%:*}" > /tmp/users)
              for ((i = 0; i < REPLICAS; i++)); do
                servers+=(--server "$((i + 1))=tutti-topics-$i.tutti-topics.$NAMESPACE.svc:9092:9093")
              done
              exec node_modules/.bin/tutti-topics serve --id $((${HOSTNAME##*-} + 1)) --host 0.0.0.0 "${servers[@]}" \
                --users-file /tmp/users --sasl-mechanisms SCRAM-SHA-256,SCRAM-SHA-512 \
                --directory /data/topics --secret-file /secret/secret --metrics-port 9100 --metrics-host 0.0.0.0
          readinessProbe: { httpGet: { path: /health, port: 9100 } }
          livenessProbe: { tcpSocket: { port: 9100 }, initialDelaySeconds: 300 }
          resources: { requests: { cpu: "1", memory: 2Gi }, limits: { memory: 2Gi } }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: secret, mountPath: /secret }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
