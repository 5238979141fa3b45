/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Accounts for every value of an imported file.
 *
 * A value counts as used only after a reader has converted it (field.c). Every other value is
 * listed with its line, either as not imported or as irrelevant to a simulation. A reader can add a
 * reason to that list, but it has no way to keep a value off the list. */
#ifndef SQUALL_IMPORT_ACCOUNT_H
#define SQUALL_IMPORT_ACCOUNT_H

#include "sim/base/map.h"
#include "sim/base/vec.h"
#include "sim/input/yaml.h"

struct account {
    struct arena *arena;
    struct map states; /* by the address of a leaf */
};

/* Values that share their key and their reason. */
struct account_entry {
    const char *file;
    uint32_t line;      /* the first */
    const char *lines;  /* "line 3", "lines 3, 7-9" */
    const char *key;    /* "selector.labelSelectors"; "" for a whole document */
    const char *reason; /* NULL: no reader knows the key */
    bool is_ignored;    /* irrelevant to a simulation */
    uint32_t last_line;
};

void account_init(struct account *account, struct arena *arena);
void account_release(struct account *account);
/* A scalar, or an empty collection, has shaped the scenario. */
void account_use(struct account *account, const struct yaml_node *leaf);
bool account_is_used(const struct account *account, const struct yaml_node *leaf);
/* The values of the tree are irrelevant, unless they are used or missed. */
void account_ignore(struct account *account, const struct yaml_node *tree);
/* The unused values of the tree were not imported. If the tree is a scalar, or with `is_forced`,
 * this also applies to used values. */
void account_miss(struct account *account, const struct yaml_node *tree, const char *reason,
                  bool is_forced);
/* Appends a struct account_entry for all values of the documents that were not used. */
void account_list(const struct account *account, const struct yaml_node *documents,
                  struct vec *entries);

#endif
