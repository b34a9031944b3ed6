# An ensemble of three coordination servers.
apiVersion: v1
kind: Service
metadata: { name: tutti-coord }
spec:
  clusterIP: None
  # The servers must find each other before they can be ready.
  publishNotReadyAddresses: true
  selector: { app: tutti-coord }
  ports: [{ name: client, port: 2181 }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: tutti-coord }
spec: { maxUnavailable: 1, selector: { matchLabels: { app: tutti-coord } } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: tutti-coord }
spec:
  serviceName: tutti-coord
  replicas: 3
  # A new ensemble waits for all its servers.
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: tutti-coord } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
  template:
    metadata: { labels: { app: tutti-coord } }
    spec:
      terminationGracePeriodSeconds: 30
      securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: tutti-coord } }
      volumes:
        - { name: secret, secret: { secretName: tutti, defaultMode: 0440 } }
      containers:
        - name: coord
          image: program
          env:
            # Keep it equal to replicas. A change restarts the pods with the new list of servers.
            - { name: REPLICAS, value: "3" }
            # user:password. The probe logs in with it, too.
            - { name: TUTTI_COORD_SASL, valueFrom: { secretKeyRef: { name: tutti, key: login } } }
          command: [bash, -c]
          args:
            - |
              echo $((${HOSTNAME##*-} + 1)) > /data/myid
              user="user_${TUTTI_COORD_SASL%%:*}=\"${TUTTI_COORD_SASL#*:}\""
              (umask 077 && echo "Server { DigestLoginModule required $user; };" > /tmp/jaas.conf)
              export ZK_JAAS_CONFIG=/tmp/jaas.conf
              cat > /tmp/zoo.cfg <<END
              clientPort=2181
              dataDir=/data
              standaloneEnabled=false
              quorumListenOnAllIPs=true
              sessionRequireClientSASLAuth=true
              tutti.secretFile=/secret/secret
              metricsProvider.httpPort=9100
              END
              for ((i = 0; i < REPLICAS; i++)); do
                echo "server.$((i + 1))=tutti-coord-$i.tutti-coord:2888:3888" >> /tmp/zoo.cfg
              done
              exec node_modules/.bin/tutti-coord serve --config /tmp/zoo.cfg
          # A server opens a session only while it has a leader.
          readinessProbe:
            exec: { command: [node_modules/.bin/tutti-coord, stat, /] }
            timeoutSeconds: 10
          livenessProbe: { tcpSocket: { port: 2181 }, initialDelaySeconds: 120 }
          resources: { requests: { cpu: 500m, memory: 1Gi }, limits: { memory: 1Gi } }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: secret, mountPath: /secret }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
