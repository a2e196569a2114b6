#!/usr/bin/env bash
# etcd 3.7.4, through its own etcdctl: a read with keys only reports lease 0 for a key that has a lease. The same read with values, or
# sorted by value, reports the lease. etcd 3.6.17 reports it in each case.
# Whoever looks for keys that expire in the cheapest way (names without values) finds none after an upgrade to 3.7.
# Output seen: "3.6.17: with values 1, keys only 1" and "3.7.4: with values 1, keys only 0" (number of keys with a lease).
set -euo pipefail
work=$(mktemp -d)
cd "$work"
server=
trap '[ -z "$server" ] || kill "$server"; wait; rm -rf "$work"' EXIT
export CGO_ENABLED=0 GOFLAGS=-mod=mod
ports=($(node -e 'const s=[0,0].map(()=>require("net").createServer().listen(0,"127.0.0.1"));
  setTimeout(()=>{console.log(s.map(x=>x.address().port).join(" "));s.map(x=>x.close())},100)'))
client=http://127.0.0.1:${ports[0]} peer=http://127.0.0.1:${ports[1]}
keys_with_lease() { ./etcdctl --endpoints="$client" get --prefix /a -w fields "$@" | grep -c '"Lease" : [1-9]' || true; }

seen=
for version in 3.6.17 3.7.4; do
  rm -rf go.mod go.sum data
  go mod init finding 2>>log
  go get "go.etcd.io/etcd/server/v3@v$version" "go.etcd.io/etcd/etcdctl/v3@v$version" 2>>log
  go build -o . go.etcd.io/etcd/server/v3 go.etcd.io/etcd/etcdctl/v3
  ./server --data-dir data --listen-client-urls "$client" --advertise-client-urls "$client" --listen-peer-urls "$peer" \
    --initial-advertise-peer-urls "$peer" --initial-cluster "default=$peer" >>log 2>&1 &
  server=$!
  timeout 60 sh -c "until ./etcdctl --endpoints=$client endpoint health; do sleep 0.5; done" >>log 2>&1
  lease=$(./etcdctl --endpoints="$client" lease grant 600 | cut -d' ' -f2)
  ./etcdctl --endpoints="$client" put --lease="$lease" /a value >/dev/null
  seen+="$version: with values $(keys_with_lease), keys only $(keys_with_lease --keys-only)"$'\n'
  kill "$server"
  wait "$server" || true
  server=
done
printf %s "$seen"
[ "$seen" = $'3.6.17: with values 1, keys only 1\n3.7.4: with values 1, keys only 0\n' ]
