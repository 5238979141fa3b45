/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Node state of model `content`, shared by the files of this directory. */
#ifndef SQUALL_MODELS_CONTENT_CONTENT_H
#define SQUALL_MODELS_CONTENT_CONTENT_H

#include "../../sqlite/sessions.h"
#include "edition.h"

#define CONTENT_NODES_MAX 64

enum content_option {
    CONTENT_FIND_BY,
    CONTENT_HOLDERS,
    CONTENT_ASK_FIRST,
    CONTENT_ASK_NEXT,
    CONTENT_CHECKED,
    CONTENT_KEEP,
    CONTENT_POINTER_LIFE,
    CONTENT_STALE_READS,
    CONTENT_WARM,
    CONTENT_LEVELS,
    CONTENT_OPTION_COUNT,
};

enum content_find_by { CONTENT_BY_NAME, CONTENT_BY_PLACE };
enum content_ask_first { CONTENT_FIRST_LISTED, CONTENT_FIRST_RANDOM, CONTENT_FIRST_FASTEST };

struct question;
struct job;

struct content {
    struct sq_env *env;
    struct repository *repository;
    struct object_name newest; /* the commit of the newest edition that this node knows */
    struct object_name root;   /* its tree; none: there is no edition */
    uint64_t edition;          /* its edition number, from 1 */
    sq_time asked_at; /* when the publisher was last queried for the newest edition, if ever */
    bool has_asked;
    bool is_lying;
    uint32_t reads; /* reads in progress */
    struct sessions sessions;
    struct question *questions;             /* queries awaiting a response */
    uint64_t numbers;                       /* ids assigned to queries and their timers so far */
    sq_time answered_in[CONTENT_NODES_MAX]; /* last response time of each node */
    struct job *first;                      /* write queue, in order */
    struct job *last;
    uint32_t job_count;
    sq_fiber writer;
};

int64_t content_option(const struct content *content, enum content_option which);
void content_count(const struct content *content, const char *name);
/* Is this member of the group a designated holder of the object? */
bool content_holds(const struct content *content, uint32_t member, const struct object_name *name);

/* ------------------------------------------------------------------------------ providers.c */

/* All but the last two functions block the calling fiber. SQ_E_UNAVAILABLE: no queried node had the
 * object or responded in time. */

/* Fetches the named object from any node that has it. */
enum sq_status providers_fetch(struct content *content, const struct object_name *name,
                               struct object *object);
/* Fetches the commit of the newest edition from the publisher. */
enum sq_status providers_newest(struct content *content, struct object *commit);
/* Fetches the blob of a key from the publisher, without verifying it. */
enum sq_status providers_look(struct content *content, uint64_t key, struct object *blob);
/* Sends new objects to their holders. */
void providers_spread(struct content *content, const struct object_set *made);
void providers_hear(struct content *content, uint32_t member, const void *data, size_t size);
void providers_alarm(struct content *content, uint64_t number);
void providers_describe(const void *data, size_t size, char *text, size_t room);

/* -------------------------------------------------------------------------------- content.c */

/* Resolves the key's path to its blob. SQ_E_KEY_NOT_FOUND: there is no such key. With `may_ask`,
 * missing objects are fetched from other nodes. */
enum sq_status content_find(struct content *content, uint64_t key, bool may_ask,
                            struct object *blob);
/* Makes the writer fiber store an object received from another node. */
void content_keep(struct content *content, const struct object *object);

#endif
