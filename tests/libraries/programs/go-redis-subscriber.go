// SPDX-License-Identifier: GPL-3.0-or-later
// Each request publishes an event. go-redis pings on the subscriber's connection when it is idle.
package main

import (
	"log"
	"net"
	"net/http"
	"os"
	"time"

	"gopkg.in/redis.v5"
)

func main() {
	client := redis.NewClient(&redis.Options{Addr: "db:6379"})
	if os.Args[1] == "app" {
		http.HandleFunc("/", func(reply http.ResponseWriter, _ *http.Request) {
			if err := client.Publish("events", "viewed").Err(); err != nil {
				http.Error(reply, err.Error(), 503)
			}
		})
		log.Fatal(http.ListenAndServe(":8000", nil))
	}
	subscription, err := client.Subscribe("events")
	if err != nil {
		log.Fatal(err)
	}
	if os.Getenv("BROKEN") == "1" {
		log.Print(receiveUntilError(subscription))
		subscription.Close()
		for range time.Tick(5 * time.Second) {
			client.Ping()
		}
	}
	for {
		if _, err := subscription.ReceiveMessage(); err != nil {
			log.Print(err)
			time.Sleep(time.Second)
		} else {
			log.Print("work done")
		}
	}
}

func receiveUntilError(subscription *redis.PubSub) error {
	for {
		reply, err := subscription.ReceiveTimeout(5 * time.Second)
		if cause, ok := err.(net.Error); ok && cause.Timeout() {
			err = subscription.Ping()
		}
		if err != nil {
			return err
		}
		if _, ok := reply.(*redis.Message); ok {
			log.Print("work done")
		}
	}
}
