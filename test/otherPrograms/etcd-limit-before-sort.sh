#!/usr/bin/env bash
# etcd 3.7.4: `get --prefix --sort-by=CREATE --limit=1` does not return the oldest key. Without `--order`, the server reads only the first
# limit + 1 keys by name, and sorts those. With `--order=ASCEND`, which is the documented default for a sort, it sorts the whole range.
# Output seen: "oldest: without an order job/b, with ASCEND job/d".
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

for name in d c b a; do ./etcdctl put "job/$name" waiting >>log; done
oldest() { ./etcdctl get job/ --prefix --keys-only --sort-by=CREATE --limit=1 "$@" | head -1; }
seen="oldest: without an order $(oldest), with ASCEND $(oldest --order=ASCEND)"
echo "$seen"
[ "$seen" = "oldest: without an order job/b, with ASCEND job/d" ]
