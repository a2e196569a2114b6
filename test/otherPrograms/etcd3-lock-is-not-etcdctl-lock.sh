#!/usr/bin/env bash
# The npm package etcd3 1.1.2 and etcdctl 3.7.4 both have locks by name, but not the same ones: etcd3 creates the key NAME, etcdctl (like the
# Go client) a key below NAME/. Both hold the "same" lock at once.
# Output seen: "held by etcd3 and by etcdctl", with the keys "job" and "job/<lease>".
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

cat >hold.js <<'END'
const client = new (require("etcd3").Etcd3)({ hosts: process.env.ETCDCTL_ENDPOINTS });
const { execFileSync } = require("node:child_process");
client.lock("job").ttl(30).acquire().then(lock => {
  // Waits for the lock for 10 seconds at most, then lists the keys while both are held.
  const command = ["lock", "job", "--", "./etcdctl", "get", "job", "--prefix", "--keys-only"];
  const keys = execFileSync("./etcdctl", command, { encoding: "utf8", timeout: 10_000 }).split("\n").filter(Boolean);
  console.log(keys.map(key => key.replace(/\/[0-9a-f]+$/, "/<lease>")).join(" "));
  return lock.release();
}).finally(() => process.exit());
END
seen=$(node hold.js)
echo "held by etcd3 and by etcdctl: $seen"
[ "$seen" = "job job/<lease>" ]
