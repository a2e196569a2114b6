#!/usr/bin/env bash
# kube-apiserver 1.34.3 on etcd 3.7.4: its cache files an object under the name in the value, not under its key. If a key is copied to a
# different name in etcd, and the copy is deleted, cached lists lose the original, although etcd still has it.
# Output seen: "listed before: 1, listed after: 0, in etcd: 1".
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
    "https://127.0.0.1:${ports[2]}/api/v1/namespaces/default/configmaps$1" "${@:2}"
}
listed() { sleep 3; api '?resourceVersion=0' | grep -c '"original"' || true; }

key=/registry/configmaps/default/original
api '' --json '{"metadata":{"name":"original"}}' >>log
before=$(listed)
./etcdctl get "$key" --print-value-only | head -c -1 | ./etcdctl put "$key-copy" >>log
./etcdctl del "$key-copy" >>log
seen="listed before: $before, listed after: $(listed), in etcd: $(./etcdctl get "$key" --keys-only | grep -c original)"
echo "$seen"
[ "$seen" = "listed before: 1, listed after: 0, in etcd: 1" ]
