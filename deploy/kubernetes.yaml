# Three nodes (docs/guides/deploy.md). It needs Kubernetes 1.28, three machines, the image in your registry, and keys:
#   ./apex certs tls --hosts 'apexkv,apexkv.default,apexkv.default.svc,apexkv.default.svc.cluster.local,*.apexkv-peers.default.svc'
#   kubectl create secret generic apexkv --from-file=tls/{cluster-key,ca.pem,node.pem,node-key.pem}
#   kubectl apply -f deploy/kubernetes.yaml
# After a change, replace the pods with deploy/kubernetes-restart.sh.

# Gives each pod its name. Pods must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: apexkv-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: apexkv}
  ports:
    - {name: client, port: 7001}
---
# For clients.
apiVersion: v1
kind: Service
metadata:
  name: apexkv
spec:
  sessionAffinity: ClientIP # a SCAN cursor that could not be stored works only on its node
  selector: {app.kubernetes.io/name: apexkv}
  ports:
    - {name: client, port: 7001}
    - {name: http, port: 9001}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: apexkv
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: apexkv}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: apexkv
spec:
  serviceName: apexkv-peers
  replicas: 3 # the founders in APEX_NODE_PEERS; do not scale
  ordinals:
    start: 1 # pod apexkv-1 is node 1
  podManagementPolicy: Parallel # the first start needs all founders
  # With Parallel, a RollingUpdate stops a pod even while another is down: it ignores the disruption budget.
  updateStrategy:
    type: OnDelete
    rollingUpdate: null # removes the default from an existing StatefulSet
  minReadySeconds: 10 # kubernetes-restart.sh waits this long before it stops the next pod
  selector:
    matchLabels: {app.kubernetes.io/name: apexkv}
  template:
    metadata:
      labels: {app.kubernetes.io/name: apexkv}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9001"
        prometheus.io/scheme: https # Prometheus needs credentials, and server_name: apexkv
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 15
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity: # a machine with two pods would take the majority down with it
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: apexkv}
      containers:
        - name: apexkv
          image: apexkv # put your registry and version here
          imagePullPolicy: IfNotPresent
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: APEX_NODE_ID
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}
            - name: APEX_NODE_PEERS
              value: "apexkv-1.apexkv-peers.$(NAMESPACE).svc:7001:1,\
                apexkv-2.apexkv-peers.$(NAMESPACE).svc:7001:2,\
                apexkv-3.apexkv-peers.$(NAMESPACE).svc:7001:3"
            - name: APEX_NODE_HTTP_HOSTS
              value: "apexkv,apexkv.$(NAMESPACE),apexkv.$(NAMESPACE).svc,apexkv.$(NAMESPACE).svc.cluster.local"
            - {name: APEX_NODE_PORT, value: "7001"}
            - {name: APEX_NODE_MEMORY, value: 1g}
            - {name: APEX_NODE_CLUSTER_KEY, value: /key/cluster-key}
            - {name: APEX_NODE_SECURE, value: "true"}
            - {name: APEX_NODE_TLS_CERT, value: /key/node.pem}
            - {name: APEX_NODE_TLS_KEY, value: /key/node-key.pem}
            - {name: APEX_NODE_TLS_CLIENT_CA, value: /key/ca.pem}
            - {name: APEX_NODE_INITIAL_USERS, value: "client:admin,prometheus:monitor"} # only for a new cluster
            - {name: APEX_CLUSTER_KEY, value: /key/cluster-key} # for commands in the pod
          ports:
            - {name: client, containerPort: 7001}
            - {name: gossip, containerPort: 8001, protocol: UDP}
            - {name: http, containerPort: 9001}
          resources: # --memory, and 1 GiB for Java and the buffers of clients
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          startupProbe:
            httpGet: {path: /health/live, port: http}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /health/live, port: http}
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /health/ready, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: key, mountPath: /key, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: key
          secret: {secretName: apexkv, defaultMode: 0440}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 12Gi} # 2.6 times the data for snapshots; the log fits into the rest
