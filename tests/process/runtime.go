// SPDX-License-Identifier: GPL-3.0-or-later
//
// Exercises the parts of Go's runtime that bypass libc. tests/cli/kernel/go.sh runs it on two nodes.
// Each case panics if it fails, and otherwise prints "ok NAME" and what it has observed.
package main

import (
	"bufio"
	"crypto/rand"
	"fmt"
	"hash/crc32"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func require(holds bool, what string) {
	if !holds {
		panic(what)
	}
}

// The iteration order depends on the hash seed, which comes from AT_RANDOM and rdtsc.
func mapOrder() string {
	table := map[string]int{}
	for i := 0; i < 200; i++ {
		table[fmt.Sprint(i)] = i
	}
	order := crc32.NewIEEE()
	for key := range table {
		fmt.Fprintln(order, key)
	}
	return fmt.Sprintf("%08x", order.Sum32())
}

func entropy() string {
	var bytes [8]byte
	_, err := rand.Read(bytes[:])
	must(err)
	return fmt.Sprintf("%x", bytes)
}

// Go aligns its stack to only 8 bytes. These two functions call the vDSO with both alignments.
//
//go:noinline
func timeOfDayEven() error {
	var now syscall.Timeval
	return syscall.Gettimeofday(&now)
}

//go:noinline
func timeOfDayOdd() error {
	var padded struct {
		padding int64
		now     syscall.Timeval
	}
	return syscall.Gettimeofday(&padded.now)
}

func clock() string {
	must(timeOfDayEven())
	must(timeOfDayOdd())
	begin := time.Now()
	time.Sleep(100 * time.Millisecond)
	slept := time.Since(begin)
	require(slept >= 100*time.Millisecond && slept < 102*time.Millisecond, "slept for "+slept.String())
	short := time.Now()
	must(syscall.Nanosleep(&syscall.Timespec{Nsec: 20000}, nil))
	require(time.Since(short) >= 70*time.Microsecond, "a short sleep had no timer slack")
	return begin.UTC().Format("2006-01-02T15:04")
}

func selectOrder() string {
	ready := make(chan struct{})
	close(ready)
	choices := ""
	for len(choices) < 48 {
		select {
		case <-ready:
			choices += "a"
		case <-ready:
			choices += "b"
		}
	}
	return choices
}

// A goroutine that ends while it is locked to its thread also ends the thread.
func garbageAndThreads() string {
	var group sync.WaitGroup
	var lock sync.Mutex
	var latest [8][]byte
	order := crc32.NewIEEE()
	for worker := range latest {
		group.Add(1)
		go func(worker int) {
			defer group.Done()
			if worker%2 == 0 {
				runtime.LockOSThread()
			}
			for i := 0; i < 100; i++ {
				lock.Lock()
				latest[worker] = make([]byte, 32<<10)
				fmt.Fprint(order, worker)
				lock.Unlock()
				if i%20 == 0 {
					time.Sleep(time.Millisecond)
				}
			}
		}(worker)
	}
	group.Wait()
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	require(memory.NumGC > 0, "the garbage collector has not run")
	return fmt.Sprintf("%08x after %d collections, at %p", order.Sum32(), memory.NumGC, latest[0])
}

var nowhere *int

func nilPanic() (text string) {
	defer func() { text = recover().(runtime.Error).Error() }()
	return fmt.Sprint(*nowhere)
}

func signals() string {
	received := make(chan os.Signal, 1)
	signal.Notify(received, syscall.SIGUSR1)
	must(syscall.Kill(os.Getpid(), syscall.SIGUSR1))
	return (<-received).String()
}

// With one CPU, only an asynchronous preemption lets the timer's goroutine run.
func atomicLoop() string {
	var done int32
	begin := time.Now()
	time.AfterFunc(3*time.Millisecond, func() { atomic.StoreInt32(&done, 1) })
	for atomic.LoadInt32(&done) == 0 {
	}
	return time.Since(begin).String()
}

// The steps with which etcd creates its write-ahead log.
func files() string {
	must(os.Mkdir("log.tmp", 0o700))
	file, err := os.OpenFile("log.tmp/0", os.O_CREATE|os.O_RDWR, 0o600)
	must(err)
	must(syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB))
	second, err := os.Open("log.tmp/0")
	must(err)
	require(syscall.Flock(int(second.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == syscall.EWOULDBLOCK,
		"a file was locked twice")
	must(syscall.Fallocate(int(file.Fd()), 0, 0, 64e6))
	must(os.Rename("log.tmp", "log"))
	_, err = file.WriteString("entry")
	must(err)
	must(file.Sync())
	mapped, err := syscall.Mmap(int(file.Fd()), 0, 4096, syscall.PROT_READ, syscall.MAP_SHARED)
	must(err)
	entries, err := os.ReadDir("log")
	must(err)
	status, err := entries[0].Info()
	must(err)
	native := status.Sys().(*syscall.Stat_t)
	return fmt.Sprint(string(mapped[:5]), " ", status.Size(), native.Ino, native.Ctim)
}

// Sends a line to the second node, which echoes it.
func network() string {
	connection, err := net.Dial("tcp", os.Getenv("PEER")+":7000")
	must(err)
	defer connection.Close()
	fmt.Fprintln(connection, "hello")
	reader := bufio.NewReader(connection)
	line, _, err := reader.ReadLine()
	must(err)
	text := string(line)
	must(connection.SetReadDeadline(time.Now().Add(50 * time.Millisecond)))
	_, err = reader.ReadByte()
	require(os.IsTimeout(err), "the read deadline was ignored")
	return text + " from " + connection.RemoteAddr().String()
}

// os/exec uses vfork.
func child() string {
	self, err := os.Executable()
	must(err)
	output, err := exec.Command(self, "child").Output()
	must(err)
	return string(output) + " of " + filepath.Base(self)
}

func serveEcho() {
	listener, err := net.Listen("tcp", ":7000")
	must(err)
	for {
		connection, err := listener.Accept()
		must(err)
		go func() {
			for lines := bufio.NewScanner(connection); lines.Scan(); {
				fmt.Fprintln(connection, lines.Text())
			}
		}()
	}
}

func main() {
	if len(os.Args) > 1 && os.Args[1] == "child" {
		fmt.Print("child")
		return
	}
	if len(os.Args) > 1 {
		serveEcho()
	}
	cases := []struct {
		name string
		run  func() string
	}{
		{"map", mapOrder}, {"entropy", entropy}, {"clock", clock}, {"select", selectOrder},
		{"garbage", garbageAndThreads}, {"nil", nilPanic}, {"signal", signals}, {"loop", atomicLoop},
		{"files", files}, {"network", network}, {"exec", child},
	}
	for _, each := range cases {
		fmt.Println("ok", each.name, each.run())
	}
	time.Sleep(time.Hour)
}
