/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A fact holds at an instant if it is valid then (from .. until) and no other fact of its topic
 * that is valid then supersedes it. A fact superseded only for other times still holds: after a
 * deputy's week in office, the original holder is back.
 *
 * Terms, topics and updates are looked up by a 160-bit hash, in the sets used for object names
 * (models/merging/objects). */
#include "ledger.h"

#include "../../shared/checksum.h"

struct object_name ledger_hash(const void *data, size_t size)
{
    const uint64_t sums[3] = {checksum_bytes(1, data, size), checksum_bytes(2, data, size),
                              checksum_bytes(3, data, size)};
    struct object_name name;
    memcpy(name.bytes, sums, sizeof(name.bytes));
    return name;
}

void numbers_add(struct sq_env *env, struct numbers *numbers, uint32_t number)
{
    if (numbers->count == numbers->capacity) {
        numbers->capacity = numbers->capacity == 0 ? 16 : 2 * numbers->capacity;
        numbers->items =
            env->mem->realloc(env, numbers->items, numbers->capacity * sizeof(*numbers->items));
    }
    numbers->items[numbers->count++] = number;
}

void ledger_init(struct ledger *ledger, struct sq_env *env, enum ledger_order order)
{
    *ledger = (struct ledger){.env = env, .order = order, .self = LEDGER_NONE};
}

void ledger_release(struct ledger *ledger)
{
    struct sq_env *env = ledger->env;
    object_set_release(env, &ledger->names);
    object_set_release(env, &ledger->topic_names);
    object_set_release(env, &ledger->updates);
    object_set_release(env, &ledger->terms);
    object_release(env, &ledger->text);
    env->mem->free(env, ledger->facts);
    env->mem->free(env, ledger->topics);
    env->mem->free(env, ledger->links.items);
    env->mem->free(env, ledger->term_ends.items);
}

/* ------------------------------------------------------------------------------------------ words
 */

uint32_t ledger_term(struct ledger *ledger, struct word word)
{
    const struct object_name name = ledger_hash(word.data, word.size);
    const uint32_t count = ledger->terms.count;
    const uint32_t term = object_set_add(ledger->env, &ledger->terms, &name);
    if (term == count) {
        object_append(ledger->env, &ledger->text, word.data, word.size);
        object_append(ledger->env, &ledger->text, "", 1);
        numbers_add(ledger->env, &ledger->term_ends, (uint32_t)ledger->text.size);
    }
    return term;
}

struct word ledger_word(const struct ledger *ledger, uint32_t term)
{
    const uint32_t begin = term == 0 ? 0 : ledger->term_ends.items[term - 1];
    return (struct word){(const char *)ledger->text.data + begin,
                         ledger->term_ends.items[term] - begin - 1};
}

/* ------------------------------------------------------------------------------------------ topics
 */

static struct object_name topic_name(const struct ledger *ledger, uint32_t subject,
                                     uint32_t attribute, uint32_t value)
{
    const bool is_single = word_is(ledger_word(ledger, attribute), "value");
    const uint32_t key[3] = {subject, attribute, is_single ? LEDGER_NONE : value};
    return ledger_hash(key, sizeof(key));
}

uint32_t ledger_topic(struct ledger *ledger, uint32_t subject, uint32_t attribute, uint32_t value)
{
    const struct object_name name = topic_name(ledger, subject, attribute, value);
    return object_set_find(&ledger->topic_names, &name);
}

/* Returns the topic of a fact, and creates it if necessary. */
static uint32_t open_topic(struct ledger *ledger, const struct known *fact)
{
    struct sq_env *env = ledger->env;
    const struct object_name name = topic_name(ledger, fact->subject, fact->attribute, fact->value);
    const uint32_t count = ledger->topic_names.count;
    const uint32_t topic = object_set_add(env, &ledger->topic_names, &name);
    if (topic == count) {
        if (topic == ledger->topic_capacity) {
            ledger->topic_capacity = topic == 0 ? 16 : 2 * topic;
            ledger->topics = env->mem->realloc(env, ledger->topics,
                                               ledger->topic_capacity * sizeof(*ledger->topics));
        }
        ledger->topics[topic] = (struct topic){LEDGER_NONE, LEDGER_NONE, 0};
    }
    return topic;
}

