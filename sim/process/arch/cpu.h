/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The CPU that a program sees (sim/base/virtual_cpu.h). A sensitive instruction reveals the host
 * without a fault, as cpuid and rdrand do. squall replaces it by one that faults, and emulates it.
 */
#ifndef SQUALL_PROCESS_ARCH_CPU_H
#define SQUALL_PROCESS_ARCH_CPU_H

#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <ucontext.h>

/* --------------------------------------------------------------------------------------- cpu.c */

/* Call it first after each execve(2), with the set of features. */
void arch_cpu_begin(uint64_t set);
/* True if this SENSITIVE_QUERY faults even if it is not replaced. */
bool arch_cpu_traps(const uint8_t *query);
/* The value of AT_HWCAP or AT_HWCAP2 for the program. */
uint64_t arch_cpu_capabilities(uint64_t type, uint64_t of_host);
/* Completes the SENSITIVE_QUERY at which the program has faulted. False: there is none. */
bool arch_cpu_answer(mcontext_t *machine, const siginfo_t *info);

#define ARCH_CPUINFO_BYTES 2048
/* Writes the entry of one of `count` CPUs in /proc/cpuinfo, with its empty line and a NUL. */
void arch_cpu_describe(char text[ARCH_CPUINFO_BYTES], uint32_t index, uint32_t count);

/* --------------------------------------------------------------------------------- sensitive.c */

enum arch_sensitive {
    SENSITIVE_ENTROPY, /* it reads random numbers, or is emulated with any CPU for another reason */
    SENSITIVE_QUERY,   /* it describes the CPU, and stays unchanged if programs see the host's */
};

enum arch_certainty {
    CERTAINTY_NONE,     /* the bytes are data, or a part of another instruction */
    CERTAINTY_POSSIBLE, /* they may be data, so they must not change */
    CERTAINTY_PROVEN,
};

/* Executable memory. The functions read nothing outside it, and all positions are offsets in it. */
struct arch_code {
    const uint8_t *bytes;
    size_t size;
};

/* A function from a file's tables. It is empty if the tables have none at a position. */
struct arch_function {
    size_t start;
    size_t end;
};

/* A file's read-only data, which has the jump tables of its functions. It may be empty. */
struct arch_constants {
    const uint8_t *bytes;
    size_t size;
    size_t position; /* in memory, relative to the code and modulo SIZE_MAX + 1 */
};

/* The first position at or after `from` that may have a sensitive instruction, or the size. */
size_t arch_find_sensitive(struct arch_code code, size_t from);
/* Decides about such a position. It lies in a section of code, which may also have constants. */
enum arch_certainty arch_prove_sensitive(struct arch_code code, size_t at,
                                         struct arch_function function,
                                         struct arch_constants constants);
enum arch_sensitive arch_sensitive_kind(const uint8_t *instruction);
/* It changes at most the first ARCH_SENSITIVE_BYTES. */
void arch_replace_sensitive(uint8_t *instruction);
#define ARCH_SENSITIVE_BYTES 4
/* Replaces the queries in writable code that a program has generated, and is about to enter at
 * `entry`. It changes only what is certainly code. */
void arch_replace_generated(uint8_t *bytes, size_t size, size_t entry);

#endif
