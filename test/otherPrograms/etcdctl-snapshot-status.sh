#!/usr/bin/env bash
# etcdctl 3.6.17: `snapshot status FILE`, which checked a snapshot up to 3.5, is gone. The command prints its help and ends with 0, even if
# the file does not exist. A backup script that checks with it calls every backup good. `etcdutl snapshot status` ends with 1.
# Output seen: "etcdctl 0, etcdutl 1" (exit codes).
set -euo pipefail
work=$(mktemp -d)
cd "$work"
trap 'rm -rf "$work"' EXIT
export CGO_ENABLED=0 GOFLAGS=-mod=mod
go mod init finding 2>>log
go get go.etcd.io/etcd/etcdctl/v3@v3.6.17 go.etcd.io/etcd/etcdutl/v3@v3.6.17 2>>log
go build -o . go.etcd.io/etcd/etcdctl/v3 go.etcd.io/etcd/etcdutl/v3

code() { "$@" snapshot status no-such-file >>log 2>&1 && echo 0 || echo $?; }
seen="etcdctl $(code ./etcdctl), etcdutl $(code ./etcdutl)"
echo "$seen"
[ "$seen" = "etcdctl 0, etcdutl 1" ]
