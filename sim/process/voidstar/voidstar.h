/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The functions of libvoidstar.so, which the Antithesis SDKs and instrumented programs call. The
 * library has no libc and no relocations, so it loads under glibc and musl. It keeps no descriptor
 * and no buffer, so fork(2) and threads need no care.
 *
 * The same file is the program $ANTITHESIS_STOP_FAULTS. */
#ifndef SQUALL_PROCESS_VOIDSTAR_H
#define SQUALL_PROCESS_VOIDSTAR_H

#include <stddef.h>
#include <stdint.h>

/* Passes one JSON object to sim/host/program/assertions.h. */
void fuzz_json_data(const char *data, size_t size);
void fuzz_json_data_unfilterable(const char *data, size_t size);
void fuzz_flush(void);

/* These draw from the node's simulated entropy, which the seed determines. */
uint64_t fuzz_get_random(void);
int fuzz_getchar(void);
bool fuzz_coin_flip(void);

/* Older SDKs look these up. The messages go to standard error, and the name is ignored. */
void fuzz_info_message(const char *message);
void fuzz_error_message(const char *message);
void fuzz_set_source_name(const char *name);
[[noreturn]] void fuzz_exit(int status);

/* Coverage does not guide squall, so these ask the program not to report an edge again.
 * init_coverage_module returns the number of the module's first edge. */
size_t init_coverage_module(size_t edge_count, const char *symbols);
bool notify_coverage(size_t edge);
/* Version 2 of the interface. A lease lets the program skip a number of reports, until the
 * generation changes. It never does. */
uint64_t instrumentation_max_abi_version(void);
uint64_t instrumentation_request_abi_version(uint64_t requested);
uint64_t notify_coverage_v2(size_t edge, uint64_t hits);
const uint64_t *coverage_lease_generation_addr(void);
/* NOLINTBEGIN(*-reserved-identifier,cert-dcl*): LLVM's SanitizerCoverage defines the names. */
void __sanitizer_cov_pcs_init(const uintptr_t *first, const uintptr_t *end);
void __sanitizer_cov_trace_pc_guard_init(uint32_t *first, const uint32_t *end);
void __sanitizer_cov_trace_pc_guard(uint32_t *guard);
void __sanitizer_cov_trace_pc_guard_internal(uint32_t *guard, uint64_t edge);
/* NOLINTEND(*-reserved-identifier,cert-dcl*) */

#endif
