/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The flat form of a run_result, for pipes between a campaign and its workers. */
#ifndef SQUALL_ANALYSIS_RESULT_FLAT_H
#define SQUALL_ANALYSIS_RESULT_FLAT_H

#include "analysis/run/result.h"
#include "sim/base/err.h"
#include "sim/base/vec.h"

#include <stddef.h>

/* Appends the flat form to `out` (uint8_t items): length, version, fields, XXH3 checksum. The same
 * result gives the same bytes. */
void result_encode(const struct run_result *result, struct vec *out);
#define RESULT_HEADER_SIZE 16
/* Total size of the message that starts with these RESULT_HEADER_SIZE bytes; 0 when they do not
 * start one. */
size_t result_encoded_size(const void *header);
/* Fills an initialised `result`. False (ERR_SYSTEM) for anything that result_encode did not write:
 * `result` is then cleared. Never reads outside of [data, data + size). */
[[nodiscard]] bool result_decode(struct run_result *result, const void *data, size_t size,
                                 struct err *err);

#endif