/* Is the fact newer by its timestamp? Every node gets the same result. */
static bool is_later(const struct ledger *ledger, uint32_t fact, uint32_t other)
{
    if (other == LEDGER_NONE || ledger->facts[fact].said != ledger->facts[other].said) {
        return other == LEDGER_NONE || ledger->facts[fact].said > ledger->facts[other].said;
    }
    return object_name_compare(&ledger->names.entries[fact].name,
                               &ledger->names.entries[other].name) > 0;
}

void ledger_heads(const struct ledger *ledger, uint32_t topic, struct numbers *heads)
{
    const uint32_t begin = heads->count;
    const uint32_t count = topic == LEDGER_NONE ? 0 : ledger->topics[topic].heads;
    uint32_t at = topic == LEDGER_NONE ? LEDGER_NONE : ledger->topics[topic].last;
    while (heads->count - begin < count && heads->count - begin < FACT_CAUSES_MAX) {
        if (!ledger->facts[at].is_replaced) {
            numbers_add(ledger->env, heads, at);
        }
        at = ledger->facts[at].before;
    }
}

/* Is the fact visible to a reader of the topic's latest state? */
static bool is_shown(const struct ledger *ledger, uint32_t fact)
{
    return ledger->order == LEDGER_BY_CAUSES
               ? !ledger->facts[fact].is_replaced
               : ledger->topics[ledger->facts[fact].topic].latest == fact;
}

uint32_t ledger_last(const struct ledger *ledger, uint32_t topic)
{
    struct numbers heads = {0};
    uint32_t last = LEDGER_NONE;
    if (topic != LEDGER_NONE && ledger->order == LEDGER_BY_CLOCKS) {
        numbers_add(ledger->env, &heads, ledger->topics[topic].latest);
    } else {
        ledger_heads(ledger, topic, &heads);
    }
    for (uint32_t i = 0; i < heads.count; i++) {
        const uint32_t head = heads.items[i];
        const struct known *fact = &ledger->facts[head];
        const struct known *other = last == LEDGER_NONE ? NULL : &ledger->facts[last];
        if (fact->is_denied || fact->reader_count > 0) {
            continue;
        }
        if (other == NULL || fact->height > other->height ||
            (fact->height == other->height &&
             object_name_compare(&ledger->names.entries[head].name,
                                 &ledger->names.entries[last].name) > 0)) {
            last = head;
        }
    }
    ledger->env->mem->free(ledger->env, heads.items);
    return last;
}

/* --------------------------------------------------------------------------------------- learning
 */

/* Updates the outcomes of the followed author's facts in this topic. */
static void follow(struct ledger *ledger, uint32_t topic)
{
    const uint32_t latest = ledger->topics[topic].latest;
    struct numbers heads = {0};
    if (ledger->topics[topic].heads == 1 && is_shown(ledger, ledger->topics[topic].last)) {
        return; /* nearly always */
    }
    ledger_heads(ledger, topic, &heads);
    for (uint32_t i = 0; i < heads.count; i++) {
        struct known *fact = &ledger->facts[heads.items[i]];
        const bool is_lost = !is_shown(ledger, heads.items[i]);
        if (fact->author != ledger->self || fact->is_counted || (!is_lost && heads.count == 1)) {
            continue;
        }
        fact->is_counted = true;
        ledger->fate.lost += is_lost;
        ledger->fate.last_lost = is_lost ? heads.items[i] : ledger->fate.last_lost;
        ledger->fate.overruled += is_lost && ledger->facts[latest].is_replaced;
        ledger->fate.beside += !is_lost && ledger->order == LEDGER_BY_CAUSES;
    }
    ledger->env->mem->free(ledger->env, heads.items);
}

static void link_causes(struct ledger *ledger, const struct fact *fact, struct known *known)
{
    known->first_cause = ledger->links.count;
    for (uint32_t i = 0; i < fact->cause_count; i++) {
        const uint32_t cause = object_set_find(&ledger->names, &fact->causes[i]);
        if (cause != LEDGER_NONE) {
            numbers_add(ledger->env, &ledger->links, cause);
            struct known *replaced = &ledger->facts[cause];
            ledger->topics[replaced->topic].heads -= !replaced->is_replaced;
            replaced->is_replaced = true;
        }
    }
    known->cause_count = ledger->links.count - known->first_cause;
    known->first_reader = ledger->links.count;
    for (uint32_t i = 0; i < fact->reader_count; i++) {
        numbers_add(ledger->env, &ledger->links, ledger_term(ledger, fact->readers[i]));
    }
    known->reader_count = fact->reader_count;
}

