/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Fact: an immutable statement by one author. It is stored as a content-addressed blob
 * (models/merging/objects), such as
 *
 *     subject bob
 *     attribute member
 *     value staff
 *     from 1767225624000000000
 *     said 1767225625000000000
 *     by n4
 *     height 2
 *     cause 3b18e512dba79e4c8300dd08aeb37f8e728b8dad
 *
 * Its causes are the facts on the same topic that its author knew and that it supersedes. */
#ifndef SQUALL_MODELS_FACTS_FACT_H
#define SQUALL_MODELS_FACTS_FACT_H

#include "../objects/object.h"

#define FACT_CAUSES_MAX  64 /* at most one per node */
#define FACT_READERS_MAX 8

/* Text without a terminating NUL and without line breaks. */
struct word {
    const char *data;
    size_t size;
};

static inline struct word word_of(const char *text)
{
    return (struct word){text, strlen(text)};
}

static inline bool word_is(struct word word, const char *text)
{
    return word.size == strlen(text) && memcmp(word.data, text, word.size) == 0;
}

/* Times are ns since 1970. */
struct fact {
    struct word subject;
    struct word attribute;
    struct word value;
    bool is_denied; /* the fact is negated */
    sq_time from;   /* start of validity; INT64_MIN: always */
    sq_time until;  /* end of validity; INT64_MAX: never */
    sq_time said;   /* when it was stated, by the author's clock */
    struct word author;
    uint64_t session; /* session and sequence number of the client's update; 0: not from a client */
    uint64_t sequence;
    uint64_t height; /* greater than that of each cause */
    struct object_name causes[FACT_CAUSES_MAX];
    uint32_t cause_count;
    struct word readers[FACT_READERS_MAX]; /* permitted readers; none: everyone */
    uint32_t reader_count;
};

/* An empty fact that is valid at all times. */
#define FACT_EMPTY ((struct fact){.from = INT64_MIN, .until = INT64_MAX})

/* Appends the serialised fact to the object, and makes the object a blob. */
void fact_write(struct sq_env *env, const struct fact *fact, struct object *blob);
/* Parses a blob. The fact's words point into the blob. False: the blob is not a fact. */
bool fact_read(const struct object *blob, struct fact *fact);

#endif
