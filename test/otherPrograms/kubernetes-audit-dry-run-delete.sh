#!/usr/bin/env bash
# kubectl and kube-apiserver 1.34.3: at the level Metadata, the audit log shows `--dry-run=server` for a patch, but not for a deletion, whose
# options are in the body. The entry has the URI and the status 200 of a real deletion, although the object still exists.
# Output seen: "patch 200 dry run, delete 200 real, exists: configmap/a".
set -euo pipefail
work=$(mktemp -d)
cd "$work"
servers=()
trap 'kill -9 "${servers[@]}"; wait 2>/dev/null; rm -rf "$work"' EXIT
export CGO_ENABLED=0 GOFLAGS=-mod=mod
go mod init finding 2>>log
go get go.etcd.io/etcd/server/v3@v3.7.4 2>>log
go build -o . go.etcd.io/etcd/server/v3
micromamba create -y -p "$work/kubernetes" -c conda-forge kubernetes-server=1.34.3 kubernetes-client=1.34.3 >>log 2>&1
ports=($(node -e 'const s=[0,0,0].map(()=>require("net").createServer().listen(0,"127.0.0.1"));
  setTimeout(()=>{console.log(s.map(x=>x.address().port).join(" "));s.map(x=>x.close())},100)'))
export ETCDCTL_ENDPOINTS=http://127.0.0.1:${ports[0]}
./server --listen-client-urls "$ETCDCTL_ENDPOINTS" --advertise-client-urls "$ETCDCTL_ENDPOINTS" \
  --listen-peer-urls "http://127.0.0.1:${ports[1]}" >>log 2>&1 &
servers+=($!)
openssl genrsa -out key 2048 2>>log
token=$(openssl rand -hex 16)
echo "$token,admin,1,system:masters" >tokens
echo '{"apiVersion":"audit.k8s.io/v1","kind":"Policy","rules":[{"level":"Metadata"}]}' >policy
kubernetes/bin/kube-apiserver --etcd-servers "$ETCDCTL_ENDPOINTS" --bind-address 127.0.0.1 --advertise-address 192.0.2.1 \
  --secure-port "${ports[2]}" --cert-dir . --token-auth-file tokens --service-account-issuer finding \
  --service-account-key-file key --service-account-signing-key-file key --audit-policy-file policy --audit-log-path audit >>log 2>&1 &
servers+=($!)

kubectl() { kubernetes/bin/kubectl -s "https://127.0.0.1:${ports[2]}" --token "$token" --insecure-skip-tls-verify --cache-dir cache "$@"; }
for _ in $(seq 90); do kubectl create configmap a >>log 2>&1 && break || sleep 1; done
kubectl label configmap a b=c --dry-run=server >>log
kubectl delete configmap a --dry-run=server >>log
exists=$(kubectl get configmap a -o name)
seen="$(grep ResponseComplete audit | grep /default/configmaps/a | node -p 'fs.readFileSync(0,"utf8").trim().split("\n").filter(l=>!l.includes(`"verb":"get"`))
  .map(l=>[JSON.parse(l).verb,JSON.parse(l).responseStatus.code,/dry.?run/i.test(l)?"dry run":"real"].join(" ")).join(", ")'), exists: $exists"
echo "$seen"
[ "$seen" = "patch 200 dry run, delete 200 real, exists: configmap/a" ]
