// SPDX-License-Identifier: GPL-3.0-or-later
//
// The program that tests/cli/kernel/gdb_servers.sh debugs. Each worker has its own thread.
package main

import (
	"fmt"
	"os"
	"runtime"
	"sync/atomic"
	"time"
)

var total int64
var nowhere *int64

func add(amount int64) int64 {
	sum := atomic.AddInt64(&total, amount)
	if sum > 200 && len(os.Args) > 1 {
		*nowhere = sum
	}
	return sum
}

func work(number int64) {
	runtime.LockOSThread()
	for {
		sum := add(number)
		time.Sleep(10 * time.Millisecond)
		fmt.Println(number, sum)
	}
}

func main() {
	for number := int64(1); number <= 3; number++ {
		go work(number)
	}
	for {
		time.Sleep(100 * time.Millisecond)
		runtime.GC()
	}
}
