#!/usr/bin/env bash
# etcd 3.5.37, 3.6.17 and 3.7.4, with a snapshot of the next minor release. `etcdutl snapshot restore` accepts it in both older releases.
# etcd 3.5 then serves the data of 3.6. etcd 3.6 refuses to start on that of 3.7, with the message "discovery failed", although no
# discovery is configured. So a rollback by restore that has worked once fails a release later, and only after the restore has succeeded.
# Output seen: "3.6.17 on 3.5.37: value" and "3.7.4 on 3.6.17: discovery failed, version 3.7.0 is not supported".
set -euo pipefail
work=$(mktemp -d)
cd "$work"
server=
trap '[ -z "$server" ] || kill "$server"; wait; rm -rf "$work"' EXIT
export CGO_ENABLED=0 GOFLAGS=-mod=mod
ports=($(node -e 'const s=[0,0].map(()=>require("net").createServer().listen(0,"127.0.0.1"));
  setTimeout(()=>{console.log(s.map(x=>x.address().port).join(" "));s.map(x=>x.close())},100)'))
client=http://127.0.0.1:${ports[0]} peer=http://127.0.0.1:${ports[1]}

for version in 3.5.37 3.6.17 3.7.4; do
  mkdir "$version"
  go -C "$version" mod init finding 2>>log
  go -C "$version" get go.etcd.io/etcd/{server,etcdutl,etcdctl}/v3@v$version 2>>log
  go -C "$version" build -o . go.etcd.io/etcd/{server,etcdutl,etcdctl}/v3
done
ctl() { 3.6.17/etcdctl --endpoints="$client" --command-timeout=20s "$@" 2>>log; }
start() {
  "$1/server" --data-dir "$2" --listen-client-urls "$client" --advertise-client-urls "$client" --listen-peer-urls "$peer" >server.log 2>&1 &
  server=$!
}
stop() {
  kill "$server" 2>>log || true
  wait "$server" || true
  server=
}

seen=
for pair in 3.6.17:3.5.37 3.7.4:3.6.17; do
  newer=${pair%:*} older=${pair#*:}
  start "$newer" "source-$newer"
  ctl put key value >>log
  # A new member records its storage version a moment after its start.
  sleep 5
  ctl snapshot save "$newer.db" >>log
  stop
  "$older/etcdutl" snapshot restore "$newer.db" --data-dir "restored-$newer" >>log 2>&1
  start "$older" "restored-$newer"
  answer=$(ctl get key --print-value-only || sed -nE 's/.*"fatal".*"msg":"(.*)","error":"(.*)","stacktrace.*/\1, \2/p' server.log | tr -d '\\"')
  stop
  seen+="$newer on $older: $answer"$'\n'
done
printf %s "$seen"
[ "$seen" = $'3.6.17 on 3.5.37: value\n3.7.4 on 3.6.17: discovery failed, version 3.7.0 is not supported\n' ]
