#!/usr/bin/env bash
# The npm package etcd3 1.1.2 with etcd 3.7.4: `client.close()` does not end the leases of the client. They connect again and are renewed
# for as long as the process runs, and keep it from ending. A service that closed its client stays registered.
# Output seen, 10 seconds after close() and with a lease of 2 seconds: "address of a closed client".
set -euo pipefail
work=$(mktemp -d)
cd "$work"
server=
trap '[ -z "$server" ] || kill "$server"; wait; rm -rf "$work"' EXIT
export CGO_ENABLED=0 GOFLAGS=-mod=mod
go mod init finding 2>>log
go get go.etcd.io/etcd/server/v3@v3.7.4 go.etcd.io/etcd/etcdctl/v3@v3.7.4 2>>log
go build -o . go.etcd.io/etcd/server/v3 go.etcd.io/etcd/etcdctl/v3
npm install --silent --no-save --ignore-scripts etcd3@1.1.2
ports=($(node -e 'const s=[0,0].map(()=>require("net").createServer().listen(0,"127.0.0.1"));
  setTimeout(()=>{console.log(s.map(x=>x.address().port).join(" "));s.map(x=>x.close())},100)'))
export ETCDCTL_ENDPOINTS=http://127.0.0.1:${ports[0]} peer=http://127.0.0.1:${ports[1]}
./server --data-dir data --listen-client-urls "$ETCDCTL_ENDPOINTS" --advertise-client-urls "$ETCDCTL_ENDPOINTS" \
  --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "default=$peer" >>log 2>&1 &
server=$!
timeout 60 sh -c 'until ./etcdctl endpoint health; do sleep 0.5; done' >>log 2>&1

node -e 'const client = new (require("etcd3").Etcd3)({ hosts: process.env.ETCDCTL_ENDPOINTS });
  client.lease(2).put("/service").value("address of a closed client").then(() => client.close());' &
service=$!
sleep 10
seen=$(./etcdctl get /service --print-value-only)
kill "$service"
echo "$seen"
[ "$seen" = "address of a closed client" ]
