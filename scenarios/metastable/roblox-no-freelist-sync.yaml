squall: 2
name: roblox-no-freelist-sync
formerName: roblox-log-store-unsynced
extends: roblox-log-store.yaml
summary: "Roblox 2021 outage: noFreelistSync removes the write amplification"
description: >
  Does bbolt's noFreelistSync remove the write amplification of roblox-log-store? Yes. The free list
  is rebuilt at startup instead of being written, so a commit stays under 37 kB even with a million
  free pages.
system:
  options: {noFreelistSync: true}
thresholds:
  "gauge{name:bolt.bytes-per-commit,from:15s,until:19s}": ["min == 32768", "avg < 33200"]
  "gauge{name:bolt.bytes-per-commit,from:120s,until:130s}": ["min == 32768", "avg < 33200"]
  "gauge{name:bolt.bytes-per-commit,from:131s,until:140s}": ["min == 28672", "avg < 29000"]
  "gauge{name:bolt.free-pages,from:131s,until:140s}": ["avg > 990000", "avg < 1010000"]
  "gauge{name:bolt.bytes-per-commit,from:143s,until:150s}": ["min == 28672", "avg < 29000"]
  "gauge{name:bolt.free-pages,from:143s,until:150s}": ["avg > 990000", "avg < 1010000"]
  "gauge{name:bolt.bytes-per-commit,from:152s}": ["min == 28672", "avg < 33200"]
captions:
  "gauge{name:bolt.bytes-per-commit,from:120s,until:130s}": commit size before truncation
  "gauge{name:bolt.bytes-per-commit,from:131s,until:140s}": size after truncation
  "gauge{name:bolt.bytes-per-commit,from:143s,until:150s}": size after a restart
  "gauge{name:bolt.bytes-per-commit,from:152s}": size after compaction
  snapshot-blocked: a blocked snapshot
  snapshot-done: log truncation
  compaction: compaction
