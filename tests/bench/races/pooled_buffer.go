// SPDX-License-Identifier: GPL-3.0-or-later
//
// A read copies the stored text into a buffer from a pool. The race: the buffer returns to the pool
// before the text is parsed, and another read fills it.
package main

import (
	"strconv"
	"sync"
)

var (
	lock    sync.Mutex
	texts   = map[uint64]string{}
	buffers = make(chan []byte, 4)
)

func takeBuffer() []byte {
	select {
	case buffer := <-buffers:
		return buffer[:0]
	default:
		return make([]byte, 0, 32)
	}
}

func returnBuffer(buffer []byte) {
	select {
	case buffers <- buffer:
	default:
	}
}

func fetch(key uint64) []byte {
	lock.Lock()
	defer lock.Unlock()
	buffer := append(takeBuffer(), texts[key]...)
	defer returnBuffer(buffer)
	if isRepaired {
		return append([]byte(nil), buffer...)
	}
	return buffer
}

func start(values table) {
	for key, value := range values {
		texts[key] = strconv.FormatUint(value, 10)
	}
}

func set(key, value uint64) {
	persist(key, value)
	lock.Lock()
	defer lock.Unlock()
	texts[key] = strconv.FormatUint(value, 10)
}

func get(key uint64) uint64 {
	value, _ := strconv.ParseUint(string(fetch(key)), 10, 64) // 0 for an empty text
	return value
}
