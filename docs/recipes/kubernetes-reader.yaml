# A pod from which `kubectl cp` fetches the runs of kubernetes-job.yaml.
apiVersion: v1
kind: Pod
metadata: {name: cleave-reader}
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  automountServiceAccountToken: false
  securityContext: {runAsUser: 1001, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: reader
      image: registry.example/cleave-kubectl:1
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      command: [sleep, "3600"]
      volumeMounts: [{name: runs, mountPath: /runs, readOnly: true}]
  volumes:
    - {name: runs, persistentVolumeClaim: {claimName: cleave-runs}}
