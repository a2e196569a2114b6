#!/usr/bin/env bash
# With etcd and etcdctl 3.7.4, locks of different names are not always independent. A client waits for every older key below NAME/, so the
# holder of "jobs/a" blocks "jobs". The reverse is not true: while "jobs" is held, "jobs/a" is granted at once.
# Output seen: "jobs while jobs/a is held: waits; jobs/a while jobs is held: granted".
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

second_lock() {
  ./etcdctl lock "$1" -- sh -c 'timeout 8 ./etcdctl lock "$0" -- echo granted 2>>log || [ $? != 124 ] || echo waits' "$2"
}
inner=$(second_lock jobs jobs/a)
seen="jobs while jobs/a is held: $(second_lock jobs/a jobs); jobs/a while jobs is held: $inner"
echo "$seen"
[ "$seen" = "jobs while jobs/a is held: waits; jobs/a while jobs is held: granted" ]
