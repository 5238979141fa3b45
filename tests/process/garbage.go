// SPDX-License-Identifier: GPL-3.0-or-later
//
// Keeps Go's collector busy. While a stall holds up one sweeper, another spins in a loop that takes locks.
package main

import (
	"sync"
	"time"
)

func churn(group *sync.WaitGroup) {
	defer group.Done()
	var live [64][]byte
	for round := 0; round < 2500; round++ {
		live[round%len(live)] = make([]byte, 128+round*41%8192)
		if round%16 == 0 {
			time.Sleep(time.Millisecond)
		}
	}
}

func main() {
	var group sync.WaitGroup
	for worker := 0; worker < 4; worker++ {
		group.Add(1)
		go churn(&group)
	}
	group.Wait()
}
