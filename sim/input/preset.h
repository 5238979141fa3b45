/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Presets of `client.retry.preset`: the policies that well-known clients come with, each with all
 * its numbers and where they are from. One table, from which scenarios are expanded and `squall
 * explain preset` is printed. */
#ifndef SQUALL_INPUT_PRESET_H
#define SQUALL_INPUT_PRESET_H

#include "sim/base/err.h"
#include "sim/input/yaml.h"

#include <stdint.h>
#include <stdio.h>

struct preset {
    const char *name;
    const char *rule;   /* a sentence: what is sent again, what stops it, and who says so */
    const char *source; /* what it is, and whose numbers these are */
    const char *keys;   /* of a client, as YAML: time-outs, a whole `retry`, blocks that it needs */
    const char *first;  /* the same with `presets: 1`; NULL: nothing differs */
    uint32_t attempts_max; /* a larger maxAttempts counts as this; 0: as it is */
};

/* "|none|naive|...": for the schema. */
extern const char preset_choices[];

/* The index-th preset; NULL past the end. */
const struct preset *preset_at(uint32_t index);
/* NULL for an unknown name. */
const struct preset *preset_find(const char *name);
/* The keys, as they are now or as they were in version 1. */
const char *preset_keys(const struct preset *preset, bool is_first);
/* The client keys that the preset of this `retry` mapping (NULL: absent) supplies, in the version
 * that the scenario `root` selects. NULL: it names no known one. */
const struct yaml_node *preset_tree(const struct yaml_node *root, const struct yaml_node *retry,
                                    struct arena *arena);
/* `squall explain preset` (name NULL: all of them, a line each) and `preset.NAME`. */
bool preset_explain(const char *name, FILE *out, struct err *err);
/* The HTTP statuses that the real client retries, separated by spaces, such as "429 5xx". NULL:
 * they follow from the preset's `retryOn`. */
const char *preset_http_statuses(const struct preset *preset);

#endif
