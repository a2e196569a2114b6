#!/usr/bin/env bash
# k8s.io/apiserver 0.37.3 on etcd 3.7.4: two objects that one etcd transaction writes have the same resourceVersion. A watch that ends between
# their events, and resumes where it ended as every controller does, never delivers the second one.
# Output seen: "first watch: a, resumed watch: c".
set -euo pipefail
work=$(mktemp -d)
cd "$work"
server=
trap '[ -z "$server" ] || kill "$server"; wait; chmod -R u+w "$work"; rm -rf "$work"' EXIT
export CGO_ENABLED=0 GOFLAGS=-mod=mod
cat >main.go <<'GO'
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func put(name string) clientv3.Op {
	object := `{"apiVersion":"example.com/v1","kind":"Thing","metadata":{"name":"%s"}}`
	return clientv3.OpPut("/registry/things/"+name, fmt.Sprintf(object, name))
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{os.Args[1]}})
	check(err)
	config := storagebackend.NewDefaultConfig("/registry", unstructured.UnstructuredJSONScheme)
	config.Transport.ServerList = []string{os.Args[1]}
	things, _, err := factory.Create(*config.ForResource(schema.GroupResource{Group: "example.com", Resource: "things"}),
		func() runtime.Object { return &unstructured.Unstructured{} },
		func() runtime.Object { return &unstructured.UnstructuredList{} }, "/things")
	check(err)
	first := func(resourceVersion string) *unstructured.Unstructured {
		events, err := things.Watch(ctx, "/things", storage.ListOptions{
			ResourceVersion: resourceVersion, Recursive: true, Predicate: storage.Everything})
		check(err)
		defer events.Stop()
		event := <-events.ResultChan()
		if event.Type != watch.Added {
			panic(fmt.Sprint(event))
		}
		return event.Object.(*unstructured.Unstructured)
	}
	before, err := client.Get(ctx, "/")
	check(err)
	_, err = client.Txn(ctx).Then(put("a"), put("b")).Commit()
	check(err)
	one := first(fmt.Sprint(before.Header.Revision))
	_, err = client.Txn(ctx).Then(put("c")).Commit()
	check(err)
	fmt.Printf("first watch: %s, resumed watch: %s\n", one.GetName(), first(one.GetResourceVersion()).GetName())
}
GO
go mod init finding 2>>log
go get k8s.io/apiserver@v0.37.3 go.etcd.io/etcd/server/v3@v3.7.4 2>>log
go build -o etcd go.etcd.io/etcd/server/v3
go build -o watch . 2>>log
ports=($(node -e 'const s=[0,0].map(()=>require("net").createServer().listen(0,"127.0.0.1"));
  setTimeout(()=>{console.log(s.map(x=>x.address().port).join(" "));s.map(x=>x.close())},100)'))
endpoint=http://127.0.0.1:${ports[0]} peer=http://127.0.0.1:${ports[1]}
./etcd --data-dir data --listen-client-urls "$endpoint" --advertise-client-urls "$endpoint" \
  --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "default=$peer" >>log 2>&1 &
server=$!
seen=$(./watch "$endpoint" 2>>log)
echo "$seen"
[ "$seen" = "first watch: a, resumed watch: c" ]
