#!/usr/bin/env bash
# etcd 3.6.17 and 3.7.4: a member whose database reaches its quota raises the alarm NOSPACE and refuses writes, but its log says nothing
# about an alarm or a quota. etcd 3.5.30 logs "alarm raised". Whoever alerts on that line, or reads the log to find out why writes fail,
# sees a healthy member after an upgrade.
# Output seen: "3.6.17: alarm 1, logged no" and "3.7.4: alarm 1, logged no".
set -euo pipefail
work=$(mktemp -d)
cd "$work"
server=
trap '[ -z "$server" ] || kill "$server"; wait; rm -rf "$work"' EXIT
export CGO_ENABLED=0 GOFLAGS=-mod=mod
ports=($(node -e 'const s=[0,0].map(()=>require("net").createServer().listen(0,"127.0.0.1"));
  setTimeout(()=>{console.log(s.map(x=>x.address().port).join(" "));s.map(x=>x.close())},100)'))
client=http://127.0.0.1:${ports[0]} peer=http://127.0.0.1:${ports[1]}

seen=
for version in 3.6.17 3.7.4; do
  rm -rf go.mod go.sum data
  go mod init finding 2>>log
  go get "go.etcd.io/etcd/server/v3@v$version" "go.etcd.io/etcd/etcdctl/v3@v$version" 2>>log
  go build -o . go.etcd.io/etcd/server/v3 go.etcd.io/etcd/etcdctl/v3
  ./server --data-dir data --listen-client-urls "$client" --advertise-client-urls "$client" --listen-peer-urls "$peer" \
    --initial-advertise-peer-urls "$peer" --initial-cluster "default=$peer" --quota-backend-bytes 2000000 >server.log 2>&1 &
  server=$!
  timeout 60 sh -c "until ./etcdctl --endpoints=$client endpoint health; do sleep 0.5; done" >>log 2>&1
  start=$(wc -l <server.log)
  # The size of the database changes with each commit, every 100 ms.
  for _ in $(seq 100); do
    head -c 200000 /dev/zero | ./etcdctl --endpoints="$client" put /a >>log 2>&1 || break
    sleep 0.2
  done
  alarms=$(./etcdctl --endpoints="$client" alarm list | grep -c NOSPACE)
  logged=$(tail -n "+$start" server.log | grep -ciE 'alarm|quota|space' || true)
  seen+="$version: alarm $alarms, logged $([ "$logged" = 0 ] && echo no || echo yes)"$'\n'
  kill "$server"
  wait "$server" || true
  server=
done
printf %s "$seen"
[ "$seen" = $'3.6.17: alarm 1, logged no\n3.7.4: alarm 1, logged no\n' ]
