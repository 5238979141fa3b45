// SPDX-License-Identifier: GPL-3.0-or-later
//
// The protocol of scenarios/servers/storage_client.py and the log, for the Go servers of races.py.
// Each engine defines start, set and get. Two writes of one key never run at once. The engine has
// one race, unless the server's argument is "repaired". A failed disk call ends the server.
package main

import (
	"bufio"
	"fmt"
	"hash/crc32"
	"net"
	"os"
	"strings"
	"sync"
)

const (
	keyCount     = 32
	compactAfter = 30 // writes, as the template advises
)

// The value 0 means that a key has none.
type table = map[uint64]uint64

var (
	isRepaired = len(os.Args) > 1 && os.Args[1] == "repaired"
	keyLocks   [keyCount]sync.Mutex
	journal    struct {
		sync.Mutex
		file   *os.File
		values table
		writes int
	}
)

func require(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func clone(values table) table {
	copied := make(table, len(values))
	for key, value := range values {
		copied[key] = value
	}
	return copied
}

func encode(key, value uint64) string {
	body := fmt.Sprint(key, value)
	return fmt.Sprintln(body, crc32.ChecksumIEEE([]byte(body)))
}

func appendAndSync(file *os.File, text string) {
	_, err := file.WriteString(text)
	require(err)
	require(file.Sync())
}

func replaceLog() {
	var text strings.Builder
	for key, value := range journal.values {
		text.WriteString(encode(key, value))
	}
	file, err := os.Create("log.new")
	require(err)
	appendAndSync(file, text.String())
	require(os.Rename("log.new", "log"))
	directory, err := os.Open(".")
	require(err)
	require(directory.Sync())
	directory.Close()
	journal.file.Close()
	journal.file = file
}

// persist makes a write durable.
func persist(key, value uint64) {
	journal.Lock()
	defer journal.Unlock()
	appendAndSync(journal.file, encode(key, value))
	journal.values[key] = value
	if journal.writes++; journal.writes%compactAfter == 0 {
		replaceLog()
	}
}

// What recoverLog reads may be only in the page cache, so it writes a new log.
func recoverLog() {
	content, err := os.ReadFile("log")
	if !os.IsNotExist(err) {
		require(err)
	}
	journal.values = table{}
	for _, line := range strings.SplitAfter(string(content), "\n") {
		var key, value uint64
		if fmt.Sscan(line, &key, &value); line != encode(key, value) {
			break
		}
		journal.values[key] = value
	}
	replaceLog()
}

func serve(connection net.Conn) {
	defer connection.Close()
	request, err := bufio.NewReader(connection).ReadString('\n')
	if err != nil {
		return
	}
	var command string
	var key, value uint64
	fmt.Sscan(request, &command, &key, &value)
	key %= keyCount
	if command == "SET" {
		keyLocks[key].Lock()
		set(key, value)
		keyLocks[key].Unlock()
		fmt.Fprintln(connection, "OK")
	} else if value = get(key); value == 0 {
		fmt.Fprintln(connection, "nil")
	} else {
		fmt.Fprintln(connection, value)
	}
}

func main() {
	recoverLog()
	start(clone(journal.values))
	listener, err := net.Listen("tcp", ":7000")
	require(err)
	for {
		if connection, err := listener.Accept(); err == nil {
			go serve(connection)
		}
	}
}
