# Checks the etcd of a kubeadm cluster every hour. The Job fails if the cluster is unhealthy, or if a Secret is not encrypted at rest.
# Replace the image with the one that you built from the Dockerfile beside this file.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: etcdscope
  namespace: kube-system
spec:
  schedule: "17 * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 900
      template:
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          hostNetwork: true
          nodeSelector:
            node-role.kubernetes.io/control-plane: ""
          tolerations:
            - key: node-role.kubernetes.io/control-plane
              effect: NoSchedule
          containers:
            - name: check
              image: etcdscope
              # Both checks run, also if the first one fails.
              command: [sh, -c, 'etcdscope health; health=$?; etcdscope audit && exit $health']
              env:
                - { name: ETCDCTL_ENDPOINTS, value: "https://127.0.0.1:2379" }
                - { name: ETCDCTL_CACERT, value: /pki/ca.crt }
                - { name: ETCDCTL_CERT, value: /pki/client.crt }
                - { name: ETCDCTL_KEY, value: /pki/client.key }
              securityContext:
                # Only root can read the key on the node.
                runAsUser: 0
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
              volumeMounts:
                - { name: ca, mountPath: /pki/ca.crt, readOnly: true }
                - { name: certificate, mountPath: /pki/client.crt, readOnly: true }
                - { name: key, mountPath: /pki/client.key, readOnly: true }
          # Single files: their folder also has the key of the CA.
          volumes:
            - { name: ca, hostPath: { path: /etc/kubernetes/pki/etcd/ca.crt, type: File } }
            - { name: certificate, hostPath: { path: /etc/kubernetes/pki/etcd/healthcheck-client.crt, type: File } }
            - { name: key, hostPath: { path: /etc/kubernetes/pki/etcd/healthcheck-client.key, type: File } }
