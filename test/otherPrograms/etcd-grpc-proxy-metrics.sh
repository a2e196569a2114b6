#!/usr/bin/env bash
# etcd 3.7.4: `etcd grpc-proxy` sends each Status call to the next member, but fetches /metrics always from the same one.
# A monitor that reads both at the proxy mixes the figures of different members, and never sees the metrics of the others.
# Output seen: "members in 12 statuses: 3, in 12 scrapes: 1".
set -euo pipefail
work=$(mktemp -d)
cd "$work"
servers=()
trap 'kill -9 "${servers[@]}" 2>/dev/null; wait 2>/dev/null; rm -rf "$work"' EXIT
export CGO_ENABLED=0 GOFLAGS=-mod=mod
go mod init finding 2>>log
go get go.etcd.io/etcd/server/v3@v3.7.4 go.etcd.io/etcd/etcdctl/v3@v3.7.4 2>>log
go build -o . go.etcd.io/etcd/server/v3 go.etcd.io/etcd/etcdctl/v3
at=($(node -e 'const s=Array.from({length:7},()=>require("net").createServer().listen(0,"127.0.0.1"));
  setTimeout(()=>{console.log(s.map(x=>"127.0.0.1:"+x.address().port).join(" "));s.map(x=>x.close())},100)'))
members=${at[0]},${at[1]},${at[2]} proxy=${at[6]}
for i in 0 1 2; do
  ./server --name "m$i" --data-dir "m$i" --listen-client-urls "http://${at[i]}" --advertise-client-urls "http://${at[i]}" \
    --listen-peer-urls "http://${at[i + 3]}" --initial-advertise-peer-urls "http://${at[i + 3]}" \
    --initial-cluster "m0=http://${at[3]},m1=http://${at[4]},m2=http://${at[5]}" >>log 2>&1 &
  servers+=($!)
done
healthy() { timeout 60 sh -c "until ./etcdctl --endpoints $1 endpoint health; do sleep 0.5; done" >>log 2>&1; }
healthy "$members"
./server grpc-proxy start --endpoints "$members" --listen-addr "$proxy" --advertise-client-url "$proxy" --data-dir proxy >>log 2>&1 &
servers+=($!)
healthy "$proxy"

distinct() { for _ in $(seq 12); do "$@"; done | sort -u | wc -l; }
status() { ./etcdctl --endpoints "$proxy" endpoint status -w fields | grep MemberID; }
scrape() { curl -s "http://$proxy/metrics" | grep '^etcd_server_id'; }

seen="members in 12 statuses: $(distinct status), in 12 scrapes: $(distinct scrape)"
echo "$seen"
[ "$seen" = "members in 12 statuses: 3, in 12 scrapes: 1" ]
