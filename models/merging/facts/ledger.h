/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Ledger: the in-memory index of all facts that a node knows, which determines the facts that hold.
 * It only grows, so two ledgers with the same facts agree, whatever the order of arrival.
 *
 * A topic is a set of competing facts. For the attribute "value", a subject has one value at a
 * time. For any other attribute it can have many values, each a separate topic. Facts within a
 * topic are ordered by their causes, or by their authors' clocks (last writer wins). */
#ifndef SQUALL_MODELS_FACTS_LEDGER_H
#define SQUALL_MODELS_FACTS_LEDGER_H

#include "fact.h"

#define LEDGER_NONE UINT32_MAX

enum ledger_order { LEDGER_BY_CAUSES, LEDGER_BY_CLOCKS };

/* A fact as stored in the ledger, with words replaced by term numbers. */
struct known {
    uint32_t subject;
    uint32_t attribute;
    uint32_t value;
    uint32_t author;
    uint32_t topic;
    uint32_t before;      /* the previously learned fact of the same topic */
    uint32_t first_cause; /* causes and readers are ranges of `links` */
    uint32_t cause_count;
    uint32_t first_reader;
    uint32_t reader_count;
    bool is_denied;
    bool is_replaced; /* superseded by an author that knew it */
    bool is_counted;
    bool is_marked;
    uint64_t height;
    sq_time from;
    sq_time until;
    sq_time said;
    sq_time learned; /* when this node learned it, by its own clock */
};

struct topic {
    uint32_t last;   /* the fact learned last */
    uint32_t latest; /* the latest fact by the authors' clocks */
    uint32_t heads;  /* number of facts not superseded */
};

/* Outcomes of one author's updates. Each update is counted once, at its first outcome. */
struct ledger_fate {
    uint64_t lost;      /* not visible to readers, although no later update had seen it */
    uint64_t overruled; /* subset of `lost`: readers get an already superseded fact */
    uint64_t beside;    /* concurrent with another update: readers get both */
    uint32_t last_lost; /* the last fact counted in `lost` */
};

struct numbers {
    uint32_t *items;
    uint32_t count;
    uint32_t capacity;
};

struct ledger {
    struct sq_env *env;
    enum ledger_order order;
    uint32_t self; /* the author whose updates `fate` tracks, or LEDGER_NONE */
    struct ledger_fate fate;
    struct object_set names; /* names of the facts, in the order of `facts` */
    struct known *facts;     /* in causal order */
    uint32_t capacity;
    struct numbers links;
    struct object_set topic_names; /* names of the topics, in the order of `topics` */
    struct topic *topics;
    uint32_t topic_capacity;
    struct object_set updates; /* client updates, by session and sequence number */
    struct object_set terms;
    struct numbers term_ends; /* end offset of each term in `text` */
    struct object text;
};

void ledger_init(struct ledger *ledger, struct sq_env *env, enum ledger_order order);
void ledger_release(struct ledger *ledger);

/* Interns a word: equal words get the same term number. */
uint32_t ledger_term(struct ledger *ledger, struct word word);
/* The NUL-terminated word of a term. Valid until the next new word is interned. */
struct word ledger_word(const struct ledger *ledger, uint32_t term);

/* Adds a fact, unless it is already known. Its causes must be known. */
void ledger_learn(struct ledger *ledger, const struct object_name *name, const struct fact *fact,
                  sq_time now);
bool ledger_has_update(struct ledger *ledger, uint64_t session, uint64_t sequence);

/* The topic that a fact belongs to. LEDGER_NONE: the topic is unknown. */
uint32_t ledger_topic(struct ledger *ledger, uint32_t subject, uint32_t attribute, uint32_t value);
/* The topic's facts that are not superseded, at most FACT_CAUSES_MAX. They become the causes of the
 * next fact on the topic. */
void ledger_heads(const struct ledger *ledger, uint32_t topic, struct numbers *heads);
/* The topic's latest fact; among concurrent ones, that of the greatest height. LEDGER_NONE: no fact
 * holds, or it has restricted readers. */
uint32_t ledger_last(const struct ledger *ledger, uint32_t topic);

struct ledger_view {
    sq_time at;      /* valid time */
    sq_time known;   /* use only the facts that this node knew then; INT64_MAX: now */
    uint32_t reader; /* the querying reader; LEDGER_NONE: anyone */
};

/* Adds to `held` the facts that hold in the view and are visible to its reader. */
void ledger_hold(struct ledger *ledger, const struct ledger_view *view, struct numbers *held);

/* Hashes arbitrary bytes to an object name. */
struct object_name ledger_hash(const void *data, size_t size);

void numbers_add(struct sq_env *env, struct numbers *numbers, uint32_t number);

#endif
