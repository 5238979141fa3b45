# SPDX-License-Identifier: GPL-3.0-or-later
# Builds and runs the tests. The Makefile includes this file.
.PHONY: builds smoke quick check check-change check-sample check-extra check-all release-check check-fresh check-arm64 check-arm64-programs \
  check-guests check-reworded snapshots build-debug build-clang build-plain build-parent matrix-programs unit tidy golden bugs planted matrix \
  calibrate record-disk record-docker record-controllers replay fuzz soak

UNIT_SOURCES := $(sort $(wildcard tests/unit/*.c))
UNIT_SOURCES := $(if $(HAVE_RAFT),$(UNIT_SOURCES),$(filter-out tests/unit/test_raft%,$(UNIT_SOURCES)))
UNIT_SOURCES := $(if $(HAVE_DQLITE),$(UNIT_SOURCES),$(filter-out tests/unit/test_raft_dqlite.c,$(UNIT_SOURCES)))
UNIT_SOURCES := $(filter-out $(patsubst %,tests/unit/test_%.c,$(if $(filter x86_64,$(TARGET_CPU)),aarch64,instructions timestamp)),$(UNIT_SOURCES))
ifneq ($(PROCESS_OMITTED),)
UNIT_SOURCES := $(filter-out $(shell grep -l '^.include "sim/process/' tests/unit/*.c),$(UNIT_SOURCES))
endif

# Optimising the unit tests themselves takes longer than it saves.
$(OUT)/tests/unit/%.o: OPTIMISE := -O0
$(OUT)/tests/%.o: tests/%.c $(MODELS_STAMP)
	@mkdir -p $(@D)
	$(if $(Q),@echo "  CC $<")
	$(Q)$(CCACHE) $(CC) $(CFLAGS_ALL) $(INCLUDE_ENGINE) $(DEFINES_MODELS) -c -o $@ $<

# These parts of the loader make no system calls, so unit tests link them.
UNIT_x86_64 := decode.c
UNIT_aarch64 := step.c interpret_access.c interpret_arithmetic.c
UNIT_PRELOAD := $(if $(PROCESS_OMITTED),,sim/process/preload/net/ports.c sim/process/preload/fs/mount.c \
  $(addprefix $(ARCH)/,sensitive.c sites.c $(UNIT_$(TARGET_CPU))))
$(OUT)/unit: $(call OBJECTS,$(UNIT_SOURCES) $(UNIT_PRELOAD)) $(OUT)/planted-merge.o $(LIBRARY)
	$(if $(Q),@echo "  LD $@")
	$(Q)$(CC) $(MODE_$(MODE)) -rdynamic -o $@ $^ $(LDFLAGS) $(LIBS) -lcunit

$(OUT)/fuzz: $(OUT)/tests/fuzz/fuzz_scenario.o $(LIBRARY)
	$(if $(Q),@echo "  LD $@")
	$(Q)$(CC) $(MODE_$(MODE)) -rdynamic -o $@ $^ $(LDFLAGS) $(LIBS)

$(OUT)/compose-print: $(OUT)/tests/compose/print.o $(LIBRARY)
	$(if $(Q),@echo "  LD $@")
	$(Q)$(CC) $(MODE_$(MODE)) -o $@ $^ $(LDFLAGS) $(LIBS)

# A squall whose command `calibrate` gets recorded CPU times.
$(SQUALL)-recorded: $(OUT)/tests/calibration/recorded.o $(MAIN) $(LIBRARY)
	$(if $(Q),@echo "  LD $@")
	$(Q)$(CC) $(MODE_$(MODE)) -rdynamic -o $@ $^ -Wl,--wrap=models_meter_read,--wrap=kernel_costs_measure $(LDFLAGS) $(LIBS)

# A squall whose decompositions search only briefly for the end of the warm-up.
$(SQUALL)-bounded: $(OUT)/tests/keys/bounded.o $(MAIN) $(LIBRARY)
	$(if $(Q),@echo "  LD $@")
	$(Q)$(CC) $(MODE_$(MODE)) -rdynamic -o $@ $^ -Wl,--wrap=episode_runner_run $(LDFLAGS) $(LIBS)

# A squall that takes the stored runs of other builds as its own.
$(SQUALL)-kept: $(OUT)/tests/runner/same_build.o $(MAIN) $(LIBRARY)
	$(if $(Q),@echo "  LD $@")
	$(Q)$(CC) $(MODE_$(MODE)) -rdynamic -o $@ $^ -Wl,--wrap=build_version $(LDFLAGS) $(LIBS)

# The models once more, as plug-ins that bugs can be planted in (tests/bugs).
PLANTED_NAMES := sqlite-single primary-backup quorum branch content crdt presence living tree facts mvcc $(if $(HAVE_RAFT),raft raft-sqlite)
PLANTED_OBJECTS := $(patsubst %.c,$(OUT)/planted/%.o,$(filter-out models/models.c,$(MODEL_SOURCES)))
PLANTED_FLAGS := -fPIC $(INCLUDE_MODELS) -Itests/bugs $(DEFINES_MODELS) -include plants.h
PLUGINS := $(patsubst %,$(OUT)/planted-%.so,$(PLANTED_NAMES))

$(OUT)/planted/models/%.o: models/%.c $(MODELS_STAMP)
	@mkdir -p $(@D)
	$(if $(Q),@echo "  CC $< (planted)")
	$(Q)$(CCACHE) $(CC) $(CFLAGS_ALL) $(PLANTED_FLAGS) -c -o $@ $<

$(OUT)/planted/%.o: tests/bugs/plugin.c
	@mkdir -p $(@D)
	$(Q)$(CCACHE) $(CC) $(CFLAGS_ALL) $(PLANTED_FLAGS) -DPLANTED_MODEL=model_$(subst -,_,$*) -c -o $@ $<

$(OUT)/planted-%.so: $(OUT)/planted/%.o $(PLANTED_OBJECTS)
	$(if $(Q),@echo "  LD $@")
	$(Q)$(CC) $(MODE_$(MODE)) -shared -o $@ $^ $(LDFLAGS) $(LIB_SQLITE) $(LIB_OBJECTS) $(LIB_RAFT)

# The merges once more beside the sound ones, for tests/unit/test_merge.c.
$(OUT)/planted-merge.o: $(filter $(OUT)/planted/models/merging/merge/%,$(PLANTED_OBJECTS))
	$(Q)$(CC) -r -nostdlib -o $@ $^
	$(Q)$(OBJCOPY) --redefine-sym merge_type_find=planted_type_find --keep-global-symbol=planted_type_find $@

planted: $(PLUGINS)

# Stores that break on request (tests/matrix): broken-MODEL.so wraps any model, matrix-node is a program.
BREAKAGE := tests/matrix/breakage.c tests/matrix/breakage.h tests/matrix/breakage.def sim/include/squall.h

$(OUT)/planted/models.a: $(PLANTED_OBJECTS)
	$(Q)rm -f $@ && $(AR) qcs $@ $^

$(OUT)/broken-%.so: tests/matrix/wrapper.c $(BREAKAGE) $(OUT)/planted/models.a
	$(if $(Q),@echo "  LD $@")
	$(Q)$(CC) $(filter-out -MD -MP,$(CFLAGS_ALL)) $(PLANTED_FLAGS) -DWRAPPED_MODEL=model_$(subst -,_,$*) -shared -o $@ \
	  $(filter %.c %.a,$^) $(LDFLAGS) $(LIB_SQLITE) $(LIB_OBJECTS) $(LIB_RAFT)

$(OUT)/matrix-node: tests/matrix/node.c sim/base/json.c $(BREAKAGE)
	$(if $(Q),@echo "  LD $@")
	$(Q)$(CC) $(STRICT) -O2 -D_GNU_SOURCE= -iquote . -Isim/include -o $@ $(filter %.c,$^) -lunistring

$(OUT)/matrix-witness.so: tests/matrix/witness.c sim/include/squall.h sim/include/squall_check.h
	$(Q)$(CC) $(STRICT) -O2 -fPIC -shared -Isim/include -o $@ $<

MATRIX := $(patsubst %,$(OUT)/%,broken-sqlite-single.so broken-raft-sqlite.so broken-crdt.so broken-mvcc.so \
  matrix-node matrix-witness.so)
matrix-programs: $(MATRIX)

matrix: all matrix-programs ## run every checker against deliberately broken stores
	$(Q)tests/run --build=$(OUT) matrix $(RUN)

bugs: all planted ## inject known bugs and verify that the intended check finds each
	$(Q)tests/run --build=$(OUT) bugs $(RUN)

# tests/run makes what its selection needs. RUN=OPTIONS are passed to it, such as RUN=--resume.
# Full debug information takes a quarter of the build time. Tests need only line numbers.
RUN_TESTS = $(Q)CFLAGS='-g1 $(CFLAGS)' tests/run $(RUN)

build-debug:
	$(Q)$(MAKE) --no-print-directory MODE=debug CFLAGS=-g1 all build/debug/unit build/debug/fuzz build/debug/compose-print

build-clang:
	$(Q)$(MAKE) --no-print-directory CC=$(CLANG) BUILD=build/clang CFLAGS=-g0 OPTIMISE_OUTSIDE_ENGINE=-O0 all

build-plain:
	$(Q)$(MAKE) --no-print-directory MODE=plain all

build-parent: all
	+$(Q)tests/change/parent.sh $(OUT)

# The three builds. The packages and servers of the tests are installed meanwhile.
builds: deps
	$(Q).ci/deps.sh $(PACKAGES_COMPILERS)
	$(Q)CFLAGS='-g1 $(CFLAGS)' $(MAKE) -s -j$$(($$(nproc) + 1)) WERROR=1 deps-extra all $(OUT)/unit build-debug build-clang

smoke: deps-extra ## all three builds, lints, and short unit tests with and without sanitizers
	$(RUN_TESTS) smoke

quick: ## unit tests, golden digests, layers and sizes; installs nothing
	$(RUN_TESTS) quick

check: deps-check ## install what is missing, build, and run the short tests
	$(RUN_TESTS) check

check-change: deps-check $(if $(PROCESS_OMITTED),,servers) ## check, fresh draws, related long tests, and a comparison with the parent commit (BASE=COMMIT for another)
	$(RUN_TESTS) change

check-sample: deps-extra ## the fixed sample of long tests that CI adds to smoke and check
	$(RUN_TESTS) sample

check-extra: deps-extra ## the tests that check-all adds to check
	$(RUN_TESTS) extra

check-all: deps-extra ## check, plus long tests, real servers, other compilers, sanitizers, lints, packaging and job schedulers
	$(RUN_TESTS) all

# It takes hours, so it always keeps the passes of an interrupted run.
release-check: deps-extra $(if $(PROCESS_OMITTED),,servers-all) ## every test that a release needs (SHARD=1/4 to 4/4 for one part); needs root
	$(Q).ci/deps.sh debootstrap
	$(RUN_TESTS) release --resume --strict-skips --shard=$(or $(SHARD),1/1)

check-reworded: deps-check ## check that rewording squall's messages breaks only snapshots, in the short and the changed tests
	$(RUN_TESTS) soak/reworded

snapshots: deps-check $(if $(PROCESS_OMITTED),,servers) ## regenerate the tests' snapshots and the manual's output; review the diff
	$(Q)$(MAKE) --no-print-directory docs
	$(Q)SQUALL_UPDATE_SNAPSHOTS=1 tests/run $(RUN) $(or $(T),unit cli docs import)

check-fresh: ## make demo, make check and make deb on the last commit in a minimal Debian root (RELEASE=12 or 13); needs root
	$(Q).ci/deps.sh debootstrap
	$(Q)tests/platform/fresh_root.sh $(RELEASE)

check-guests: deps-extra servers-all ## replay failures of real servers on other kernels and CPUs, under QEMU
	$(RUN_TESTS) soak/guests

# Debian's cross compiler is older than GCC 16, so Clang compiles. It takes the linker and libgcc from that package.
PACKAGES_CROSS := $(CLANG) gcc-aarch64-linux-gnu libc6-dev-arm64-cross
check-arm64: ## cross-build for arm64 and test under qemu-user
	$(Q).ci/deps.sh $(PACKAGES) $(PACKAGES_CROSS) qemu-user $(filter-out lib%,$(PACKAGES_CHECK))
	$(Q).ci/sysroot.sh $(BUILD)/arm64/sysroot arm64 $(filter %-dev,$(PACKAGES))
	$(Q)tests/platform/arm64.sh $(BUILD)/arm64

PACKAGES_GUEST := base-files base-passwd bash dash coreutils diffutils findutils grep sed mawk tar gzip util-linux procps libc-bin iproute2 \
  busybox-static jq sqlite3 python3 python3-psycopg2 gcc gdb golang-go rustc tzdata redis-tools etcd-server etcd-client postgresql
check-arm64-programs: ## test real programs in an emulated arm64 machine (P=PART...)
	$(Q).ci/deps.sh $(PACKAGES) $(PACKAGES_CROSS) qemu-system-arm e2fsprogs git python3
	$(Q).ci/sysroot.sh $(BUILD)/arm64/sysroot arm64 $(filter %-dev,$(PACKAGES))
	$(Q).ci/sysroot.sh --whole $(BUILD)/arm64/root arm64 $(PACKAGES_GUEST) $(filter %-dev,$(PACKAGES))
	$(Q)tests/platform/arm64_programs.sh $(BUILD)/arm64 $(P)

unit: $(OUT)/unit ## run the unit tests (T=module or T=module.name)
	$(Q)$(EMULATOR) $(OUT)/unit $(T)

tidy: ## check layering, banned symbols, line and function length, formatting and lints
	$(Q)tests/run tidy $(RUN)

golden: all ## regenerate the golden digests; review the diff
	$(Q)tests/golden/golden.sh record $(SQUALL)

$(OUT)/calibration-node: tests/calibration/node.c
	@mkdir -p $(@D)
	$(Q)$(CC) $(STRICT) -O2 -D_GNU_SOURCE= -o $@ $< -lraft -luv

calibrate: ## measure the recovery time of real nodes after partitions; needs root and 30 minutes
	$(Q).ci/deps.sh libraft-dev libuv1-dev iproute2
	$(Q)$(MAKE) --no-print-directory $(OUT)/calibration-node
	$(Q)python3 tests/calibration/measure.py $(OUT)/calibration-node tests/calibration/measured.csv

record-docker: ## record what tests/docker/projects do on a private Docker engine (P=PROJECT...); needs root and micromamba
	$(Q).ci/deps.sh gcc libc6-dev python3-yaml busybox-static iproute2 debian-archive-keyring
	$(Q)python3 tests/docker/engine.py $(BUILD)/docker python3 tests/docker/record.py $(P)

record-disk: ## add the states of power losses on a real kernel to tests/disk, under QEMU (P=PROGRAM or FILESYSTEM...)
	$(Q).ci/deps.sh gcc libc6-dev python3-yaml qemu-system-x86 e2fsprogs xfsprogs btrfs-progs
	$(Q)python3 tests/disk/record.py $(P)

record-controllers: ## record tests/controllers/cases.yaml on Kubernetes' controllers (P=CASE...); needs root and micromamba
	$(Q).ci/deps.sh python3-yaml iproute2 openssl
	$(Q)test -d $(BUILD)/kubernetes || micromamba create -y -q -p $(abspath $(BUILD)/kubernetes) -c conda-forge \
	  kubernetes-server=1.34 kubernetes-client=1.34 etcd
	$(Q)python3 tests/controllers/record.py $(BUILD)/kubernetes/bin $(P)

replay: all ## replay the golden seeds and compare digests
	$(Q)tests/run --build=$(OUT) golden/release $(RUN)

fuzz: $(OUT)/fuzz ## fuzz the scenario parser (N=iterations)
	$(Q)$(OUT)/fuzz $(or $(N),20000) 1 scenarios

soak: $(if $(PROCESS_OMITTED),,servers-all) ## long campaigns of every scenario, statistical tests, and check-reworded
	$(Q)tests/run soak $(RUN)
