// SPDX-License-Identifier: GPL-3.0-or-later

// Each request replaces one of many live sessions, so the garbage collector has steady work.
package main

import (
	"fmt"
	"log"
	"net"
	"net/http"
	"strconv"
	"sync/atomic"
)

var sessions [500]atomic.Value
var requests uint64

func serve(writer http.ResponseWriter, _ *http.Request) {
	number := atomic.AddUint64(&requests, 1)
	session := map[string]*uint64{}
	for i := uint64(0); i < 300; i++ {
		value := number + i
		session[strconv.FormatUint(value, 10)] = &value
	}
	sessions[number%uint64(len(sessions))].Store(session)
	fmt.Fprint(writer, len(session))
}

func main() {
	listener, err := net.Listen("tcp", ":8080")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("listening")
	log.Fatal(http.Serve(listener, http.HandlerFunc(serve)))
}
