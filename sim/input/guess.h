/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the key to write for a word that is no misspelling of a key. The word can be another tool's
 * term (guesses.def), the action of a fault, or a key that belongs elsewhere. For example,
 * 'replicas' means 'system.nodes', and 'timeout' in a load means 'client.timeout'. */
#ifndef SQUALL_INPUT_GUESS_H
#define SQUALL_INPUT_GUESS_H

#include "sim/base/arena.h"

struct guess {
    const char *key;    /* the whole path; NULL: there is no guess */
    const char *advice; /* "write 'system.nodes', as in 'system: {nodes: 3}'" */
};

/* The path of a place in a scenario without its indices and the user's names, as `squall explain`
 * takes it: "load.client" for "load.users.client". */
const char *guess_plain_path(const char *path, struct arena *arena);
/* The row of guesses.def for an unknown word in the mapping at this plain path. It outranks a
 * similar spelling. */
struct guess guess_term(const char *path, const char *word, struct arena *arena);
/* The fault that the word names, or else the key of that name which is nearest to the path. */
struct guess guess_elsewhere(const char *path, const char *word, struct arena *arena);

#endif
