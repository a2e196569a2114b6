// kine's own server and SQLite driver, without its command line and its other drivers, which multiply the build time.
// Arguments: the database file and the Unix socket.
package main

import (
	"context"
	"log"
	"net"
	"os"
	"sync"
	"time"

	"github.com/k3s-io/kine/pkg/drivers"
	"github.com/k3s-io/kine/pkg/drivers/sqlite"
	"github.com/k3s-io/kine/pkg/server"
	"google.golang.org/grpc"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	_, backend, err := sqlite.New(context.Background(), &sync.WaitGroup{}, &drivers.Config{
		DataSourceName:   os.Args[1] + "?_journal=WAL&_busy_timeout=30000&_txlock=immediate&_sync=OFF",
		CompactInterval:  time.Hour,
		CompactTimeout:   time.Minute,
		CompactBatchSize: 1000,
		PollBatchSize:    500,
		PollInterval:     time.Second,
	})
	check(err)
	check(backend.Start(context.Background()))
	listener, err := net.Listen("unix", os.Args[2])
	check(err)
	service := grpc.NewServer()
	server.New(backend, "unix", 5*time.Second, "3.5.13").Register(service)
	log.Print("listening")
	check(service.Serve(listener))
}
