// SPDX-License-Identifier: GPL-3.0-or-later
//
// A read-write lock protects the table. The race: a reader takes the read lock twice. A writer that
// arrives in between waits for the first, and blocks the second. The server then hangs.
package main

import "sync"

var (
	lock   sync.RWMutex
	stored table
)

func contains(key uint64) bool {
	if !isRepaired {
		lock.RLock()
		defer lock.RUnlock()
	}
	_, ok := stored[key]
	return ok
}

func start(values table) {
	stored = values
}

func set(key, value uint64) {
	persist(key, value)
	lock.Lock()
	defer lock.Unlock()
	stored[key] = value
}

func get(key uint64) uint64 {
	lock.RLock()
	defer lock.RUnlock()
	if !contains(key) {
		return 0
	}
	return stored[key]
}
