# SPDX-License-Identifier: GPL-3.0-or-later
# Builds and runs the benchmarks. The Makefile includes this file.
.PHONY: bench bench-bare bench-base bench-peers bench-servers bench-http bench-bugs bench-storage-bugs bench-races bench-images \
  bench-image-files bench-search bench-disks bench-waiting bench-boot-bugs bench-applications bench-replication-bugs bench-curves

BENCH_SOURCES := $(sort $(wildcard tests/bench/*.c))

$(OUT)/bench: $(call OBJECTS,$(BENCH_SOURCES)) $(LIBRARY)
	$(if $(Q),@echo "  LD $@")
	$(Q)$(CC) $(MODE_$(MODE)) -rdynamic -o $@ $^ $(LDFLAGS) $(LIBS)

# The code under test alone, beside squall (tests/bench/bare/): the linker leads the models' calls through record.c.
BARE_CALLS := raft_init raft_set_election_timeout raft_set_heartbeat_timeout raft_set_install_snapshot_timeout \
  raft_set_snapshot_threshold raft_set_snapshot_trailing raft_set_pre_vote raft_set_max_catch_up_rounds \
  raft_set_max_catch_up_round_duration raft_bootstrap raft_start raft_apply raft_barrier sqlite3_open_v2 sqlite3_exec \
  sqlite3_prepare_v2 sqlite3_prepare_v3 sqlite3_step sqlite3_reset sqlite3_finalize sqlite3_bind_int64 \
  sqlite3_bind_text sqlite3_bind_blob64 sqlite3_column_int64 sqlite3_column_blob sqlite3_column_bytes \
  sqlite3_column_text sqlite3_get_autocommit sqlite3_close sqlite3_vfs_register

$(OUT)/bare-squall: $(OUT)/tests/bench/bare/record.o $(LIBRARY)
	$(if $(Q),@echo "  LD $@")
	$(Q)$(CC) $(MODE_$(MODE)) -rdynamic -o $@ $^ $(BARE_CALLS:%=-Wl$(comma)--wrap=%) $(LDFLAGS) $(LIBS)

$(OUT)/bare: $(OUT)/tests/bench/bare/replay.o
	$(if $(Q),@echo "  LD $@")
	$(Q)$(CC) $(MODE_$(MODE)) -o $@ $^ $(LDFLAGS) $(LIB_SQLITE) -lraft

bench-bare: $(OUT)/bare $(OUT)/bare-squall
	$(Q).ci/deps.sh valgrind
	$(Q)tests/bench/bare.sh $(OUT)

bench-base: $(OUT)/bench
	$(Q).ci/deps.sh valgrind
	$(Q)CC='$(CC)' tests/bench/base.sh $(OUT) $(BASE)

bench-servers: all
	$(Q)tests/bench/etcd.py $(SQUALL)

# OLD=SQUALL: an earlier build to compare with.
bench-image-files: all
	$(Q)tests/bench/image_files.py $(SQUALL)

bench-images: all
	$(Q)tests/bench/images.py $(SQUALL) $(OLD)

bench-search: all
	$(Q)tests/bench/search.py seeds $(SQUALL) $(OLD)

bench-waiting: all
	$(Q)tests/bench/waiting.py $(SQUALL) $(OLD)

bench-disks: all
	$(Q)tests/bench/disks.py $(SQUALL) $(OLD)

bench-boot-bugs: all
	$(Q)tests/bench/search.py bugs $(SQUALL)

bench-http: all
	$(Q)PATH="$(CURDIR)/build/servers/bin:$$PATH" tests/bench/http_load.py $(SQUALL)

bench-bugs: $(SQUALL) $(if $(RAFT_PREFIX),$(OUT)/planted-raft.so $(OUT)/planted-raft-sqlite.so)
	$(Q)tests/bench/bugs.py $(SQUALL)

bench-storage-bugs: all
	$(Q)tests/bench/storage_bugs.py $(SQUALL)

bench-applications: all
	$(Q)PATH="$(CURDIR)/build/servers/bin:$$PATH" tests/bench/applications.py $(SQUALL)

bench-replication-bugs: all
	$(Q)tests/bench/replication_bugs.py $(SQUALL)

bench-curves: all
	$(Q)PATH="$(CURDIR)/build/servers/bin:$$PATH" tests/bench/curves.py $(SQUALL)

bench-races: all
	$(Q)tests/bench/races.py $(SQUALL)

BENCH_SCRIPTS := bare servers http images image-files bugs storage-bugs replication-bugs applications races search boot-bugs disks waiting curves
bench: $(if $(BASE),bench-base,$(if $(filter $(BENCH_SCRIPTS),$(B)),bench-$(B),$(OUT)/bench $(SQUALL))) ## run the benchmarks (B=name for one, BASE=commit to compare)
	$(Q)$(if $(BASE)$(filter $(BENCH_SCRIPTS),$(B)),:,$(OUT)/bench $(B))

bench-peers: $(OUT)/bench ## run the PHOLD benchmark on ns-3, SimGrid and SimPy for comparison
	$(Q)tests/bench/peers.sh $(OUT)/bench
