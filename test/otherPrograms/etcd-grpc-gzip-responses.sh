#!/usr/bin/env bash
# etcd 3.7.4 with the npm package etcd3 1.1.2: etcd has no flag for compression, but it answers a request that is compressed with gzip in
# gzip too. A client option that is meant for requests thus makes the server compress every range that it sends.
# Output seen, for a value of 100,000 equal bytes: "none 100 kB" and "gzip 0 kB".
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

./etcdctl put /value "$(head -c 100000 /dev/zero | tr '\0' a)" >>log
seen=$(node -e 'const net = require("net");
  let bytes = 0;
  const counter = net.createServer(client => {
    client.pipe(net.connect(process.argv[1], "127.0.0.1")).on("data", part => (bytes += part.length)).pipe(client);
  }).listen(0, "127.0.0.1", async () => {
    for (const [name, algorithm] of [["none", 0], ["gzip", 2]]) {
      bytes = 0;
      const grpcOptions = { "grpc.default_compression_algorithm": algorithm };
      const client = new (require("etcd3").Etcd3)({ hosts: `127.0.0.1:${counter.address().port}`, grpcOptions });
      require("assert").equal((await client.get("/value")).length, 100000);
      console.log(name, Math.floor(bytes / 1000), "kB");
    }
    process.exit();
  });' "${ports[0]}")
echo "$seen"
[ "$seen" = $'none 100 kB\ngzip 0 kB' ]
