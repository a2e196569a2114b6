#!/usr/bin/env bash
# etcd 3.7.4: in a transaction, `value(key) != "frozen"` is false if the key does not exist, and so is every other comparison of its value.
# Comparisons of its revision or version take the missing key as 0, and are true.
# "Write unless the value is frozen" therefore never creates the key.
# Output seen: "value: FAILURE, version: SUCCESS".
set -euo pipefail
work=$(mktemp -d)
cd "$work"
server=
trap '[ -z "$server" ] || kill "$server"; wait; rm -rf "$work"' EXIT
export CGO_ENABLED=0 GOFLAGS=-mod=mod
go mod init finding 2>>log
go get go.etcd.io/etcd/server/v3@v3.7.4 go.etcd.io/etcd/etcdctl/v3@v3.7.4 2>>log
go build -o . go.etcd.io/etcd/server/v3 go.etcd.io/etcd/etcdctl/v3
ports=($(node -e 'const s=[0,0].map(()=>require("net").createServer().listen(0,"127.0.0.1"));
  setTimeout(()=>{console.log(s.map(x=>x.address().port).join(" "));s.map(x=>x.close())},100)'))
export ETCDCTL_ENDPOINTS=http://127.0.0.1:${ports[0]} peer=http://127.0.0.1:${ports[1]}
./server --data-dir data --listen-client-urls "$ETCDCTL_ENDPOINTS" --advertise-client-urls "$ETCDCTL_ENDPOINTS" \
  --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "default=$peer" >>log 2>&1 &
server=$!
timeout 60 sh -c 'until ./etcdctl endpoint health; do sleep 0.5; done' >>log 2>&1

compare() { printf '%s\n\nput other value\n\n\n' "$1" | ./etcdctl txn | head -n 1; }

seen="value: $(compare 'value("missing") != "frozen"'), version: $(compare 'version("missing") = "0"')"
echo "$seen"
[ "$seen" = "value: FAILURE, version: SUCCESS" ]
