/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Internal interface of model `tree`: the store, on the first node of the group, and the watchers,
 * on the other nodes. */
#ifndef SQUALL_MODELS_TREE_TREE_H
#define SQUALL_MODELS_TREE_TREE_H

#include "../cells.h"
#include "../objects/history.h"

#define TREE_NODES_MAX 64

enum tree_option {
    TREE_STRATEGY,
    TREE_TYPE,
    TREE_MERGE_VALUES,
    TREE_STEP_TIME,
    TREE_OPEN_MAX,
    TREE_FSYNC,
    TREE_KEEP_WATCHES,
    TREE_INTERVAL,
    TREE_OPTION_COUNT,
};

enum tree_strategy { TREE_SET, TREE_TEST_AND_SET, TREE_MERGE };

/* A state of the whole store. */
struct revision {
    struct object_name commit;
    struct object_name tree;
    uint64_t number;       /* from 1, the empty revision; 0: none */
    uint64_t transactions; /* transactions that this process committed up to this revision */
    uint64_t lost;         /* how many of them 'set' has overwritten */
};

struct transaction;

/* The store's state for one watcher. */
struct watch {
    bool is_registered;
    bool is_new;              /* the watcher has requested the watch */
    bool fires;               /* send an event even if nothing has changed */
    bool is_heard;            /* the in-flight event was acknowledged */
    bool asks;                /* the watcher has polled for pending changes */
    uint64_t event;           /* the in-flight event; 0: none */
    struct revision told;     /* all changes up to this revision were acknowledged */
    struct revision telling;  /* the revision that the in-flight event delivers */
    struct object_name noted; /* the commit recorded on disk as delivered */
};

struct store {
    struct sq_env *env;
    struct repository *repository;
    const struct merge_type *type;
    struct revision first; /* the empty revision */
    struct revision head;
    uint32_t open;                   /* number of open transactions */
    struct transaction *first_ended; /* finished transactions that wait for the writer, in order */
    struct transaction *last_ended;
    struct watch watches[TREE_NODES_MAX]; /* by index in the group */
    uint64_t events;
    bool is_late; /* `interval` has passed since the watches were last served */
    sq_fiber writer;
};

/* A watcher. It keeps a copy of the subtree below its path, built only from events. */
struct watcher {
    struct object copy;
    uint64_t event; /* the last event received; 0: none yet */
    uint64_t seen;  /* the revision number after that event */
};

static inline int64_t tree_option(const struct sq_env *env, enum tree_option which)
{
    return env->options[which].number;
}

static inline void tree_count(struct sq_env *env, const char *counter, uint64_t more)
{
    if (more > 0) {
        env->trace->see(env, SQ_SEE_COUNTER, more, 0, 0, counter);
    }
}

/* --------------------------------------------------------- transactions.c */

/* Starts a transaction on its own fiber. The response is sent when it ends. */
void transactions_begin(struct store *store, const struct sq_kv_request *request, const void *steps,
                        struct sq_reply_to to);
/* Commits or aborts the finished transactions. Runs on the writer fiber. */
void transactions_commit(struct store *store);
/* Finds the subtree of a group member's domain in `tree`. *content is its name; none: empty. */
enum sq_status transactions_look(const struct store *store, const struct object_name *tree,
                                 uint32_t member, struct object_name *content);

/* ----------------------------------------------------------------- tree.c */

/* Makes `head` the store's newest revision. */
void store_adopt(struct store *store, struct revision head);

/* -------------------------------------------------------------- watches.c */

/* Store side: loads the registered watches. */
void watches_recover(struct store *store);
/* Sends pending events and records delivered ones on disk. Runs on the writer fiber. */
void watches_serve(struct store *store);
void watches_hear(struct store *store, uint32_t member, const void *data, size_t size);
/* Watcher side: handles a message from the store. */
void watcher_hear(struct sq_env *env, struct watcher *watcher, const void *data, size_t size);
/* Requests a watch, or polls for undelivered changes. */
void watcher_ask(struct sq_env *env, const struct watcher *watcher);
void watches_describe(const void *data, size_t size, char *text, size_t room);

#endif
