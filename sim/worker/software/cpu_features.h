/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The features of the host's CPU. Programs read them with an instruction that squall cannot
 * intercept, and choose code by them: Go orders its maps differently without AES. They are
 * therefore an input (inputs.h) of every run with programs. */
#ifndef SQUALL_WORKER_CPU_FEATURES_H
#define SQUALL_WORKER_CPU_FEATURES_H

#include "sim/base/text.h"

#include <stdint.h>

/* Returns a set with one bit for each feature. */
uint64_t cpu_features_of_host(void);
/* The name of a bit of a set; NULL: no feature has this or a higher bit. */
const char *cpu_features_name(uint32_t bit);
/* Appends how the host differs from a stored set: "this CPU lacks aes, avx2 and adds sha_ni". */
void cpu_features_describe(uint64_t stored, struct text *text);

#endif
