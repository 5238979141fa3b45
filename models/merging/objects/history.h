/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Queries on the commit graph: common ancestors, the objects that another repository lacks,
 * reachability, and recovery after a power loss. The caller releases output sets, even after an
 * error. */
#ifndef SQUALL_MODELS_OBJECTS_HISTORY_H
#define SQUALL_MODELS_OBJECTS_HISTORY_H

#include "records.h"

struct history_comparison {
    struct object_set only_left; /* commits not in the history of any `right`, newest first */
    bool has_news;               /* one of them is not a merge */
    bool is_vague;               /* a common ancestor may have been squashed */
    /* Nearest common ancestors; a criss-cross has several. Their order does not depend on which
     * side is which. */
    struct object_set nearest;
};

enum sq_status history_compare(struct repository *repository, const struct object_name *left,
                               const struct object_name *rights, uint32_t right_count,
                               struct history_comparison *comparison);

/* Summarises this history as `tip` and its first-parent ancestors at doubling distances. A
 * repository that has one of these commits needs only the later ones. */
enum sq_status history_haves(struct repository *repository, const struct object_name *tip,
                             struct object_set *haves);
/* Lists the objects reachable from `tip` that a repository with `haves` lacks. Each object comes
 * after those that it refers to, so an interrupted transfer leaves no commit without its
 * content. */
enum sq_status history_lacking(struct repository *repository, const struct object_name *tip,
                               const struct object_name *haves, uint32_t have_count,
                               struct object_set *lacking);

/* Removes the objects that no root reaches; *removed is their number. */
enum sq_status history_collect(struct repository *repository, const struct object_name *roots,
                               uint32_t root_count, uint32_t *removed);

/* Commits up to `generation` lose their parents, so each path from `tip` ends at the latest such
 * commit. Objects that become unreachable are removed. Object names do not change. */
enum sq_status history_squash(struct repository *repository, const struct object_name *tip,
                              uint64_t generation, uint32_t *removed);

/* The kinds of damage that `git fsck` finds after a power loss. */
#define HISTORY_FLAW_MAP(X)                                                                        \
    X(HISTORY_WHOLE, "git.whole", "a repository was intact when its node started")                 \
    X(HISTORY_STALE_LOCK, "git.stale-lock", "a git ref had a stale lock file from a dead process") \
    X(HISTORY_MISSING_REF, "git.missing-ref",                                                      \
      "a git ref was missing although its commits existed")                                        \
    X(HISTORY_BROKEN_REF, "git.broken-ref", "the file of a git ref contained no object hash")      \
    X(HISTORY_MISSING_OBJECT, "git.missing-object",                                                \
      "an object reachable from a git ref was missing")                                            \
    X(HISTORY_EMPTY_OBJECT, "git.empty-object",                                                    \
      "an object reachable from a git ref had a file that was empty")                              \
    X(HISTORY_TORN_OBJECT, "git.torn-object",                                                      \
      "an object reachable from a git ref had a file that was corrupt")

enum history_flaw {
#define HISTORY_FLAW_ENUM(code, name, description) code,
    HISTORY_FLAW_MAP(HISTORY_FLAW_ENUM)
#undef HISTORY_FLAW_ENUM
        HISTORY_FLAW_COUNT
};

struct history_recovery {
    struct object_name tip; /* new target of the ref; none: no commit is left */
    enum history_flaw flaw; /* the first flaw found */
    struct object_name object;
    bool is_replaced; /* the ref was moved */
    uint32_t removed; /* number of objects removed */
};

/* Startup recovery: reads every object reachable from the ref. If any is damaged, moves the ref to
 * the newest intact commit, as an operator without another copy would. Then removes unreachable
 * objects, so that every remaining object file is intact. Reports the probes above. A disk error
 * such as SQ_E_IO may be transient, so it leaves everything unchanged. */
enum sq_status history_recover(struct repository *repository, const char *ref,
                               struct history_recovery *recovery);

#endif
