/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Semi-naive evaluation (Bancilhon 1986): each round applies a rule only to combinations in which
 * at least one condition matches a tuple derived in the previous round.
 *
 * All derived tuples are in one array, so a round is a range of it. Tuples with the same term at
 * the same position of the same relation are chained, newest first. A condition scans the chain of
 * its first bound term. */
#include "answer.h"

#define PLACES (PROGRAM_TERMS_MAX + 1) /* the last chain has the whole relation */

struct tuple {
    uint32_t relation;
    uint32_t term_count;
    uint32_t terms[PROGRAM_TERMS_MAX]; /* 0 behind the last */
    uint32_t next[PLACES];
};

/* An atom whose terms are ledger terms. */
struct condition {
    uint32_t relation;
    uint32_t term_count;
    uint32_t terms[PROGRAM_TERMS_MAX];    /* constants */
    int32_t variables[PROGRAM_TERMS_MAX]; /* or PROGRAM_CONSTANT */
};

struct rule {
    struct condition head;
    struct condition conditions[PROGRAM_ATOMS_MAX];
    uint32_t count;
};

struct search {
    const struct answer_task *task;
    struct sq_env *env;
    struct rule *rules;
    uint32_t rule_count;
    struct tuple *tuples;
    uint32_t count;
    uint32_t capacity;
    struct object_set names;  /* names of the tuples */
    struct object_set chains; /* word: the latest tuple + 1 */
    uint32_t begin;           /* first tuple of the last round */
    uint32_t end;
    uint64_t steps;
    uint32_t values[PROGRAM_VARIABLES_MAX]; /* values of the variables; LEDGER_NONE: unbound */
};

/* ----------------------------------------------------------------------------------------- tuples
 */

static struct object_name chain_name(const struct tuple *tuple, uint32_t place)
{
    const uint32_t key[3] = {tuple->relation, place,
                             place == PROGRAM_TERMS_MAX ? 0 : tuple->terms[place]};
    return ledger_hash(key, sizeof(key));
}

static void add_tuple(struct search *search, struct tuple tuple)
{
    struct sq_env *env = search->env;
    const struct object_name name = ledger_hash(&tuple.relation, offsetof(struct tuple, next));
    const uint32_t index = object_set_add(env, &search->names, &name);
    if (index < search->count) {
        return;
    }
    if (index == search->capacity) {
        search->capacity = index == 0 ? 64 : 2 * index;
        search->tuples =
            env->mem->realloc(env, search->tuples, search->capacity * sizeof(*search->tuples));
    }
    for (uint32_t place = 0; place < PLACES; place++) {
        if (place >= tuple.term_count && place < PROGRAM_TERMS_MAX) {
            continue;
        }
        const struct object_name chain = chain_name(&tuple, place);
        const uint32_t at = object_set_add(env, &search->chains, &chain);
        tuple.next[place] = (uint32_t)search->chains.entries[at].word;
        search->chains.entries[at].word = index + 1;
    }
    search->tuples[search->count++] = tuple;
}

/* ------------------------------------------------------------------------------------------ rules
 */

static struct condition condition_of(struct ledger *ledger, const struct program_atom *atom)
{
    struct condition condition = {.relation = ledger_term(ledger, atom->relation),
                                  .term_count = atom->term_count};
    for (uint32_t i = 0; i < atom->term_count; i++) {
        condition.variables[i] = atom->terms[i].variable;
        condition.terms[i] = atom->terms[i].variable == PROGRAM_CONSTANT
                                 ? ledger_term(ledger, atom->terms[i].word)
                                 : LEDGER_NONE;
    }
    return condition;
}

static void add_rule(struct search *search, const struct program_clause *clause)
{
    struct ledger *ledger = search->task->ledger;
    struct rule *rule = &search->rules[search->rule_count++];
    rule->head = condition_of(ledger, &clause->head);
    rule->count = clause->atom_count;
    for (uint32_t i = 0; i < clause->atom_count; i++) {
        rule->conditions[i] = condition_of(ledger, &clause->atoms[i]);
    }
}

/* A condition that is being matched against successive tuples. */
struct frame {
    uint32_t next;  /* tuple + 1; 0: no more */
    uint32_t place; /* the position whose chain is scanned */
    uint32_t bound; /* variables that the previous tuple has bound, as bits */
};

static uint32_t value_of(const struct search *search, const struct condition *condition,
                         uint32_t place)
{
    const int32_t variable = condition->variables[place];
    return variable == PROGRAM_CONSTANT ? condition->terms[place] : search->values[variable];
}

static struct frame open_frame(const struct search *search, const struct condition *condition)
{
    struct tuple sought = {.relation = condition->relation};
    struct frame frame = {.place = PROGRAM_TERMS_MAX};
    for (uint32_t i = condition->term_count; i > 0; i--) {
        const uint32_t value = value_of(search, condition, i - 1);
        frame.place = value != LEDGER_NONE ? i - 1 : frame.place;
        sought.terms[i - 1] = value;
    }
    const struct object_name chain = chain_name(&sought, frame.place);
    const uint32_t at = object_set_find(&search->chains, &chain);
    frame.next = at == UINT32_MAX ? 0 : (uint32_t)search->chains.entries[at].word;
    return frame;
}

