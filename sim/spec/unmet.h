/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Unmet requests: things that were requested and did not happen. Each makes the campaign unknown,
 * unless the scenario's `accept` list names it. Neither affects a run. */
#ifndef SQUALL_SPEC_UNMET_H
#define SQUALL_SPEC_UNMET_H

#include "sim/spec/place.h"

struct spec_unmet {
    uint32_t kind;       /* enum interference_kind, which most includers of this file do not need */
    const char *subject; /* what `accept` can name: "primary", "load.replay" */
    /* What happened, and then what to do. NULL: the request was met in this cell, which excuses the
     * same kind and subject in the other cells of the sweep. */
    const char *text;
    struct spec_place place; /* line 0: no line of the scenario */
};

/* An entry of `accept`. */
struct spec_accept {
    const char *word;    /* of doubt.def */
    const char *subject; /* a glob pattern; "*" when the entry names only the kind */
};

#endif
