/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Diagnostics: collects the errors of a scenario and prints them as compilers do,
 *
 *     bad.yaml:4:3: error: unknown key 'latancy' in 'network.default'; did you mean 'latency'?
 *         4 |   latancy: 5ms
 *           |   ^~~~~~~
 *
 * in the order of the file, each once, at most DIAG_MAX of them, then "N errors". Texts obey the
 * grammar of
 * sim/base/err.h; control characters in them print as '?'.
 *
 * Each message has a kind from sim/base/mistakes.def, which gives it a stable identifier.
 *
 * A demand is an error that a scenario would run despite. It is not reported for stored text, which
 * squall has accepted once.
 *
 * Some things that somebody writes have no effect: a partition of one node, a group that nobody
 * calls. In a sweep that is a mistake only when it is so in all cells: `system.nodes: [1, 3, 5]`
 * goes with a partition. So what is demanded between diag_begin and diag_end, of such a thing,
 * waits for diag_settle. */
#ifndef SQUALL_INPUT_DIAG_H
#define SQUALL_INPUT_DIAG_H

#include "sim/base/arena.h"
#include "sim/base/map.h"
#include "sim/base/mistakes.h"
#include "sim/spec/place.h"

#include <stdbool.h>
#include <stdio.h>

#define DIAG_MAX 20

struct diag_entry {
    struct spec_place place; /* columns count code points, from 1 */
    uint32_t width;          /* code points to underline, >= 1 */
    struct err_kind kind;
    const char *text;
};

/* Text of a file that places refer to, for the line under an error. */
struct diag_source {
    const char *file;
    const char *text;
    size_t size;
};

/* What somebody wrote to have an effect. */
struct diag_thing {
    struct diag_entry demand; /* the first about it; `text` is NULL when there is none */
    bool is_idle;             /* has no effect in this cell */
    bool has_effect;          /* in some cell */
    bool is_advisory;         /* of diag_effect */
};

struct diag {
    struct arena arena;
    struct diag_entry entries[DIAG_MAX];
    uint32_t kept;  /* entries used */
    uint32_t count; /* errors seen; more than `kept` when there were too many */
    struct diag_source *sources;
    uint32_t source_count;
    uint32_t source_capacity;
    struct diag_entry warnings[DIAG_MAX];
    uint32_t warnings_kept;
    uint32_t warning_count;
    bool ignores_demands; /* to be set for text that squall has kept itself */
    bool ignores_effects; /* diag_effect does nothing: overrides may still change the cell */
    struct map things;    /* by place, of all cells since diag_settle: struct diag_thing * */
    struct diag_thing *thing; /* that is being read; NULL: none */
};

void diag_init(struct diag *diag);
void diag_release(struct diag *diag);
/* Copies `text`, so that lines can be shown later. The same file again is ignored. */
void diag_add_source(struct diag *diag, const char *file, const char *text, size_t size);
/* A line of such a file, without its end; *size is 0 when there is none. */
const char *diag_line(const struct diag *diag, const char *file, uint32_t line, size_t *size);
/* Adds an error; place.line 0: about the file as a whole; place.file NULL: about nothing in
 * particular. Returns false, so that `return diag_error(...)` reads well. An error with the same
 * place and text is counted once. */
bool diag_error(struct diag *diag, struct spec_place place, uint32_t width, struct err_kind kind,
                const char *format, ...) __attribute__((format(printf, 5, 6)));
/* Adds a warning that is no demand: what stands there may be meant otherwise. Returns true. */
bool diag_warn(struct diag *diag, struct spec_place place, uint32_t width, struct err_kind kind,
               const char *format, ...) __attribute__((format(printf, 5, 6)));
/* Adds a demand. Returns false if it is an error at once, as it is outside of a thing. */
bool diag_demand(struct diag *diag, struct spec_place place, uint32_t width, struct err_kind kind,
                 const char *format, ...) __attribute__((format(printf, 5, 6)));
/* Any of these. */
typedef bool diag_report(struct diag *diag, struct spec_place place, uint32_t width,
                         struct err_kind kind, const char *format, ...)
    __attribute__((format(printf, 5, 6)));
/* Begins the thing that is written at the place, and gives the one around it, for diag_end. It has
 * an effect in this cell when nothing is demanded of it until then. */
struct diag_thing *diag_begin(struct diag *diag, struct spec_place place);
void diag_end(struct diag *diag, struct diag_thing *outer);
/* Records whether a value has an effect in this cell: `text` is NULL if it has, and a warning if it
 * has not. diag_settle prints the warning if no cell had an effect. `topic`
 * distinguishes several questions about one place. */
void diag_effect(struct diag *diag, struct spec_place place, uint32_t width, struct err_kind kind,
                 const char *topic, const char *text);
/* All cells are read: adds what was demanded of things that have no effect in any, and forgets all
 * things. */
void diag_settle(struct diag *diag);
/* Has an error at this very place been kept? */
bool diag_has(const struct diag *diag, struct spec_place place);
/* Prints the errors and warnings, and records them for JSON output (sim/base/diagnostics.h). */
void diag_print(const struct diag *diag, FILE *out);

#endif
