#!/usr/bin/env bash
# kube-apiserver 1.34.3 on etcd 3.7.4: a new PersistentVolumeClaim is stored without a phase. "Pending" is a default that the API server adds
# when it reads the claim, so a search of etcd or of a backup for pending claims misses it.
# Output seen: "Pending in the API: 1, in etcd: 0, claim in etcd: 1".
set -euo pipefail
work=$(mktemp -d)
cd "$work"
servers=()
trap 'kill -9 "${servers[@]}"; wait 2>/dev/null; rm -rf "$work"' EXIT
export CGO_ENABLED=0 GOFLAGS=-mod=mod
go mod init finding 2>>log
go get go.etcd.io/etcd/server/v3@v3.7.4 go.etcd.io/etcd/etcdctl/v3@v3.7.4 2>>log
go build -o . go.etcd.io/etcd/server/v3 go.etcd.io/etcd/etcdctl/v3
micromamba create -y -p "$work/kubernetes" -c conda-forge kubernetes-server=1.34.3 >>log 2>&1
ports=($(node -e 'const s=[0,0,0].map(()=>require("net").createServer().listen(0,"127.0.0.1"));
  setTimeout(()=>{console.log(s.map(x=>x.address().port).join(" "));s.map(x=>x.close())},100)'))
export ETCDCTL_ENDPOINTS=http://127.0.0.1:${ports[0]}
./server --listen-client-urls "$ETCDCTL_ENDPOINTS" --advertise-client-urls "$ETCDCTL_ENDPOINTS" \
  --listen-peer-urls "http://127.0.0.1:${ports[1]}" >>log 2>&1 &
servers+=($!)
openssl genrsa -out key 2048 2>>log
token=$(openssl rand -hex 16)
echo "$token,admin,1,system:masters" >tokens
kubernetes/bin/kube-apiserver --etcd-servers "$ETCDCTL_ENDPOINTS" --bind-address 127.0.0.1 --advertise-address 192.0.2.1 \
  --secure-port "${ports[2]}" --cert-dir . --token-auth-file tokens --service-account-issuer finding \
  --service-account-key-file key --service-account-signing-key-file key >>log 2>&1 &
servers+=($!)

api() {
  curl -fsk --retry 90 --retry-delay 1 --retry-all-errors -H "Authorization: Bearer $token" \
    "https://127.0.0.1:${ports[2]}/api/v1/namespaces/default/persistentvolumeclaims$1" "${@:2}"
}
stored() { ./etcdctl get /registry/persistentvolumeclaims/default/data --print-value-only | grep -ac "$1" || true; }

api '' --json '{"metadata":{"name":"data"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}}}}' >>log
seen="Pending in the API: $(api /data | grep -c Pending), in etcd: $(stored Pending), claim in etcd: $(stored ReadWriteOnce)"
echo "$seen"
[ "$seen" = "Pending in the API: 1, in etcd: 0, claim in etcd: 1" ]