static struct object_name update_name(uint64_t session, uint64_t sequence)
{
    const uint64_t key[2] = {session, sequence};
    return ledger_hash(key, sizeof(key));
}

bool ledger_has_update(struct ledger *ledger, uint64_t session, uint64_t sequence)
{
    const struct object_name name = update_name(session, sequence);
    return object_set_has(&ledger->updates, &name);
}

void ledger_learn(struct ledger *ledger, const struct object_name *name, const struct fact *fact,
                  sq_time now)
{
    struct sq_env *env = ledger->env;
    if (object_set_has(&ledger->names, name)) {
        return;
    }
    struct known known = {.subject = ledger_term(ledger, fact->subject),
                          .attribute = ledger_term(ledger, fact->attribute),
                          .value = ledger_term(ledger, fact->value),
                          .author = ledger_term(ledger, fact->author),
                          .is_denied = fact->is_denied,
                          .height = fact->height,
                          .from = fact->from,
                          .until = fact->until,
                          .said = fact->said,
                          .learned = now};
    known.topic = open_topic(ledger, &known);
    link_causes(ledger, fact, &known);
    const uint32_t index = object_set_add(env, &ledger->names, name);
    if (index == ledger->capacity) {
        ledger->capacity = index == 0 ? 64 : 2 * index;
        ledger->facts =
            env->mem->realloc(env, ledger->facts, ledger->capacity * sizeof(*ledger->facts));
    }
    struct topic *topic = &ledger->topics[known.topic];
    known.before = topic->last;
    ledger->facts[index] = known;
    topic->last = index;
    topic->heads++;
    topic->latest = is_later(ledger, index, topic->latest) ? index : topic->latest;
    if (fact->session != 0) {
        const struct object_name update = update_name(fact->session, fact->sequence);
        object_set_add(env, &ledger->updates, &update);
    }
    follow(ledger, known.topic);
}

/* -------------------------------------------------------------------------------- facts that hold
 */

static bool may_know(const struct ledger *ledger, const struct known *fact, uint32_t reader)
{
    for (uint32_t i = 0; i < fact->reader_count; i++) {
        if (ledger->links.items[fact->first_reader + i] == reader) {
            return true;
        }
    }
    return fact->reader_count == 0;
}

/* Marks the superseded facts, from the newest to the oldest, and adds the others. */
static void hold_by_causes(struct ledger *ledger, const struct ledger_view *view, uint32_t last,
                           struct numbers *held)
{
    for (uint32_t at = last; at != LEDGER_NONE; at = ledger->facts[at].before) {
        struct known *fact = &ledger->facts[at];
        const bool is_about =
            fact->learned <= view->known && fact->from <= view->at && view->at < fact->until;
        for (uint32_t i = 0; (is_about || fact->is_marked) && i < fact->cause_count; i++) {
            ledger->facts[ledger->links.items[fact->first_cause + i]].is_marked = true;
        }
        if (is_about && !fact->is_marked && !fact->is_denied) {
            numbers_add(ledger->env, held, at);
        }
        fact->is_marked = false;
    }
}

static void hold_by_clocks(struct ledger *ledger, const struct ledger_view *view, uint32_t last,
                           struct numbers *held)
{
    uint32_t latest = LEDGER_NONE;
    for (uint32_t at = last; at != LEDGER_NONE; at = ledger->facts[at].before) {
        const struct known *fact = &ledger->facts[at];
        if (fact->learned <= view->known && fact->from <= view->at && view->at < fact->until &&
            is_later(ledger, at, latest)) {
            latest = at;
        }
    }
    if (latest != LEDGER_NONE && !ledger->facts[latest].is_denied) {
        numbers_add(ledger->env, held, latest);
    }
}

void ledger_hold(struct ledger *ledger, const struct ledger_view *view, struct numbers *held)
{
    for (uint32_t topic = 0; topic < ledger->topic_names.count; topic++) {
        const uint32_t begin = held->count;
        const uint32_t last = ledger->topics[topic].last;
        if (ledger->order == LEDGER_BY_CAUSES) {
            hold_by_causes(ledger, view, last, held);
        } else {
            hold_by_clocks(ledger, view, last, held);
        }
        uint32_t kept = begin;
        for (uint32_t i = begin; i < held->count; i++) {
            if (may_know(ledger, &ledger->facts[held->items[i]], view->reader)) {
                held->items[kept++] = held->items[i];
            }
        }
        held->count = kept;
    }
}
