// SPDX-License-Identifier: GPL-3.0-or-later
//
// Concurrent reads of a key share one lookup. The race: a read joins a lookup that has fetched the
// value before a write that is already acknowledged.
package main

import "sync"

type lookup struct {
	done  chan struct{}
	value uint64
}

var (
	stored  sync.Map
	lock    sync.Mutex
	lookups = map[uint64]*lookup{}
)

func start(values table) {
	for key, value := range values {
		stored.Store(key, value)
	}
}

func set(key, value uint64) {
	persist(key, value)
	lock.Lock()
	defer lock.Unlock()
	stored.Store(key, value)
	if isRepaired {
		delete(lookups, key)
	}
}

func get(key uint64) uint64 {
	lock.Lock()
	if running := lookups[key]; running != nil {
		lock.Unlock()
		<-running.done
		return running.value
	}
	own := &lookup{done: make(chan struct{})}
	lookups[key] = own
	lock.Unlock()

	if value, ok := stored.Load(key); ok {
		own.value = value.(uint64)
	}

	lock.Lock()
	if lookups[key] == own {
		delete(lookups, key)
	}
	lock.Unlock()
	close(own.done)
	return own.value
}
