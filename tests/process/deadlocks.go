// SPDX-License-Identifier: GPL-3.0-or-later
//
// A server whose goroutines wait for locks.
//
//	deadlocks cycle|idle|timer|gate|reloads|stops|ticker|reads|busy|readers|queue
package main

import (
	"net"
	"net/http"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"
)

var first, second sync.Mutex

//go:noinline
func takeBoth(one, other *sync.Mutex) {
	one.Lock()
	time.Sleep(time.Millisecond)
	other.Lock()
}

// withTicker has no connections. The timer of its main goroutine might release any lock.
func withTicker(how string) {
	var table sync.RWMutex
	if how == "readers" {
		go func() {
			table.RLock()
			go table.Lock()
			time.Sleep(time.Millisecond)
			table.RLock()
		}()
	} else if how == "busy" {
		for i := 0; i < 2; i++ {
			go func() {
				for {
					first.Lock()
					time.Sleep(70 * time.Millisecond)
					first.Unlock()
				}
			}()
		}
	} else {
		go takeBoth(&first, &second)
		go takeBoth(&second, &first)
	}
	if how == "reads" {
		pipe := make([]int, 2)
		syscall.Pipe(pipe)
		go syscall.Read(pipe[0], make([]byte, 1))
	}
	for range time.Tick(100 * time.Millisecond) {
	}
}

// serveQueue has two consumers that take turns, and whose clients have left. A producer may still come.
func serveQueue() {
	items := make(chan int)
	http.HandleFunc("/push", func(http.ResponseWriter, *http.Request) { items <- 1 })
	http.HandleFunc("/pop", func(http.ResponseWriter, *http.Request) {
		first.Lock()
		defer first.Unlock()
		<-items
	})
	listener, _ := net.Listen("tcp", "127.0.0.1:8080")
	for i := 0; i < 2; i++ {
		peer, _ := net.Dial("tcp", "127.0.0.1:8080")
		peer.Write([]byte("GET /pop HTTP/1.0\r\n\r\n"))
		peer.Close()
	}
	http.Serve(listener, nil)
}

func main() {
	switch os.Args[1] {
	case "queue":
		serveQueue()
	case "ticker", "reads", "busy", "readers":
		withTicker(os.Args[1])
	}
	signals := make(chan os.Signal, 1)
	if os.Args[1] == "stops" || os.Args[1] == "gate" {
		signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM)
	} else if os.Args[1] == "reloads" {
		signal.Notify(signals, syscall.SIGHUP)
	}
	if os.Args[1] == "gate" || os.Args[1] == "reloads" {
		second.Lock()
		go func() {
			<-signals
			second.Unlock()
		}()
	}
	if os.Args[1] == "gate" {
		takeBoth(&first, &second)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:8080")
	if err != nil {
		panic(err)
	}
	if os.Args[1] == "timer" {
		second.Lock()
		time.AfterFunc(time.Hour, second.Unlock)
	}
	go func() {
		for i := 0; i < 2; i++ {
			peer, _ := net.Dial("tcp", "127.0.0.1:8080")
			peer.Close()
		}
	}()
	for i := 0; ; i++ {
		peer, _ := listener.Accept()
		go func(isFirst bool) {
			defer peer.Close()
			if os.Args[1] == "idle" {
				return
			} else if isFirst {
				takeBoth(&first, &second)
			} else {
				takeBoth(&second, &first)
			}
		}(i == 0)
	}
}
