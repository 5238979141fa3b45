// SPDX-License-Identifier: GPL-3.0-or-later
//
// Allocates until a sleep has ended. It fails if that took more collections than a real CPU could make.
package main

import (
	"runtime"
	"time"
)

var latest []byte

func main() {
	go func() {
		for {
			latest = make([]byte, 4096)
		}
	}()
	time.Sleep(200 * time.Millisecond)
	var statistics runtime.MemStats
	runtime.ReadMemStats(&statistics)
	if statistics.NumGC > 400 {
		panic(statistics.NumGC)
	}
}
