/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads canonical text, the normalized scenario that a results file stores as YAML. */
#ifndef SQUALL_REPORTS_CANONICAL_H
#define SQUALL_REPORTS_CANONICAL_H

#include "sim/base/arena.h"

#include <stdint.h>

struct canonical {
    const char *key;  /* in a mapping; "" for an item of a sequence */
    const char *text; /* of a scalar, unescaped; NULL for a mapping or a sequence */
    const struct canonical *first;
    const struct canonical *next;
};

/* Parses `text` into a tree in the arena. A damaged text gives the part before the damage. */
const struct canonical *canonical_read(struct arena *arena, const char *text);
/* The node at "client.retry", or NULL. `node` may be NULL. */
const struct canonical *canonical_at(const struct canonical *node, const char *path);
/* The scalar at the path, or "" if there is none. */
const char *canonical_text(const struct canonical *node, const char *path);
/* The node on one line, for display: "[a, b]", "{a: b}". Nothing is quoted. */
const char *canonical_flow(struct arena *arena, const struct canonical *node);
uint32_t canonical_count(const struct canonical *node);

#endif
