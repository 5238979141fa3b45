/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Unmet requests: things that were requested and did not happen. Each makes the campaign unknown,
 * unless the scenario's `accept` list names it. Neither affects a run. */
#ifndef SQUALL_SPEC_UNMET_H
#define SQUALL_SPEC_UNMET_H

#include "sim/spec/place.h"

enum spec_unmet_kind {
#define UNMET(kind, word, description) SPEC_UNMET_##kind,
#include "sim/spec/unmet.def"
    SPEC_UNMET_KIND_COUNT
};

struct spec_unmet {
    enum spec_unmet_kind kind;
    const char *subject; /* what `accept` can name: "primary", "load.replay" */
    /* What happened, and then what to do. NULL: the request was met in this cell, which excuses the
     * same kind and subject in the other cells of the sweep. */
    const char *text;
    struct spec_place place; /* line 0: no line of the scenario */
};

/* An entry of `accept`. */
struct spec_accept {
    const char *word;    /* of unmet.def or interference.def */
    const char *subject; /* a glob pattern; "*" when the entry names only the kind */
};

/* "refused-lookup"; kind < SPEC_UNMET_KIND_COUNT. */
static inline const char *spec_unmet_word(enum spec_unmet_kind kind)
{
    static const char *const words[] = {
#define UNMET(kind, word, description) word,
#include "sim/spec/unmet.def"
    };
    return words[kind];
}

#endif
