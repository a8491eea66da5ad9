# A night as an Indexed Job, for Kubernetes 1.29 or later. Indexes 0 to 3 are the shards. Index 4
# waits for them and merges, so the Job succeeds only if the night does.
#
#   kubectl create configmap cleave-suite --from-file nightly.json
#   kubectl delete job cleave-night --ignore-not-found && kubectl apply -f kubernetes.yaml
#
# The page is latest/index.html on the volume.
# This file passes a server-side dry run. It has not run on a cluster.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: cleave-results
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests: {storage: 50Gi}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: cleave-night
spec:
  completionMode: Indexed
  completions: 5  # SHARDS + 1
  parallelism: 4
  backoffLimitPerIndex: 2  # a shard whose pod was killed resumes
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions: [{type: DisruptionTarget}]
      - action: FailIndex
        onExitCodes: {operator: In, values: [1, 2, 254, 255]}
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      containers:
        - name: cleave
          # Build it from harness/package/Containerfile, and add the stores that the suite tests.
          image: registry.example/cleave:0.2.0
          # Cleave makes namespaces and mounts, and disk faults need /dev/fuse.
          securityContext: {privileged: true}
          resources:
            requests: {cpu: '4', memory: 10Gi}
          workingDir: /results
          env:
            - {name: SHARDS, value: '4'}
            - {name: SUITE, value: /suite/nightly.json}
            - name: NIGHT
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['batch.kubernetes.io/controller-uid']"}
          command:
            - bash
            - -c
            - |
              shard=$((JOB_COMPLETION_INDEX + 1)) shards=shards/$NIGHT
              mkdir -p "$shards"
              if ((shard <= SHARDS)); then
                cleave suite "$SUITE" --jobs 2 --budget 6h --seed "$NIGHT" \
                  --shard "$shard/$SHARDS" --output "$shards/$shard"
                status=$?
                ((status > 128 && status < 254)) || touch "$shards/$shard.ended"
                exit $((status <= 2 ? 0 : status))  # verdicts are left to the merge
              fi
              # After seven hours, the merge reports what is missing.
              for ((k = 1; k <= SHARDS; k++)); do
                until [ -e "$shards/$k.ended" ] || ((SECONDS > 7 * 3600)); do sleep 10; done
              done
              [ ! -e latest ] || set -- --against latest
              cleave suite merge "$shards"/*/ --output "nights/$NIGHT" "$@"
              status=$?
              if [ -e "nights/$NIGHT/index.html" ]; then
                ln -sfn "nights/$NIGHT" latest
                cleave trend nights/*
              fi
              exit $status
          volumeMounts:
            - {name: suite, mountPath: /suite}
            - {name: results, mountPath: /results}
      volumes:
        - {name: suite, configMap: {name: cleave-suite}}
        - {name: results, persistentVolumeClaim: {claimName: cleave-results}}
