#!/usr/bin/env bash
# etcdctl 3.4.16 (and 3.5.30) prints the ID of a lease as a JSON number of 19 digits, and a member gives consecutive leases IDs that differ by about 2.
# jq 1.6 keeps 17 digits, so after `etcdctl get -w json | jq '.kvs[]'`, keys of different leases have the same lease, which does not exist.
# Output seen: 20 leases in the output of etcdctl, and 1 after jq (2 if the IDs cross a rounding boundary).
set -euo pipefail
work=$(mktemp -d)
cd "$work"
server=
trap '[ -z "$server" ] || kill "$server"; wait; rm -rf "$work"' EXIT
micromamba create --yes --quiet --prefix "$work/env" --override-channels --channel conda-forge etcd=3.4.16 jq=1.6 >>log 2>&1
PATH=$work/env/bin:$PATH
ports=($(node -e 'const s=[0,0].map(()=>require("net").createServer().listen(0,"127.0.0.1"));
  setTimeout(()=>{console.log(s.map(x=>x.address().port).join(" "));s.map(x=>x.close())},100)'))
export ETCDCTL_ENDPOINTS=http://127.0.0.1:${ports[0]} peer=http://127.0.0.1:${ports[1]}
etcd --data-dir data --listen-client-urls "$ETCDCTL_ENDPOINTS" --advertise-client-urls "$ETCDCTL_ENDPOINTS" \
  --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "default=$peer" >>log 2>&1 &
server=$!
timeout 60 sh -c 'until etcdctl endpoint health; do sleep 0.5; done' >>log 2>&1

for index in $(seq 20); do
  etcdctl put "/svc/$index" up --lease "$(etcdctl lease grant 600 | cut -d ' ' -f 2)" >>log
done
etcdctl get /svc/ --prefix -w json >dump.json
count() { grep -o '"lease":[0-9]*' | sort -u | wc -l; }
printed=$(count <dump.json)
rounded=$(jq -c '.kvs[]' dump.json | count)
echo "leases in the output of etcdctl: $printed, after jq: $rounded"
[ "$printed" -eq 20 ] && [ "$rounded" -le 2 ]
