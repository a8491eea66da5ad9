# Cleave as a Job beside the store: see docs/reference/pods.md. The Job fails unless the run is
# valid. Its pod needs no privileges, and its runs stay on the volume cleave-runs.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: cleave-runs}
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 1Gi}
---
apiVersion: batch/v1
kind: Job
metadata: {name: cleave}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: cleave
      securityContext:
        {runAsUser: 1001, runAsNonRoot: true, fsGroup: 1001, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: cleave
          image: registry.example/cleave-kubectl:1
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          env: [{name: HOME, value: /tmp}]
          command: [cleave, test, etcd, --cluster=/config/pods.json, --store=/runs, --yes, --quiet,
                    "--nemesis=partition,pause,kill,delete-pod", --time-limit=2m, --rate=20]
          volumeMounts:
            - {name: config, mountPath: /config}
            - {name: runs, mountPath: /runs}
      volumes:
        - {name: config, configMap: {name: cleave}}
        - {name: runs, persistentVolumeClaim: {claimName: cleave-runs}}
