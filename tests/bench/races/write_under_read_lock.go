// SPDX-License-Identifier: GPL-3.0-or-later
//
// A list keeps the keys in the order of their last read. The race: a read moves its entry to the
// front with only the read lock, so concurrent reads lose or duplicate entries.
package main

import "sync"

type entry struct{ key, value uint64 }

var (
	lock    sync.RWMutex
	entries []entry
)

func find(key uint64) int {
	for i := range entries {
		if entries[i].key == key {
			return i
		}
	}
	return -1
}

func start(values table) {
	for key, value := range values {
		entries = append(entries, entry{key, value})
	}
}

func set(key, value uint64) {
	persist(key, value)
	lock.Lock()
	defer lock.Unlock()
	if i := find(key); i >= 0 {
		entries[i].value = value
	} else {
		entries = append(entries, entry{key, value})
	}
}

func get(key uint64) uint64 {
	locker := lock.RLocker()
	if isRepaired {
		locker = &lock
	}
	locker.Lock()
	defer locker.Unlock()
	i := find(key)
	if i < 0 {
		return 0
	}
	found := entries[i]
	copy(entries[1:i+1], entries[:i])
	entries[0] = found
	return found.value
}
