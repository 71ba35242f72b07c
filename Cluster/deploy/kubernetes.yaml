# Three nodes in the namespace marquee. Change the image and the sizes; containers.md explains the secrets.
apiVersion: v1
kind: Service
metadata: {name: nodes, namespace: marquee}
spec:
  clusterIP: None
  # Nodes must find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {app: marquee}
  ports:
    - {name: internode, port: 7000}
    - {name: media, port: 7001}
    - {name: admin, port: 10000}
---
apiVersion: v1
kind: Service
metadata: {name: marquee, namespace: marquee}
spec:
  selector: {app: marquee}
  ports:
    - {name: https, port: 8443, appProtocol: https}
    - {name: cql, port: 9042}
---
# Two of three nodes are a quorum.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: marquee, namespace: marquee}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: marquee}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: marquee, namespace: marquee}
spec:
  serviceName: nodes
  replicas: 3
  # No node of a new cluster is ready before the others have started. Upgrades still replace one pod at a time.
  podManagementPolicy: Parallel
  # A restarted node gets the writes that it has missed before the next one stops.
  minReadySeconds: 60
  selector:
    matchLabels: {app: marquee}
  template:
    metadata:
      labels: {app: marquee}
    spec:
      # The longest wait of the preStop hook. A node itself stops within 105 seconds.
      terminationGracePeriodSeconds: 3600
      automountServiceAccountToken: false
      # They would set variables such as MARQUEE_PORT.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: marquee}
      containers:
        - name: marquee
          image: registry.example.org/marquee:latest
          args: [serve, --config, /etc/marquee/$(POD)/marquee.yaml]
          env:
            - name: POD
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            # For the preStop hook and kubectl exec.
            - {name: MARQUEE_NODE, value: $(POD).nodes.marquee.svc.cluster.local}
            - {name: MARQUEE_SECRET_FILE, value: /etc/marquee/$(POD)/token-secret}
            - {name: MARQUEE_CA_FILE, value: /etc/marquee/$(POD)/ca.pem}
          ports:
            - {name: https, containerPort: 8443}
            - {name: cql, containerPort: 9042}
            - {name: admin, containerPort: 10000}
          # The node and its encoder take their budgets from the memory limit.
          resources:
            requests: {cpu: "2", memory: 6Gi}
            limits: {memory: 6Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          # A rollout ignores the disruption budget, and stops a pod even while another is down. So the node goes on
          # until the others can do without it. A node that does not answer, or a keyspace with too few replicas, is not
          # waited for.
          lifecycle:
            preStop:
              exec:
                command:
                  - sh
                  - -c
                  - while marquee upgrade check "$MARQUEE_NODE" --json | grep -qE 'bring back|"wait '; do sleep 2; done
          # No probe needs a quorum: without one, the nodes that are left still serve running streams.
          startupProbe:
            httpGet: {path: /live, port: https, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 720
            terminationGracePeriodSeconds: 105
          livenessProbe:
            httpGet: {path: /live, port: https, scheme: HTTPS}
            periodSeconds: 20
            timeoutSeconds: 15
            failureThreshold: 6
            terminationGracePeriodSeconds: 105
          readinessProbe:
            httpGet: {path: /ready, port: https, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 8
            failureThreshold: 3
          volumeMounts:
            - {name: data, mountPath: /var/lib/marquee}
            - {name: tmp, mountPath: /tmp}
            - {name: marquee-0, mountPath: /etc/marquee/marquee-0, readOnly: true}
            - {name: marquee-1, mountPath: /etc/marquee/marquee-1, readOnly: true}
            - {name: marquee-2, mountPath: /etc/marquee/marquee-2, readOnly: true}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 1Gi}
        # The mode is 0440.
        - name: marquee-0
          secret: {secretName: marquee-0, defaultMode: 288}
        - name: marquee-1
          secret: {secretName: marquee-1, defaultMode: 288}
        - name: marquee-2
          secret: {secretName: marquee-2, defaultMode: 288}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 200Gi}
