/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The calls on a hop (request_flow.h), and their kinds.
 *
 * A call has a name from its protocol's parser, such as "HGET queue:mail:17". Each prefix of whole
 * words is a kind of that call: "", "HGET", "HGET queue", and so on. The kinds of a hop thus form a
 * tree. No parser has to guess which words are values, because a value gives a kind that does not
 * recur, or one with too many siblings. */
#ifndef SQUALL_SPEC_HOP_CALL_H
#define SQUALL_SPEC_HOP_CALL_H

#include "sim/spec/request_flow.h"

#define CALL_NAME_SIZE    96
#define CALL_ERROR_SIZE   16
#define CALL_LEVEL_HOP    0    /* the level of the kind "" */
#define CALL_LEVEL_VERB   1    /* that of "HGET" */
#define CALL_LEVELS       6    /* the whole hop, the verb, and four further words */
#define CALL_SIBLINGS_MAX 32   /* with a digit, and as many without one */
#define CALL_KINDS_MAX    2048 /* of a hop */
#define CALL_NONE         UINT32_MAX
#define CALL_ANY_KIND     0 /* the index of the kind "", which all calls of a hop have */
#define CALL_SEPARATORS   " :/.|@{}"

/* Verbs for traffic that is no request. Those of requests are in capitals. */
#define CALL_VERB_PUSH     "message" /* its channel follows */
#define CALL_VERB_STREAM   "stream"  /* replication, which has no replies */
#define CALL_VERB_UNPARSED "data"

enum call_class {
    CALL_GOOD,
    CALL_EMPTY,  /* a regular "no", such as an empty queue or HTTP 404 */
    CALL_FAILED, /* an error, or no reply */
    CALL_HELD,   /* a subscription or a blocking call was in force for this time */
    CALL_DATA,   /* a piece of a stream arrived */
};

struct hop_call {
    int64_t at_ns;              /* when the reply arrived, or the hold began */
    int64_t until_ns;           /* the same, or the end of the hold; FLOW_NEVER: it is in force */
    uint32_t next[CALL_LEVELS]; /* the index of the next call of its kind at each level */
    uint32_t connection;        /* 1 + the index of the first call on its connection */
    uint32_t sent_bytes;        /* by the caller, since the last call on that connection */
    uint16_t caller;            /* the node that opened the connection */
    uint16_t callee;
    uint16_t size; /* of CALL_DATA; at most UINT16_MAX */
    uint8_t reply; /* enum call_class */
    bool may_be_keep_alive;
};

struct call_kind {
    char name[CALL_NAME_SIZE];
    char last_error[CALL_ERROR_SIZE]; /* such as "HTTP 401"; "": no reply had one */
    uint32_t level;
    uint32_t parent; /* this and the next four are indexes, or CALL_NONE */
    uint32_t first_child;
    uint32_t next_sibling;
    uint32_t first_call;
    uint32_t last_call;
    bool has_digit;      /* in its last word */
    bool lacks_words[2]; /* by `has_digit`: it had no room for all such children */
};

struct call_words {
    const char *name;
    const char *error; /* NULL: none */
};

/* Appends a call, which must not precede the last one. Returns its index. */
uint32_t hop_call_add(struct request_flow *hop, struct call_words words, struct hop_call call);

/* NULL for CALL_NONE, and if the hop has no calls. */
static inline struct call_kind *hop_kind_at(const struct request_flow *hop, uint32_t index)
{
    return index < hop->kinds.count ? vec_at(&hop->kinds, index) : NULL;
}

/* The kind with the same name as one of another hop or run, or NULL. */
const struct call_kind *hop_kind_like(const struct request_flow *hop, const struct call_kind *kind);
/* True if one of its words stands where this hop has had too many different ones. The kind may be
 * of another hop or run. */
bool hop_kind_is_value(const struct request_flow *hop, const struct call_kind *kind);
/* True if `kind` is `wider`, or begins with its words. */
bool call_kind_is_within(const struct call_kind *kind, const struct call_kind *wider);

#endif
