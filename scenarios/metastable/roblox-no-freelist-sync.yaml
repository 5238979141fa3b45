squall: 2
name: roblox-no-freelist-sync
formerName: roblox-log-store-unsynced
extends: roblox-log-store.yaml
summary: "Roblox 2021 outage: noFreelistSync removes the write amplification"
description: >
  Runs roblox-log-store with bbolt's noFreelistSync option, which rebuilds the free list by a scan
  at startup instead of writing it. A commit writes 8 pages (32,768 bytes) before truncation, and 7
  afterward, even with a million free pages. The file stays as large as before. The remaining costs
  of the free list are CPU time and the scan.
system:
  options: {noFreelistSync: true}
thresholds:
  "gauge{name:bolt.bytes-per-commit,from:15s,until:19s}": ["min == 32768", "avg < 33200"]
  "gauge{name:bolt.bytes-per-commit,from:120s,until:130s}": ["min == 32768", "avg < 33200"]
  "gauge{name:bolt.bytes-per-commit,from:131s,until:140s}": ["min == 28672", "max <= 36864"]
  "gauge{name:bolt.free-pages,from:131s,until:140s}": ["avg > 990000", "avg < 1010000"]
  "gauge{name:bolt.bytes-per-commit,from:143s,until:150s}": ["min == 28672", "max <= 36864"]
  "gauge{name:bolt.free-pages,from:143s,until:150s}": ["avg > 990000", "avg < 1010000"]
  "gauge{name:bolt.bytes-per-commit,from:152s}": ["min == 28672", "avg < 33200"]
captions:
  "gauge{name:bolt.bytes-per-commit,from:120s,until:130s}": commit size before truncation
  "gauge{name:bolt.bytes-per-commit,from:131s,until:140s}": commit size after truncation
  "gauge{name:bolt.bytes-per-commit,from:143s,until:150s}": commit size after the restart
  "gauge{name:bolt.bytes-per-commit,from:152s}": commit size after compaction
  "gauge{name:bolt.free-pages,from:131s,until:140s}": number of free pages after truncation
