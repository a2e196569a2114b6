#!/usr/bin/env bash
# etcd 3.6.17: with a revocation list of version 1 in --client-crl-file, the member starts, and then closes the connection of every client
# after its TLS handshake, without an alert. `openssl ca -gencrl` writes that version unless a crlnumber is configured. With version 2, only
# the revoked client is treated that way. Debian's 3.5.30 reads both versions, so an upgrade can lock all clients out.
# Output seen: "version 1: valid closed; version 2: valid answered, revoked closed".
set -euo pipefail
work=$(mktemp -d)
cd "$work"
server=
trap '[ -z "$server" ] || kill "$server"; wait; rm -rf "$work"' EXIT
export CGO_ENABLED=0 GOFLAGS=-mod=mod
go mod init finding 2>>log
go get go.etcd.io/etcd/server/v3@v3.6.17 2>>log
go build -o . go.etcd.io/etcd/server/v3

new() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$1" -keyout "$1.key" -out "$1.crt" "${@:2}" 2>>log; }
new ca
for name in member valid revoked; do new $name -CA ca.crt -CAkey ca.key; done
touch index
printf '[ca]\ndefault_ca=own\n[own]\ndatabase=index\ncertificate=ca.crt\nprivate_key=ca.key\ndefault_md=sha256\ndefault_crl_days=1\n' >ca.conf
openssl ca -config ca.conf -revoke revoked.crt 2>>log
openssl ca -config ca.conf -gencrl 2>>log | openssl crl -outform DER -out list.crl

ports=($(node -e 'const s=[0,0].map(()=>require("net").createServer().listen(0,"127.0.0.1"));
  setTimeout(()=>{console.log(s.map(x=>x.address().port).join(" "));s.map(x=>x.close())},100)'))
client=https://127.0.0.1:${ports[0]} peer=http://127.0.0.1:${ports[1]}
./server --data-dir data --listen-client-urls "$client" --advertise-client-urls "$client" \
  --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "default=$peer" \
  --cert-file member.crt --key-file member.key --client-cert-auth --trusted-ca-file ca.crt --client-crl-file list.crl >>log 2>&1 &
server=$!
timeout 60 sh -c 'until grep -q "serving client traffic securely" log; do sleep 0.5; done'

try() {
  node -e 'const [, port, name] = process.argv, read = require("fs").readFileSync, end = text => { console.log(text); process.exit(); };
    const socket = require("tls").connect({ host: "127.0.0.1", port, cert: read(`${name}.crt`), key: read(`${name}.key`), rejectUnauthorized: false });
    socket.write("GET /version HTTP/1.0\r\n\r\n");
    socket.on("data", () => end("answered")).on("close", () => end("closed"));
    socket.on("error", ({ code }) => end(code.includes("ALERT") ? code : "closed"));' "${ports[0]}" "$1"
}

first=$(try valid)
echo 01 >number
echo crlnumber=number >>ca.conf
openssl ca -config ca.conf -gencrl 2>>log | openssl crl -outform DER -out list.crl

seen="version 1: valid $first; version 2: valid $(try valid), revoked $(try revoked)"
echo "$seen"
[ "$seen" = "version 1: valid closed; version 2: valid answered, revoked closed" ]
