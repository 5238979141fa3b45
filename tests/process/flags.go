// An HTTP server whose goroutines communicate through flags, for tests/cli/kernel/measured_order_go.sh.
// `flags MODE ROUNDS` has a computation of that many rounds:
//
//	reload    another goroutine computes once, and requests fail meanwhile
//	deadline  each request computes until its context expires, and then fails
package main

import (
	"context"
	"net"
	"os"
	"strconv"
	"sync/atomic"
	"time"
)

var isBusy atomic.Bool
var result uint64

func compute(ctx context.Context, rounds int) bool {
	state := uint64(1)
	for round := 0; round < rounds; round++ {
		state = state*6364136223846793005 + 1
		if round%8192 == 0 && ctx.Err() != nil {
			return false
		}
	}
	result = state
	return true
}

func serve(connection net.Conn, rounds int) {
	defer connection.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Millisecond)
	defer cancel()
	connection.Read(make([]byte, 4096))
	status := "200 OK"
	if isBusy.Load() || (os.Args[1] == "deadline" && !compute(ctx, rounds)) {
		status = "503 No"
	}
	connection.Write([]byte("HTTP/1.1 " + status + "\r\nConnection: close\r\nContent-Length: 0\r\n\r\n"))
}

func main() {
	rounds, _ := strconv.Atoi(os.Args[2])
	listener, err := net.Listen("tcp", ":8080")
	if err != nil {
		panic(err)
	}
	if os.Args[1] == "reload" {
		time.AfterFunc(300*time.Millisecond, func() {
			isBusy.Store(true)
			compute(context.Background(), rounds)
			isBusy.Store(false)
		})
	}
	for {
		if connection, err := listener.Accept(); err == nil {
			go serve(connection, rounds)
		}
	}
}
