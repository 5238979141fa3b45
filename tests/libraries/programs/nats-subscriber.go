// SPDX-License-Identifier: GPL-3.0-or-later
// Each request publishes an event, which a queue group receives.
package main

import (
	"log"
	"net/http"
	"os"
	"time"

	"github.com/nats-io/nats.go"
)

func main() {
	var options []nats.Option
	if os.Args[1] == "worker" && os.Getenv("BROKEN") == "1" {
		options = append(options, nats.MaxReconnects(2))
	}
	connection, err := nats.Connect("nats://db", options...)
	if err != nil {
		log.Fatal(err)
	}
	if os.Args[1] == "app" {
		http.HandleFunc("/", func(reply http.ResponseWriter, _ *http.Request) {
			err := connection.Publish("orders", []byte("placed"))
			if err == nil {
				err = connection.FlushTimeout(time.Second)
			}
			if err != nil {
				http.Error(reply, err.Error(), 503)
			}
		})
		log.Fatal(http.ListenAndServe(":8000", nil))
	}
	if _, err := connection.QueueSubscribe("orders", "billing", func(*nats.Msg) { log.Print("work done") }); err != nil {
		log.Fatal(err)
	}
	for {
		time.Sleep(time.Hour)
	}
}
