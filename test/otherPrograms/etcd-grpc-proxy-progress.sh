#!/usr/bin/env bash
# etcd 3.7.4: a member answers the progress request of a watch, and `etcd grpc-proxy` ignores it without an error. The
# stream stays open and delivers events, so a client that waits for the answer to learn whether it is current waits forever.
# Output seen: "member: 1 progress, 1 event; proxy: 0 progress, 1 event".
set -euo pipefail
work=$(mktemp -d)
cd "$work"
servers=()
trap 'kill -9 "${servers[@]}" 2>/dev/null; wait 2>/dev/null; rm -rf "$work"' EXIT
export CGO_ENABLED=0 GOFLAGS=-mod=mod
go mod init finding 2>>log
go get go.etcd.io/etcd/server/v3@v3.7.4 go.etcd.io/etcd/etcdctl/v3@v3.7.4 2>>log
go build -o . go.etcd.io/etcd/server/v3 go.etcd.io/etcd/etcdctl/v3
read -r member peer proxy < <(node -e 'const s=Array.from({length:3},()=>require("net").createServer().listen(0,"127.0.0.1"));
  setTimeout(()=>{console.log(s.map(x=>"127.0.0.1:"+x.address().port).join(" "));s.map(x=>x.close())},100)')
./server --data-dir member --listen-client-urls "http://$member" --advertise-client-urls "http://$member" \
  --listen-peer-urls "http://$peer" >>log 2>&1 &
servers+=($!)
healthy() { timeout 60 sh -c "until ./etcdctl --endpoints $1 endpoint health; do sleep 0.5; done" >>log 2>&1; }
healthy "$member"
./server grpc-proxy start --endpoints "$member" --listen-addr "$proxy" --advertise-client-url "$proxy" --data-dir proxy >>log 2>&1 &
servers+=($!)
healthy "$proxy"

observe() {
  { echo 'watch /a'; sleep 2; ./etcdctl --endpoints "$member" put /a 1 >>log; sleep 2; echo progress; sleep 6; } |
    timeout 9 ./etcdctl --endpoints "$1" watch --interactive >out 2>>log || true
  echo "$(grep -c 'progress notify' out) progress, $(grep -c '^PUT' out) event"
}

seen="member: $(observe "$member"); proxy: $(observe "$proxy")"
echo "$seen"
[ "$seen" = "member: 1 progress, 1 event; proxy: 0 progress, 1 event" ]
