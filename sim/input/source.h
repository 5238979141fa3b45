/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decodes a scenario file for the YAML parser, and explains parse errors. */
#ifndef SQUALL_INPUT_SOURCE_H
#define SQUALL_INPUT_SOURCE_H

#include "sim/base/text.h"
#include "sim/input/diag.h"

#include <stddef.h>

/* The limit allows for an access log, which becomes part of its scenario's text. */
#define SOURCE_BYTES_MAX   ((size_t)64 << 20)
#define SOURCE_ANCHORS_MAX 1000

struct source {
    const char *text;
    size_t size;
};

/* Converts a file's bytes (UTF-8, or UTF-16 with a byte order mark) to UTF-8 without
 * one, in the original bytes or a copy in `arena`. On failure `diag` has the reason. */
bool source_decode(const char *file, struct source *source, struct arena *arena, struct diag *diag);
/* Reads a whole file of at most `limit` bytes, and makes it UTF-8 in the same way. `content` must
 * be empty. False: `diag` says why. */
bool source_load(const char *file, size_t limit, struct text *content, struct diag *diag);
/* Like source_decode. It also adds the text to the diag's sources and rejects binary data. */
bool source_read(const char *file, struct source *source, struct arena *arena, struct diag *diag);

/* Reports a plain key at `place` that begins with a lookalike of a space, or contains a
 * lookalike of a colon. Returns true if it reported the key. */
bool source_explain_key(struct spec_place place, const char *text, struct diag *diag);

/* Explains libyaml's error `problem` at `place` by a common character that YAML rejects, such as a
 * tab or a no-break space. Returns false if there is none. */
bool source_explain(struct spec_place place, const char *problem, struct diag *diag);

#endif
