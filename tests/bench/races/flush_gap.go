// SPDX-License-Identifier: GPL-3.0-or-later
//
// Writes go to a memtable, which a background goroutine merges into the base table. The race: the
// merge takes the memtable away before it has published the new base table. Reads miss its writes.
package main

import "sync"

var (
	lock                   sync.RWMutex
	memtable, frozen, base table
	writes                 int
	flushes                = make(chan struct{}, 1)
)

func flush() {
	lock.Lock()
	full, old := memtable, base
	memtable = table{}
	if isRepaired {
		frozen = full
	}
	lock.Unlock()

	merged := clone(old)
	for key, value := range full {
		merged[key] = value
	}

	lock.Lock()
	base, frozen = merged, nil
	lock.Unlock()
}

func start(values table) {
	memtable, base = table{}, values
	go func() {
		for range flushes {
			flush()
		}
	}()
}

func set(key, value uint64) {
	persist(key, value)
	lock.Lock()
	defer lock.Unlock()
	memtable[key] = value
	if writes++; writes%compactAfter == 0 {
		select {
		case flushes <- struct{}{}:
		default:
		}
	}
}

func get(key uint64) uint64 {
	lock.RLock()
	defer lock.RUnlock()
	for _, level := range []table{memtable, frozen} {
		if value, ok := level[key]; ok {
			return value
		}
	}
	return base[key]
}