static void unbind(struct search *search, struct frame *frame)
{
    for (uint32_t i = 0; frame->bound != 0; i++, frame->bound >>= 1) {
        if ((frame->bound & 1) != 0) {
            search->values[i] = LEDGER_NONE;
        }
    }
}

/* Binds the variables to the tuple's values. Returns false if the tuple does not match. */
static bool bind(struct search *search, const struct condition *condition, struct frame *frame,
                 const struct tuple *tuple)
{
    if (tuple->term_count != condition->term_count) {
        return false;
    }
    for (uint32_t i = 0; i < condition->term_count; i++) {
        const uint32_t value = value_of(search, condition, i);
        if (value == LEDGER_NONE) {
            search->values[condition->variables[i]] = tuple->terms[i];
            frame->bound |= 1U << condition->variables[i];
        } else if (value != tuple->terms[i]) {
            return false;
        }
    }
    return true;
}

/* The next tuple of [begin, end) that meets the condition. */
static bool advance(struct search *search, const struct condition *condition, struct frame *frame,
                    uint32_t begin, uint32_t end)
{
    unbind(search, frame);
    while (frame->next > begin && search->steps < search->task->steps_max) {
        const uint32_t index = frame->next - 1;
        const struct tuple *tuple = &search->tuples[index];
        frame->next = tuple->next[frame->place];
        search->steps++;
        if (index < end && bind(search, condition, frame, tuple)) {
            return true;
        }
        unbind(search, frame);
    }
    return false;
}

static void conclude(struct search *search, const struct condition *head)
{
    struct tuple tuple = {.relation = head->relation, .term_count = head->term_count};
    for (uint32_t i = 0; i < head->term_count; i++) {
        tuple.terms[i] = value_of(search, head, i);
    }
    add_tuple(search, tuple);
}

/* Applies the rule to all combinations in which `fresh` is the first condition that matches a tuple
 * of the last round. That condition is tried first, because it has the fewest matches. */
static void apply(struct search *search, const struct rule *rule, uint32_t fresh)
{
    struct frame frames[PROGRAM_ATOMS_MAX];
    uint32_t depth = 0;
    frames[0] = open_frame(search, &rule->conditions[fresh]);
    for (;;) {
        const uint32_t at = depth == 0 ? fresh : depth - (depth <= fresh);
        const uint32_t begin = at == fresh ? search->begin : 0;
        const uint32_t end = at < fresh ? search->begin : search->end;
        if (!advance(search, &rule->conditions[at], &frames[depth], begin, end)) {
            if (depth == 0) {
                return;
            }
            depth--;
        } else if (depth + 1 == rule->count) {
            conclude(search, &rule->head);
        } else {
            depth++;
            frames[depth] = open_frame(search, &rule->conditions[depth - (depth <= fresh)]);
        }
    }
}

/* ----------------------------------------------------------------------------------- query results
 */

/* Does any condition use the relation? */
static bool is_needed(const struct search *search, uint32_t relation)
{
    for (uint32_t i = 0; i < search->rule_count; i++) {
        for (uint32_t j = 0; j < search->rules[i].count; j++) {
            if (search->rules[i].conditions[j].relation == relation) {
                return true;
            }
        }
    }
    return false;
}

static void add_facts(struct search *search)
{
    struct ledger *ledger = search->task->ledger;
    struct numbers held = {0};
    ledger_hold(ledger, &search->task->view, &held);
    for (uint32_t i = 0; i < held.count; i++) {
        const struct known *fact = &ledger->facts[held.items[i]];
        if (is_needed(search, fact->attribute)) {
            add_tuple(search, (struct tuple){.relation = fact->attribute,
                                             .term_count = 2,
                                             .terms = {fact->subject, fact->value}});
        }
    }
    search->env->mem->free(search->env, held.items);
}

static void collect(const struct search *search, uint32_t relation, struct answer *answer)
{
    for (uint32_t i = 0; i < search->count; i++) {
        for (uint32_t j = 0; search->tuples[i].relation == relation && j < answer->terms; j++) {
            numbers_add(search->env, &answer->values, search->tuples[i].terms[j]);
        }
        answer->count += search->tuples[i].relation == relation;
    }
}

void answer_find(const struct answer_task *task, struct answer *answer)
{
    struct sq_env *env = task->ledger->env;
    struct search search = {.task = task, .env = env};
    search.rules = env->mem->alloc(env, (task->program->count + 1) * sizeof(*search.rules));
    memset(search.values, 0xFF, sizeof(search.values));
    for (uint32_t i = 0; i < task->program->count; i++) {
        if (task->program->clauses[i].kind == PROGRAM_RULE) {
            add_rule(&search, &task->program->clauses[i]);
        }
    }
    add_rule(&search, task->question);
    add_facts(&search);
    for (search.end = search.count; search.begin < search.end; search.end = search.count) {
        for (uint32_t i = 0; i < search.rule_count; i++) {
            for (uint32_t fresh = 0; fresh < search.rules[i].count; fresh++) {
                apply(&search, &search.rules[i], fresh);
            }
        }
        search.begin = search.end;
    }
    *answer = (struct answer){.terms = task->question->head.term_count,
                              .steps = search.steps,
                              .is_whole = search.steps < task->steps_max};
    collect(&search, search.rules[search.rule_count - 1].head.relation, answer);
    env->mem->free(env, search.rules);
    env->mem->free(env, search.tuples);
    object_set_release(env, &search.names);
    object_set_release(env, &search.chains);
}
