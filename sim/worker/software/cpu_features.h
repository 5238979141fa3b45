/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The features of the CPU that programs see (sim/base/virtual_cpu.h). Programs choose code by them:
 * Go orders its maps differently without AES. They are therefore an input (inputs.h) of every run
 * with programs. */
#ifndef SQUALL_WORKER_CPU_FEATURES_H
#define SQUALL_WORKER_CPU_FEATURES_H

#include "sim/base/text.h"
#include "sim/base/virtual_cpu.h"
#include "sim/spec/run.h"

#include <stdint.h>

/* The set that a run gets now. It is the host's if any program has `cpuModel: host`. */
uint64_t cpu_features_of_run(const struct run_spec *spec);
/* The set that a run gets now if it asks for the same kind of CPU as a stored run. */
uint64_t cpu_features_like(uint64_t stored);
/* The name of a bit of a set; NULL: no feature has this or a higher bit. */
const char *cpu_features_name(uint32_t bit);
/* Appends how a set differs from a stored one: "this CPU lacks aes, avx2 and adds sha_ni". */
void cpu_features_describe(uint64_t stored, uint64_t current, struct text *text);

#endif
