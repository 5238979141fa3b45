/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Corpus: `regressions.txt`, the seeds that once broke a check of a scenario in the same folder. It
 * is kept with the scenarios, so people edit it and merge it: a line is a seed,
 *
 *     first.yaml "nodes=3 preset=none" linearizable 0x000000000000000b key 7: a read was stale
 *
 * which is file, cell ("-" without a sweep), check, seed and a word of why. All other lines are the
 * user's, and stay as they are. */
#ifndef SQUALL_CAMPAIGN_CORPUS_H
#define SQUALL_CAMPAIGN_CORPUS_H

#include "sim/base/arena.h"
#include "sim/base/text.h"
#include "sim/base/vec.h"
#include "sim/input/plan.h"

#define CORPUS_FILE "regressions.txt"

struct corpus_seed {
    const char *scenario; /* name of its file, without a folder */
    const char *cell;     /* its label; "" without a sweep */
    const char *check;    /* or how the code under test died: "crash:SIGSEGV" */
    uint64_t seed;
    const char *why; /* the rest of the line */
};

struct corpus_line {
    const char *text; /* as it stands in the file */
    bool is_seed;
    struct corpus_seed seed;
};

struct corpus {
    struct arena arena;
    const char *path;
    struct vec lines; /* struct corpus_line */
    int lock;         /* descriptor; -1: none */
};

/* Reads `text`, which is that of the file `path`. False: a line that begins with the name of a
 * scenario is no seed of it; there is nothing to close. */
bool corpus_parse(struct corpus *corpus, const char *path, const char *text, struct err *err);
/* Reads the file in the folder of a scenario, or in the folder `beside` itself. None is there: the
 * corpus is empty. */
bool corpus_open(struct corpus *corpus, const char *beside, struct err *err);
/* The same for who is going to write it: whoever else wants that waits until it is closed. */
bool corpus_open_alone(struct corpus *corpus, const char *beside, struct err *err);
void corpus_close(struct corpus *corpus);
void corpus_print(const struct corpus *corpus, struct text *text);
/* Puts what was changed into the file's place. */
bool corpus_write(const struct corpus *corpus, struct err *err);

/* Adds the line where it belongs in the order of scenario, cell, check and seed; all others stay
 * where they are. False: it is there already. */
bool corpus_add(struct corpus *corpus, const struct corpus_seed *seed);

/* What the scenario no longer has of a line. */
enum corpus_lack { CORPUS_WHOLE, CORPUS_NO_CELL, CORPUS_NO_CHECK };
/* Finds the cell that a line is about. A model's own invariants, and ways to die, are known only
 * when they happen: these are never missed. */
enum corpus_lack corpus_find(const struct plan *plan, const struct corpus_seed *seed,
                             uint32_t *cell);
/* That in words: "cell 'nodes=5'". */
const char *corpus_name_lack(const struct corpus_seed *seed, enum corpus_lack lack,
                             struct arena *arena);
/* Is the line about the scenario in this file? */
bool corpus_is_about(const struct corpus_seed *seed, const char *file);

/* Puts the seeds of the plan's scenario before all others, each once; `count`: how many they are.
 * `is_part`: a cell may be missing because the user left it out, and then its seeds are. False: the
 * scenario has lost what a line is about, so nobody could say that it passes. */
bool corpus_begin(const struct corpus *corpus, bool is_part, struct plan *plan, uint32_t *count,
                  struct err *err);
/* Opens the corpus next to the plan's scenario and calls corpus_begin. Warns about lines whose
 * scenario file does not exist. */
bool corpus_apply(struct plan *plan, bool is_part, uint32_t *count, struct err *err);

#endif
