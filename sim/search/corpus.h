/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The corpus, `regressions.txt`: seeds that once violated a check of a scenario in the same
 * directory. It is stored with the scenarios, so users edit and merge it. A seed is one line:
 *
 *   first.yaml "nodes=3 preset=none" linearizable 0x000000000000000b key 7: a read was stale
 *
 * The fields are file, cell ("-" without a sweep), check, seed and a short reason. All other lines
 * belong to the user and are preserved. */
#ifndef SQUALL_SEARCH_CORPUS_H
#define SQUALL_SEARCH_CORPUS_H

#include "sim/base/arena.h"
#include "sim/base/text.h"
#include "sim/base/vec.h"
#include "sim/input/plan.h"

#define CORPUS_FILE "regressions.txt"

struct corpus_seed {
    const char *scenario; /* its file name, without a directory */
    const char *cell;     /* its label; "" without a sweep */
    const char *check;    /* or how the code under test died: "crash:SIGSEGV" */
    uint64_t seed;
    const char *why; /* the rest of the line */
};

struct corpus_line {
    const char *text; /* the line's text in the file */
    bool is_seed;
    struct corpus_seed seed;
};

struct corpus {
    struct arena arena;
    const char *path;
    struct vec lines; /* struct corpus_line */
    int lock;         /* descriptor; -1: none */
};

/* Parses `text`, the content of the file `path`. Fails if a line begins with a scenario name but is
 * not a valid seed line. There is then nothing to close. */
[[nodiscard]] bool corpus_parse(struct corpus *corpus, const char *path, const char *text,
                                struct err *err);
/* Reads the file in a scenario's directory, or in the directory `beside` itself. A missing file
 * gives an empty corpus. */
[[nodiscard]] bool corpus_open(struct corpus *corpus, const char *beside, struct err *err);
/* The same with an exclusive lock for writing. Other writers wait until it is closed. */
[[nodiscard]] bool corpus_open_alone(struct corpus *corpus, const char *beside, struct err *err);
void corpus_close(struct corpus *corpus);
void corpus_print(const struct corpus *corpus, struct text *text);
/* Replaces the file with the changed corpus. */
[[nodiscard]] bool corpus_write(const struct corpus *corpus, struct err *err);

/* Inserts the line in order of scenario, cell, check and seed, without moving other lines. Returns
 * false if it is already present. */
bool corpus_add(struct corpus *corpus, const struct corpus_seed *seed);

/* The part of a line that the scenario no longer has. */
enum corpus_lack { CORPUS_WHOLE, CORPUS_NO_CELL, CORPUS_NO_CHECK };
/* Finds a line's cell. A model's own invariants and crash kinds are known only when they occur, so
 * they are never reported as missing. */
enum corpus_lack corpus_find(const struct plan *plan, const struct corpus_seed *seed,
                             uint32_t *cell);
/* Describes the missing part: "cell 'nodes=5'". */
const char *corpus_name_lack(const struct corpus_seed *seed, enum corpus_lack lack,
                             struct arena *arena);
/* True if the line refers to the scenario in this file. */
bool corpus_is_about(const struct corpus_seed *seed, const char *file);

/* Puts the corpus seeds of the plan's scenario first, each once, and sets `count` to their number.
 * `is_part`: the user may have excluded cells, whose seeds are then skipped. Fails if the scenario
 * no longer has a line's cell or check, because that regression cannot be shown to pass. */
[[nodiscard]] bool corpus_begin(const struct corpus *corpus, bool is_part, struct plan *plan,
                                uint32_t *count, struct err *err);
/* Opens the corpus next to the plan's scenario and calls corpus_begin. Warns about lines whose
 * scenario file does not exist. */
[[nodiscard]] bool corpus_apply(struct plan *plan, bool is_part, uint32_t *count, struct err *err);
/* Puts one seed first in the same way. */
[[nodiscard]] bool corpus_put_first(struct plan *plan, uint64_t seed, struct err *err);

#endif
