#!/usr/bin/env bash
# etcd 3.7.4: writing a key again with its current value (`put --ignore-value`, and `touch()` of the npm package etcd3 1.1.2) detaches its
# lease. A key that was "touched" to keep it fresh never expires. Only `--ignore-lease` keeps the lease, and etcd3 has no touch with both.
# Output seen: "keys of the lease: before 2, after 0".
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

lease=$(./etcdctl lease grant 600 | cut -d" " -f2)
keys() { ./etcdctl lease timetolive "$lease" --keys | tr "[, " "\n" | grep -c "^/service" || true; }
./etcdctl put --lease="$lease" /service/a address >>log
./etcdctl put --lease="$lease" /service/b address >>log
before=$(keys)
./etcdctl put --ignore-value /service/a >>log
node -e 'const client = new (require("etcd3").Etcd3)({ hosts: process.env.ETCDCTL_ENDPOINTS });
  client.put("/service/b").touch().then(() => client.close());'
seen="keys of the lease: before $before, after $(keys)"
echo "$seen"
[ "$seen" = "keys of the lease: before 2, after 0" ]
