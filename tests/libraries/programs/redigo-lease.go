// SPDX-License-Identifier: GPL-3.0-or-later
// The worker publishes a ranking while it holds a lease, which a script renews.
package main

import (
	"fmt"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/gomodule/redigo/redis"
)

var pool = redis.Pool{MaxIdle: 3, Dial: func() (redis.Conn, error) { return redis.Dial("tcp", "db:6379") }}
var renew = redis.NewScript(1,
	`if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("EXPIRE", KEYS[1], 15) else return 0 end`)

type ranker struct {
	token    string
	isLeader bool
}

func (r *ranker) step() error {
	connection := pool.Get()
	defer connection.Close()
	if !r.isLeader {
		granted, err := connection.Do("SET", "ranker:lease", r.token, "NX", "EX", 15)
		r.isLeader = granted == "OK"
		return err
	}
	isRenewed, err := redis.Bool(renew.Do(connection, "ranker:lease", r.token))
	if err != nil {
		return err
	}
	if !isRenewed {
		r.isLeader = os.Getenv("BROKEN") == "1"
		return nil
	}
	if _, err = connection.Do("ZUNIONSTORE", "ranking", 1, "scores"); err == nil {
		log.Print("work done")
	}
	return err
}

func main() {
	if os.Args[1] == "worker" {
		r := ranker{token: fmt.Sprint(time.Now().UnixNano())}
		for range time.Tick(4 * time.Second) {
			if err := r.step(); err != nil {
				log.Print(err)
			}
		}
	}
	http.HandleFunc("/", func(reply http.ResponseWriter, request *http.Request) {
		connection := pool.Get()
		defer connection.Close()
		if _, err := connection.Do("ZINCRBY", "scores", 1, request.URL.Path); err != nil {
			http.Error(reply, err.Error(), 503)
			return
		}
		fmt.Fprintln(reply, "counted")
	})
	log.Fatal(http.ListenAndServe(":8000", nil))
}
