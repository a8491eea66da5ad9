# shellcheck shell=bash
# Kubernetes for lab.sh: a control plane and one node with a real kubelet, in a net namespace of
# their own. The controller reaches the API server at 10.78.0.1, and no pod. `on-node COMMAND…` runs
# a command beside the kubelet, and `load-image FILE [NAME]` gives the kubelet an image.
#
# kubectl, kubelet, kube-apiserver, kube-controller-manager and kube-scheduler must be in PATH, and
# so must etcd. LAB_BACK_OFF=300s gives the kubelet its usual longest back-off.

equip_for_engine
kube=/run/lab/kube node_address=10.78.0.1
mkdir -p $kube/{cni,hosts}
mount -t tmpfs lab /var/log
mount --make-rshared /run
export KUBECONFIG=$kube/config KUBECACHEDIR=$kube/cache

ip netns add node
ip link add uplink type veth peer name uplink netns node
ip address add 10.78.0.2/24 dev uplink
ip link set uplink up
ip -n node -batch - <<END
link set lo up
address add $node_address/24 dev uplink
link set uplink up
END
install /dev/stdin /run/lab/bin/on-node <<'END'
#!/bin/sh
exec nsenter --net=/run/netns/node "$@"
END
install /dev/stdin /run/lab/bin/load-image <<END
#!/bin/sh -e
images() { ctr -a $kube/containerd.sock -n k8s.io images "\$@" >/dev/null; }
images import "\$1"
[ -z "\$2" ] || images tag --force "\$(tar -xOf "\$1" manifest.json | cut -d '"' -f 8)" "\$2"
END
# In place of kube-proxy: the service by which pods reach the API server.
on-node nft -f - <<END
table ip services { chain api { type nat hook prerouting priority dstnat
  ip daddr 10.79.0.1 tcp dport 443 dnat to $node_address:6443; }; }
END
serve() { on-node setsid -f "$@" &>"$kube/$1.log" </dev/null; }
await() {
  timeout 180 sh -c "until $1; do sleep 1; done" &>/dev/null && return
  echo "the lab has waited in vain for: $1" >&2
  tail -n 20 $kube/*.log >&2
  return 1
}

token=$(openssl rand -hex 16)
echo "$token,admin,1,system:masters" >$kube/tokens
openssl genrsa -out $kube/key 2048
cat >"$KUBECONFIG" <<END
{"apiVersion": "v1", "kind": "Config", "current-context": "lab",
 "users": [{"name": "admin", "user": {"token": "$token"}}],
 "clusters": [{"name": "lab", "cluster": {"server": "https://$node_address:6443",
                                          "certificate-authority": "$kube/apiserver.crt"}}],
 "contexts": [{"name": "lab", "context": {"cluster": "lab", "user": "admin"}}]}
END
serve etcd --data-dir $kube/etcd
serve kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir $kube \
  --bind-address $node_address --advertise-address $node_address --token-auth-file $kube/tokens \
  --authorization-mode RBAC --allow-privileged --service-cluster-ip-range 10.79.0.0/24 \
  --service-account-issuer https://localhost --service-account-key-file $kube/key \
  --service-account-signing-key-file $kube/key --kubelet-preferred-address-types InternalIP

cat >$kube/cni/pods.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "bridge", "isDefaultGateway": true,
  "ipam": {"type": "host-local", "subnet": "10.244.0.0/16"}}]}
END
cat >$kube/containerd.toml <<END
version = 2
grpc.address = "$kube/containerd.sock"
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:1"
disable_cgroup = true  # The lab's cgroup has no controllers. Each container still gets its own.
disable_apparmor = true
restrict_oom_score_adj = true
cni = {bin_dir = "/usr/lib/cni", conf_dir = "$kube/cni"}
END
serve containerd -c $kube/containerd.toml
await "test -S $kube/containerd.sock"
make_image $kube/pause busybox
make_image $kube/etcd-image etcd
for image in pause:pause etcd-image:etcd; do
  CMD='["sleep", "2147483647"]' "${here:?}/../../../package/image.sh" "$kube/${image%:*}" \
    "localhost/${image#*:}:1" $kube/image.tar
  load-image $kube/image.tar
done

await "kubectl get --raw /readyz"
controllers=statefulset,job,serviceaccount,garbagecollector,namespace,root-ca-cert-publisher
controllers+=,nodelifecycle,persistentvolume-binder,pvc-protection,pv-protection
serve kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 \
  --root-ca-file $kube/apiserver.crt --controllers $controllers
serve kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0

# A kubelet insists on these settings of the whole kernel, and would write them. Here /proc/sys is
# read-only, protectKernelDefaults forbids it too, and plain files show the values that it wants.
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
  file=$(mktemp -p $kube)
  echo "${setting#*=}" >"$file"
  mount --bind "$file" "/proc/sys/${setting%=*}"
done
[ ! -w /proc/sys/vm/swappiness ] || { echo "the lab's /proc/sys can be written" >&2; exit 1; }
[ ! -e /dev/kmsg ] || mount --bind /dev/null /dev/kmsg
cat >$kube/kubelet.yaml <<END
kind: KubeletConfiguration
apiVersion: kubelet.config.k8s.io/v1beta1
protectKernelDefaults: true
makeIPTablesUtilChains: false
address: $node_address
containerRuntimeEndpoint: unix://$kube/containerd.sock
cgroupsPerQOS: false
enforceNodeAllocatable: []
failSwapOn: false
localStorageCapacityIsolation: false
evictionHard: {memory.available: 1Mi}
imageGCHighThresholdPercent: 100
oomScoreAdj: 0
clusterDNS: [$node_address]
clusterDomain: cluster.local
resolvConf: ""
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
featureGates: {KubeletCrashLoopBackOffMax: true}
crashLoopBackOff: {maxContainerRestartPeriod: ${LAB_BACK_OFF:-2s}}
END
serve kubelet --config $kube/kubelet.yaml --kubeconfig "$KUBECONFIG" --node-ip $node_address \
  --hostname-override node --root-dir $kube/kubelet --cert-dir $kube/kubelet-certificates

# In place of CoreDNS: the names of pods behind a headless service.
serve dnsmasq -k -u root -C /dev/null --no-resolv --no-hosts --bind-interfaces -a $node_address \
  --hostsdir $kube/hosts --local=/#/
names='{.metadata.name}.{.spec.subdomain}.{.metadata.namespace} {.status.podIP}{"\n"}'
while sleep 0.1; do kubectl get pods -A -w -o jsonpath="$names"; done 2>/dev/null |
  while read -r name address; do
    line="$address $name.svc.cluster.local"
    [ -z "$address" ] || grep -qsxF "$line" "$kube/hosts/$name" || {
      echo "$line" >"$kube/hosts/$name"
      kill -HUP "$(</run/dnsmasq.pid)"
    }
  done &>/dev/null &
await "kubectl get node node | grep -w Ready"
