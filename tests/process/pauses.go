// SPDX-License-Identifier: GPL-3.0-or-later
//
// Loses updates only if a goroutine stops between two critical sections. The variable FIXED repairs that.
package main

import (
	"log"
	"os"
	"sync"
	"time"
)

const workers, rounds = 3, 30

var (
	lock    sync.Mutex
	balance int
)

func deposit(isFixed bool) {
	lock.Lock()
	before := balance
	if !isFixed {
		lock.Unlock()
		lock.Lock()
	}
	balance = before + 1
	lock.Unlock()
}

func main() {
	var group sync.WaitGroup
	_, isFixed := os.LookupEnv("FIXED")
	group.Add(workers)
	for i := 0; i < workers; i++ {
		go func() {
			defer group.Done()
			for round := 0; round < rounds; round++ {
				time.Sleep(time.Millisecond)
				deposit(isFixed)
			}
		}()
	}
	group.Wait()
	if balance != workers*rounds {
		log.Fatal("wrong balance")
	}
}
