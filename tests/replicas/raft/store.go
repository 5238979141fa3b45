// SPDX-License-Identifier: GPL-3.0-or-later

// A key-value store on hashicorp/raft. Flags select its variants and its deliberate bugs.
// PUT and DELETE /kv/KEY go through the leader. GET /kv/KEY reads the member's own copy.
package main

import (
	"encoding/json"
	"flag"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb"
)

const (
	raftPort = ":7000"
	httpPort = ":8080"
	timeout  = 300 * time.Millisecond
)

var (
	address     = flag.String("address", "", "this member's IP address")
	members     = flag.String("members", "", "all addresses, separated by commas; the first is the first leader")
	nonvoters   = flag.Int("nonvoters", 0, "number of members, counted from the last, that have no vote")
	isWitness   = flag.Bool("witness", false, "vote, but store no values and start no election")
	leaderReads = flag.Bool("leader-reads", false, "reject reads unless this member is the leader")
	applyTime   = flag.Duration("apply-time", 0, "time that each entry takes to apply")
	restoreTime = flag.Duration("restore-time", 0, "time that each snapshot takes to restore")
	trailing    = flag.Uint64("trailing-logs", 5, "number of entries that the log keeps after a snapshot")
	bug         = flag.String("bug", "", "ignored-snapshot, merged-snapshot or stops-applying")
)

// A command without a value deletes its key.
type command struct {
	Key   string
	Value []byte
}

type store struct {
	lock      sync.Mutex
	values    map[string][]byte
	isStopped bool
	raft      *raft.Raft
}

func (s *store) Apply(entry *raft.Log) interface{} {
	var c command
	must(json.Unmarshal(entry.Data, &c))
	time.Sleep(*applyTime)
	s.lock.Lock()
	defer s.lock.Unlock()
	switch {
	case *isWitness:
	case s.isStopped:
		log.Printf("[ERROR] store: cannot apply entry %d: the database is closed", entry.Index)
	case c.Value == nil:
		delete(s.values, c.Key)
	default:
		s.values[c.Key] = c.Value
	}
	return nil
}

func (s *store) Restore(source io.ReadCloser) error {
	values := map[string][]byte{}
	if err := json.NewDecoder(source).Decode(&values); err != nil {
		return err
	}
	time.Sleep(*restoreTime)
	if *isWitness || *bug == "ignored-snapshot" {
		return nil
	}
	s.lock.Lock()
	defer s.lock.Unlock()
	if *bug == "merged-snapshot" {
		for key, old := range s.values {
			values[key] = old
		}
	}
	s.values = values
	s.isStopped = *bug == "stops-applying"
	return nil
}

type snapshot []byte

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	s.lock.Lock()
	defer s.lock.Unlock()
	data, err := json.Marshal(s.values)
	return snapshot(data), err
}

func (data snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(data); err != nil {
		return err
	}
	return sink.Close()
}

func (snapshot) Release() {}

func (s *store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	isLeader := s.raft.State() == raft.Leader
	leader := strings.TrimSuffix(string(s.raft.Leader()), raftPort)
	switch {
	case r.Method == http.MethodGet && (isLeader || !*leaderReads):
		s.read(w, r)
	case isLeader:
		s.write(w, r)
	case r.Method == http.MethodGet || leader == "" || r.Header.Get("X-Forwarded-For") != "":
		http.Error(w, "not the leader", http.StatusServiceUnavailable)
	default:
		httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: leader + httpPort}).ServeHTTP(w, r)
	}
}

func (s *store) read(w http.ResponseWriter, r *http.Request) {
	s.lock.Lock()
	value, exists := s.values[r.URL.Path]
	s.lock.Unlock()
	if !exists {
		w.WriteHeader(http.StatusNotFound)
	}
	w.Write(value)
}

func (s *store) write(w http.ResponseWriter, r *http.Request) {
	c := command{Key: r.URL.Path}
	if r.Method != http.MethodDelete {
		var err error
		if c.Value, err = io.ReadAll(r.Body); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
	}
	data, err := json.Marshal(c)
	must(err)
	if err := s.raft.Apply(data, timeout).Error(); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
}

func settings(isFirst bool) *raft.Config {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(*address)
	config.LogLevel = "INFO"
	config.HeartbeatTimeout = timeout
	if *isWitness {
		config.HeartbeatTimeout = time.Hour
	} else if !isFirst {
		config.HeartbeatTimeout = 3 * timeout
	}
	config.ElectionTimeout = config.HeartbeatTimeout
	config.LeaderLeaseTimeout = timeout
	// By default, a member that misses about a second of writes needs a snapshot.
	config.SnapshotInterval = timeout
	config.SnapshotThreshold = 5
	config.TrailingLogs = *trailing
	return config
}

func membership(addresses []string) (configuration raft.Configuration) {
	for index, member := range addresses {
		server := raft.Server{ID: raft.ServerID(member), Address: raft.ServerAddress(member + raftPort)}
		if index >= len(addresses)-*nonvoters {
			server.Suffrage = raft.Nonvoter
		}
		configuration.Servers = append(configuration.Servers, server)
	}
	return configuration
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	flag.Parse()
	addresses := strings.Split(*members, ",")
	isFirst := addresses[0] == *address
	entries, err := raftboltdb.NewBoltStore("raft.db")
	must(err)
	snapshots, err := raft.NewFileSnapshotStore(".", 2, os.Stderr)
	must(err)
	advertised, err := net.ResolveTCPAddr("tcp", *address+raftPort)
	must(err)
	transport, err := raft.NewTCPTransport(raftPort, advertised, 2, time.Second+*restoreTime, os.Stderr)
	must(err)
	s := &store{values: map[string][]byte{}}
	s.raft, err = raft.NewRaft(settings(isFirst), s, entries, entries, snapshots, transport)
	must(err)
	if isFirst && s.raft.LastIndex() == 0 {
		must(s.raft.BootstrapCluster(membership(addresses)).Error())
	}
	http.Handle("/kv/", s)
	must(http.ListenAndServe(httpPort, nil))
}
