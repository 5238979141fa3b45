/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Rewrites JSON that libyaml cannot read. Lines keep their numbers. */
#ifndef SQUALL_INPUT_JSON_STREAM_H
#define SQUALL_INPUT_JSON_STREAM_H

#include "sim/base/text.h"

#define JSON_STREAM_PAIR_BYTES 12

/* Writes YAML's escape for the surrogate pair at `at`, such as \ud83d\ude80. False: it is none. */
bool json_stream_join_pair(const char *at, char escape[JSON_STREAM_PAIR_BYTES]);
/* Rewrites one JSON object as YAML, and several in a row as a sequence. Returns their number, or 0
 * if the text is something else. Then `out` is incomplete. */
uint32_t json_stream_to_yaml(const char *text, struct text *out);

#endif
