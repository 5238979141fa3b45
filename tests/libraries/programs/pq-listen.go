// SPDX-License-Identifier: GPL-3.0-or-later
// Each request sends NOTIFY through a pool. The worker listens, and pings when it is idle.
package main

import (
	"database/sql"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/lib/pq"
)

const address = "postgres://postgres@db/postgres?sslmode=disable"

func main() {
	if os.Args[1] == "app" {
		pool, _ := sql.Open("postgres", address)
		http.HandleFunc("/", func(reply http.ResponseWriter, request *http.Request) {
			if _, err := pool.ExecContext(request.Context(), "NOTIFY orders"); err != nil {
				http.Error(reply, err.Error(), 503)
			}
		})
		log.Fatal(http.ListenAndServe(":8000", nil))
	}
	connect := func() *pq.Listener { return pq.NewListener(address, time.Second, 10*time.Second, nil) }
	listener := connect()
	if err := listener.Listen("orders"); err != nil {
		log.Fatal(err)
	}
	for {
		select {
		case notification := <-listener.Notify:
			if notification != nil { // nil announces a new connection
				log.Print("work done")
			} else if os.Getenv("BROKEN") == "1" {
				listener.Close()
				listener = connect()
			}
		case <-time.After(5 * time.Second):
			go listener.Ping()
		}
	}
}
