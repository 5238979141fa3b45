/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Model `facts`: its language, derivation from a set of facts, query results compared with a naive
 * evaluator, and full simulations whose repositories git inspects. */
#include "models/merging/facts/answer.h"
#include "models/merging/objects/repository.h"
#include "sim/host/node.h"
#include "tests/unit/git_lab.h"
#include "tests/unit/merge_lab.h"
#include "tests/unit/server_lab.h"
#include "tests/unit/snapshot.h"

#define SECOND INT64_C(1000000000)

static struct sq_env *const env = &merge_lab_env;

/* Adds to a text as far as there is room. */
__attribute__((format(printf, 3, 4))) static void add(char *text, size_t size, const char *format,
                                                      ...)
{
    const size_t length = strlen(text);
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text + length, size - length, format, arguments);
    va_end(arguments);
}

/* ---------------------------------------------------------------------------------------- stores
 * A store is a ledger beside the facts that were put into it, as they would lie on a disk. */

struct store {
    struct ledger ledger;
    struct object blobs[64];
    uint32_t count;
};

static void store_open(struct store *store, enum ledger_order order)
{
    *store = (struct store){0};
    ledger_init(&store->ledger, env, order);
}

static void store_close(struct store *store)
{
    for (uint32_t i = 0; i < store->count; i++) {
        object_release(env, &store->blobs[i]);
    }
    ledger_release(&store->ledger);
}

static void put(struct store *store, const struct object *blob, sq_time now)
{
    struct object_name name;
    struct fact fact;
    repository_name(blob, &name);
    if (!object_set_has(&store->ledger.names, &name)) {
        struct object *copy = &store->blobs[store->count++];
        object_append(env, copy, blob->data, blob->size);
        copy->kind = blob->kind;
        REQUIRE(fact_read(copy, &fact));
        ledger_learn(&store->ledger, &name, &fact, now);
    }
}

/* Somebody says it here, whose clock may be wrong; times are seconds of the run. */
static void tell(struct store *store, const char *statement, sq_time now, sq_time clock)
{
    static struct program program;
    struct program_error error;
    struct object blob = {0};
    struct numbers heads = {0};
    struct ledger *ledger = &store->ledger;
    REQUIRE(program_read(&program, statement, true, &error));
    const struct program_clause *clause = &program.clauses[0];
    struct fact fact = {.subject = clause->atoms[0].terms[0].word,
                        .attribute = clause->atoms[0].relation,
                        .value = clause->atoms[0].terms[1].word,
                        .is_denied = clause->atoms[0].is_denied,
                        .from = clause->from,
                        .until = clause->until,
                        .said = clock * SECOND,
                        .author = word_of("n1"),
                        .height = 1,
                        .reader_count = clause->reader_count};
    memcpy(fact.readers, clause->readers, sizeof(fact.readers));
    const uint32_t topic =
        ledger_topic(ledger, ledger_term(ledger, fact.subject), ledger_term(ledger, fact.attribute),
                     ledger_term(ledger, fact.value));
    ledger_heads(ledger, topic, &heads);
    for (uint32_t i = 0; i < heads.count; i++) {
        fact.causes[fact.cause_count++] = ledger->names.entries[heads.items[i]].name;
        const uint64_t height = ledger->facts[heads.items[i]].height;
        fact.height = height >= fact.height ? height + 1 : fact.height;
    }
    fact_write(env, &fact, &blob);
    put(store, &blob, now * SECOND);
    object_release(env, &blob);
    env->mem->free(env, heads.items);
}

static uint64_t height_of(const struct object *blob)
{
    struct fact fact;
    return fact_read(blob, &fact) ? fact.height : 0;
}

/* The facts of both, causes first. */
static void merge(struct store *into, const struct store *from, sq_time now)
{
    for (uint64_t height = 1; height < 32; height++) {
        for (uint32_t i = 0; i < from->count; i++) {
            if (height_of(&from->blobs[i]) == height) {
                put(into, &from->blobs[i], now * SECOND);
            }
        }
    }
}

/* A number for all that holds at that second: the same for the same facts, in any order. */
static uint64_t held_at(struct store *store, sq_time at)
{
    const struct ledger_view view = {at * SECOND, INT64_MAX, LEDGER_NONE};
    struct numbers held = {0};
    uint64_t sum = 0;
    ledger_hold(&store->ledger, &view, &held);
    for (uint32_t i = 0; i < held.count; i++) {
        uint64_t word;
        memcpy(&word, store->ledger.names.entries[held.items[i]].name.bytes, sizeof(word));
        sum += word | 1;
    }
    env->mem->free(env, held.items);
    return sum;
}

/* "alice bob": the answers in order, with a blank between them and a comma within; "yes" or "no"
 * when nothing was asked for. Good until the next call. */
static const char *ask(struct store *store, const char *text)
{
    static struct program program;
    static char joined[1024];
    char *lines[64];
    struct program_error error;
    struct answer answer;
    joined[0] = '\0';
    if (!program_read(&program, text, false, &error)) {
        snprintf(joined, sizeof(joined), "%u:%u %s", error.line, error.column, error.text);
        return joined;
    }
    const struct program_clause *question = program_find(&program, PROGRAM_QUESTION, 1);
    const struct answer_task task = {
        .ledger = &store->ledger,
        .program = &program,
        .question = question,
        .view = {question->has_at ? question->at : 1000 * SECOND, question->known,
                 question->reader_count > 0 ? ledger_term(&store->ledger, question->readers[0])
                                            : LEDGER_NONE},
        .steps_max = 1000000};
    answer_find(&task, &answer);
    CHECK(answer.is_whole);
    for (uint32_t i = 0; i < answer.count && answer.terms > 0; i++) {
        lines[i] = malloc(64);
        ASSERT(lines[i] != NULL);
        lines[i][0] = '\0';
        for (uint32_t j = 0; j < answer.terms; j++) {
            const struct word word =
                ledger_word(&store->ledger, answer.values.items[i * answer.terms + j]);
            snprintf(lines[i] + strlen(lines[i]), 64 - strlen(lines[i]), "%s%.*s", j > 0 ? "," : "",
                     (int)word.size, word.data);
        }
        for (uint32_t j = i; j > 0 && strcmp(lines[j - 1], lines[j]) > 0; j--) {
            char *line = lines[j];
            lines[j] = lines[j - 1];
            lines[j - 1] = line;
        }
    }
    for (uint32_t i = 0; i < answer.count && answer.terms > 0; i++) {
        add(joined, sizeof(joined), "%s%s", i > 0 ? " " : "", lines[i]);
        free(lines[i]);
    }
    env->mem->free(env, answer.values.items);
    return answer.terms > 0 ? joined : answer.count > 0 ? "yes" : "no";
}

/* ------------------------------------------------------------------------------------- what holds
 */

TEST(facts, a_union_is_the_same_from_all_sides)
{
    static const char *const statements[] = {
        "value(7, 1).",
        "value(7, 2) from 3s.",
        "member(bob, staff).",
        "not member(bob, staff).",
        "member(bob, staff) from 5s until 9s.",
        "value(7, 3) until 6s.",
    };
    struct rng rng;
    for (uint64_t seed = 1; seed <= 100; seed++) {
        struct store stores[3];
        struct store joined[5];
        rng = rng_stream(seed, "facts", 1, "test");
        const enum ledger_order order = (enum ledger_order)(seed % 2);
        for (uint32_t i = 0; i < 8; i++) {
            if (i < 3) {
                store_open(&stores[i], order);
            } else {
                store_open(&joined[i - 3], order);
            }
        }
        for (uint32_t i = 0; i < 12; i++) {
            const uint32_t one = (uint32_t)rng_below(&rng, 3);
            tell(&stores[one], statements[rng_below(&rng, ARRAY_COUNT(statements))], i,
                 i + (sq_time)one * 4);
            if (rng_below(&rng, 4) == 0) {
                merge(&stores[one], &stores[(one + 1) % 3], i);
            }
        }
        merge(&joined[0], &stores[0], 20); /* (a b) c */
        merge(&joined[0], &stores[1], 20);
        merge(&joined[0], &stores[2], 20);
        merge(&joined[1], &stores[1], 20); /* a (b c) */
        merge(&joined[1], &stores[2], 20);
        merge(&joined[2], &stores[0], 20);
        merge(&joined[2], &joined[1], 20);
        merge(&joined[3], &stores[2], 20); /* c b a, and itself */
        merge(&joined[3], &stores[1], 20);
        merge(&joined[3], &stores[0], 20);
        merge(&joined[3], &joined[3], 20);
        for (sq_time at = 0; at < 12; at++) {
            CHECK_EQUAL(held_at(&joined[0], at), held_at(&joined[2], at));
            CHECK_EQUAL(held_at(&joined[0], at), held_at(&joined[3], at));
        }
        CHECK_EQUAL(joined[0].count, joined[3].count);
        for (uint32_t i = 0; i < 8; i++) {
            store_close(i < 3 ? &stores[i] : &joined[i - 3]);
        }
    }
    CHECK_EQUAL(merge_lab_blocks, 0);
}

TEST(facts, what_was_said_last_holds_by_causes_or_by_clocks)
{
    struct store store;
    struct store other;
    for (uint32_t order = LEDGER_BY_CAUSES; order <= LEDGER_BY_CLOCKS; order++) {
        store_open(&store, (enum ledger_order)order);
        store_open(&other, (enum ledger_order)order);
        tell(&store, "value(7, 1).", 1, 5); /* by a clock that is four seconds fast */
        merge(&other, &store, 2);
        other.ledger.self = ledger_term(&other.ledger, word_of("n1"));
        tell(&other, "value(7, 2).", 3, 3);
        CHECK_TEXT(ask(&other, "value(7, V)?"), order == LEDGER_BY_CAUSES ? "2" : "1");
        CHECK_EQUAL(other.ledger.fate.lost, order == LEDGER_BY_CAUSES ? 0 : 1);
        CHECK_EQUAL(other.ledger.fate.overruled, order == LEDGER_BY_CAUSES ? 0 : 1);
        tell(&store, "value(7, 3).", 4, 8); /* nobody has heard of 2 here */
        merge(&other, &store, 5);
        CHECK_TEXT(ask(&other, "value(7, V)?"), order == LEDGER_BY_CAUSES ? "2 3" : "3");
        CHECK_EQUAL(other.ledger.fate.beside, order == LEDGER_BY_CAUSES ? 2 : 0);
        tell(&other, "value(7, 4).", 6, 9);
        CHECK_TEXT(ask(&other, "value(7, V)?"), "4");
        store_close(&store);
        store_close(&other);
    }
}

TEST(facts, holds_as_of_a_time_by_what_was_known_then_or_is_now)
{
    struct store store;
    store_open(&store, LEDGER_BY_CAUSES);
    tell(&store, "member(bob, staff) from 10s.", 12, 12);
    tell(&store, "not member(bob, staff) from 24s.", 40, 40); /* the news took a while */
    tell(&store, "office(7, ann).", 1, 1);
    tell(&store, "office(7, bob) from 20s until 30s.", 2, 2);
    tell(&store, "not office(7, ann) from 20s until 30s.", 3, 3);
    CHECK_TEXT(ask(&store, "member(bob, staff) at 9s?"), "no");
    CHECK_TEXT(ask(&store, "member(bob, staff) at 11s?"), "yes");
    CHECK_TEXT(ask(&store, "member(bob, staff) at 11s known 11s?"), "no");
    CHECK_TEXT(ask(&store, "member(bob, staff) at 30s known 30s?"), "yes");
    CHECK_TEXT(ask(&store, "member(bob, staff) at 30s known 40s?"), "no");
    CHECK_TEXT(ask(&store, "member(bob, staff) at 30s?"), "no");
    CHECK_TEXT(ask(&store, "member(bob, staff) at 23s?"), "yes");
    CHECK_TEXT(ask(&store, "office(7, Who) at 19s?"), "ann");
    CHECK_TEXT(ask(&store, "office(7, Who) at 20s?"), "bob");
    CHECK_TEXT(ask(&store, "office(7, Who) at 30s?"), "ann"); /* who was only away */
    store_close(&store);
}

TEST(facts, are_known_to_their_readers)
{
    struct store store;
    store_open(&store, LEDGER_BY_CAUSES);
    tell(&store, "salary(bob, 100) for ann, bob.", 1, 1);
    tell(&store, "salary(ann, 200) for ann.", 1, 1);
    tell(&store, "salary(eve, 300).", 1, 1);
    CHECK_TEXT(ask(&store, "salary(Who, _)?"), "eve");
    CHECK_TEXT(ask(&store, "salary(Who, _) as bob?"), "bob eve");
    CHECK_TEXT(ask(&store, "salary(Who, _) as ann?"), "ann bob eve");
    CHECK_TEXT(ask(&store, "paid(Who) :- salary(Who, _). paid(Who) as eve?"), "eve");
    const uint32_t topic = ledger_topic(&store.ledger, ledger_term(&store.ledger, word_of("ann")),
                                        ledger_term(&store.ledger, word_of("salary")),
                                        ledger_term(&store.ledger, word_of("200")));
    CHECK(topic != LEDGER_NONE);
    CHECK_EQUAL(ledger_last(&store.ledger, topic), LEDGER_NONE);
    store_close(&store);
}

/* ---------------------------------------------------------------------------------------- answers
 */

TEST(facts, are_joined_and_followed_in_circles)
{
    struct store store;
    store_open(&store, LEDGER_BY_CAUSES);
    tell(&store, "member(bob, platform).", 1, 1);
    tell(&store, "member(ann, board).", 1, 1);
    tell(&store, "member(platform, staff).", 1, 1);
    tell(&store, "member(board, staff).", 1, 1);
    tell(&store, "member(staff, platform).", 1, 1); /* a circle */
    tell(&store, "reader(plan, staff).", 1, 1);
    tell(&store, "reader(minutes, board).", 1, 1);
#define RULES                                                                                      \
    "may_read(Who, Doc) :- reader(Doc, Who). % directly\n"                                         \
    "may_read(Who, Doc) :- member(Who, Group), may_read(Group, Doc).\n"
    CHECK_TEXT(ask(&store, "member(Who, G), reader(minutes, G)?"), "ann,board");
    CHECK_TEXT(ask(&store, RULES "may_read(Who, minutes)?"), "ann board");
    CHECK_TEXT(ask(&store, RULES "may_read(Who, plan)?"), "ann board bob platform staff");
    CHECK_TEXT(ask(&store, RULES "may_read(ann, Doc)?"), "minutes plan");
    CHECK_TEXT(ask(&store, RULES "may_read(bob, minutes)?"), "no");
    CHECK_TEXT(ask(&store, "member(X, X)?"), "");
    CHECK_TEXT(ask(&store, "both(X) :- member(X, Y), member(Y, X). both(X)?"), "platform staff");
    store_close(&store);
}

enum { WORDS = 4, RELATIONS = 4, VARIABLES = 3 }; /* e and f are facts, p and q are rules */

struct small_atom {
    uint32_t relation;
    uint32_t terms[2]; /* a variable, or VARIABLES and a word */
};

struct small_rule {
    struct small_atom atoms[4]; /* the head first */
    uint32_t count;
};

static bool naive[RELATIONS][WORDS][WORDS];

/* Does the atom hold with these values of the variables? Or it is made to. */
static bool *look_up(const struct small_atom *atom, const uint32_t values[VARIABLES])
{
    uint32_t words[2];
    for (uint32_t i = 0; i < 2; i++) {
        words[i] = atom->terms[i] < VARIABLES ? values[atom->terms[i]] : atom->terms[i] - VARIABLES;
    }
    return &naive[atom->relation][words[0]][words[1]];
}

/* Tries all values until nothing is new. */
static void evaluate(const struct small_rule *rules, uint32_t count)
{
    bool is_new = true;
    while (is_new) {
        is_new = false;
        for (uint32_t i = 0; i < count * WORDS * WORDS * WORDS; i++) {
            const struct small_rule *rule = &rules[i / (WORDS * WORDS * WORDS)];
            const uint32_t values[VARIABLES] = {i % WORDS, i / WORDS % WORDS,
                                                i / WORDS / WORDS % WORDS};
            bool holds = true;
            for (uint32_t j = 1; j < rule->count; j++) {
                holds = holds && *look_up(&rule->atoms[j], values);
            }
            bool *head = look_up(&rule->atoms[0], values);
            is_new = is_new || (holds && !*head);
            *head = *head || holds;
        }
    }
}

static void print_atom(char *text, size_t size, const struct small_atom *atom)
{
    char words[2][3] = {"", ""};
    for (uint32_t i = 0; i < 2; i++) {
        const uint32_t term = atom->terms[i];
        words[i][0] = (char)(term < VARIABLES ? 'X' + (int)term : 'a' + (int)(term - VARIABLES));
    }
    add(text, size, "%c(%s, %s)", "efpq"[atom->relation], words[0], words[1]);
}

static struct small_rule draw_rule(struct rng *rng)
{
    struct small_rule rule = {.count = 2 + (uint32_t)rng_below(rng, 3)};
    for (uint32_t i = 1; i < rule.count; i++) {
        rule.atoms[i].relation = (uint32_t)rng_below(rng, RELATIONS);
        for (uint32_t j = 0; j < 2; j++) {
            rule.atoms[i].terms[j] =
                (uint32_t)rng_below(rng, rng_below(rng, 5) == 0 ? VARIABLES + WORDS : VARIABLES);
        }
    }
    rule.atoms[0].relation = 2 + (uint32_t)rng_below(rng, 2);
    for (uint32_t j = 0; j < 2; j++) { /* terms of the conditions, so variables have a value */
        rule.atoms[0].terms[j] =
            rule.atoms[1 + rng_below(rng, rule.count - 1)].terms[rng_below(rng, 2)];
    }
    return rule;
}

TEST(facts, are_answered_as_by_trying_all_values)
{
    struct rng rng;
    uint32_t answers = 0;
    for (uint64_t seed = 1; seed <= 300; seed++) {
        struct store store;
        struct small_rule rules[5];
        char text[1024] = "";
        char expected[256] = "";
        rng = rng_stream(seed, "facts", 1, "test");
        store_open(&store, LEDGER_BY_CAUSES);
        memset(naive, 0, sizeof(naive));
        for (uint32_t i = 0; i < 10; i++) {
            const uint32_t place[3] = {(uint32_t)rng_below(&rng, 2),
                                       (uint32_t)rng_below(&rng, WORDS),
                                       (uint32_t)rng_below(&rng, WORDS)};
            naive[place[0]][place[1]][place[2]] = true;
            snprintf(text, sizeof(text), "%c(%c, %c).", "ef"[place[0]], 'a' + (int)place[1],
                     'a' + (int)place[2]);
            tell(&store, text, 1, 1);
        }
        text[0] = '\0';
        for (uint32_t i = 0; i < ARRAY_COUNT(rules); i++) {
            rules[i] = draw_rule(&rng);
            for (uint32_t j = 0; j < rules[i].count; j++) {
                print_atom(text, sizeof(text), &rules[i].atoms[j]);
                add(text, sizeof(text), "%s",
                    j == 0                   ? " :- "
                    : j + 1 < rules[i].count ? ", "
                                             : ".\n");
            }
        }
        add(text, sizeof(text), "p(X, Y)?");
        evaluate(rules, ARRAY_COUNT(rules));
        for (uint32_t i = 0; i < WORDS * WORDS; i++) {
            if (naive[2][i / WORDS][i % WORDS]) {
                add(expected, sizeof(expected), "%s%c,%c", expected[0] != '\0' ? " " : "",
                    'a' + (int)(i / WORDS), 'a' + (int)(i % WORDS));
                answers++;
            }
        }
        CHECK_TEXT(ask(&store, text), expected);
        store_close(&store);
    }
    CHECK(answers > 500);
}

TEST(facts, a_question_that_takes_too_long_is_given_up)
{
    static struct program program;
    struct program_error error;
    struct store store;
    struct answer answer;
    char text[32];
    store_open(&store, LEDGER_BY_CAUSES);
    for (uint32_t i = 0; i < 40; i++) {
        snprintf(text, sizeof(text), "next(%u, %u).", i, i + 1);
        tell(&store, text, 1, 1);
    }
    REQUIRE(program_read(&program,
                         "far(A, B) :- next(A, B). far(A, C) :- far(A, B), next(B, C). "
                         "far(0, X)?",
                         false, &error));
    struct answer_task task = {.ledger = &store.ledger,
                               .program = &program,
                               .question = program_find(&program, PROGRAM_QUESTION, 1),
                               .view = {0, INT64_MAX, LEDGER_NONE},
                               .steps_max = 1000000};
    answer_find(&task, &answer);
    CHECK(answer.is_whole);
    CHECK_EQUAL(answer.count, 40);
    CHECK(answer.steps < 3000);
    env->mem->free(env, answer.values.items);
    task.steps_max = 500;
    answer_find(&task, &answer);
    CHECK(!answer.is_whole);
    CHECK(answer.steps <= 500);
    env->mem->free(env, answer.values.items);
    store_close(&store);
}

/* --------------------------------------------------------------------------------------- language
 */

static const char *complaint(const char *text, bool has_statements)
{
    static struct program program;
    static char line[256];
    struct program_error error = {0};
    const bool is_read = program_read(&program, text, has_statements, &error);
    snprintf(line, sizeof(line), "%u:%u %s", error.line, error.column, error.text);
    return is_read ? "" : line;
}

TEST(facts, messages_say_what_is_wrong_and_where)
{
    static const struct {
        const char *text;
        const char *complaint;
        bool has_statements;
    } cases[] = {
        {"", "", false},
        {"% only a remark", "", true},
        {"p(a).\n  q(a, b).", "1:1", true},
        {"q(a, b).\n  q(a, B).", "2:8 ... 'B'", true},
        {"q(a, b) at 3s.", "1:9 ... 'at' ... 'from TIME' ... 'until TIME' ... 'for NAMES'", true},
        {"q(a, b) from soon.", "1:14 ... 30s ... 250ms ... 'soon'", true},
        {"q(a, b)", "1:8 ... '.'", true},
        {"q(a, b).", "1:8 ... '?' ... '.'", false},
        {"q(a, b)?\nq(a, 'b)?", "2:6", false},
        {"q(a; b)?", "1:4 ... ';'", false},
        {"Q(a, b)?", "1:1 ... 'Q'", false},
        {"q(a, )?", "1:6 ... ')'", false},
        {"q(a, b, c, d, e)?", "1:15 ... 'q' ... 4", false},
        {"q(X, Y) :- r(X, Z).", "1:6 ... Y", false},
        {"q(X) :- r(X, _).\nq(a, b)?", "2:1 ... 'q' ... 2 ... 1", false},
        {"r(a, b, c)?", "1:1 ... 'r' ... 3 ... 2", false},
        {"q(A, B), q(C, D), q(E, _)?", "1:21 ... 4 ... _", false},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const char *text = complaint(cases[i].text, cases[i].has_statements);
        if (cases[i].complaint[0] == '\0') {
            CHECK_TEXT(text, "");
        } else {
            CHECK_SNAPSHOT(text, cases[i].complaint);
        }
    }
}

/* A program of random words, right or wrong: it is read, or a place within it is to blame. */
TEST(facts, any_text_is_read_or_refused_at_its_place)
{
    static const char *const pieces[] = {
        "p",
        "q",
        "(",
        "(a, X)",
        "(X, Y)",
        ")",
        ", ",
        ".",
        "?",
        " :- ",
        "X",
        "'a b",
        "'",
        "_",
        " at 3s",
        " from",
        "\n",
        " 10ms",
        " for",
        "% ",
        " known 1h",
        "not ",
        "p(X, Y) :- q(Y, X).\n",
        "q(a, b) as c?\n",
    };
    uint32_t read = 0;
    for (uint64_t seed = 1; seed <= 20000; seed++) {
        static struct program program;
        struct rng rng = rng_stream(seed, "facts", 1, "text");
        struct program_error error = {0};
        char text[256] = "";
        uint32_t lines = 1;
        for (uint64_t i = rng_below(&rng, 9); i > 0; i--) {
            add(text, sizeof(text), "%s", pieces[rng_below(&rng, ARRAY_COUNT(pieces))]);
        }
        for (const char *at = text; *at != '\0'; at++) {
            lines += *at == '\n';
        }
        if (program_read(&program, text, seed % 2 == 0, &error)) {
            read++;
            for (uint32_t i = 0; i < program.count; i++) {
                const struct word clause = program.clauses[i].text;
                CHECK(clause.data >= text && clause.data + clause.size <= text + strlen(text));
                CHECK(strchr(".?", clause.data[clause.size - 1]) != NULL);
            }
        } else {
            CHECK(error.line >= 1 && error.line <= lines && error.column >= 1);
            CHECK(error.column <= strlen(text) + 1 && error.text[0] != '\0');
        }
    }
    CHECK(read > 1000);
}

/* ----------------------------------------------------------------------------------------- worlds
 */

static uint64_t counted[3];
static uint64_t answers[2];

static void on_seen(void *, const struct sq_seen *seen)
{
    static const char *const counters[] = {"facts.lost", "facts.beside", "branch.merges"};
    static const char *const gauges[] = {"facts.answers-1", "facts.answers-2"};
    for (uint32_t i = 0; i < ARRAY_COUNT(counters) && seen->what == SQ_SEE_COUNTER; i++) {
        counted[i] += strcmp(seen->text, counters[i]) == 0 ? seen->a : 0;
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(gauges) && seen->what == SQ_SEE_GAUGE; i++) {
        answers[i] = strcmp(seen->text, gauges[i]) == 0 ? seen->a : answers[i];
    }
}

#define SIGNAL(name, signal, value, node, at)                                                      \
    "  - {name: " name ", kind: AppChaos, action: signal, signal: " signal ", value: " value       \
    ", selector: {node: " node "}, at: " at "}\n"

static int64_t count_updates(const struct lab *lab, bool is_answered)
{
    int64_t count = 0;
    for (uint32_t i = 0; i < lab->count; i++) {
        const struct sq_operation *operation = &lab->operations[i];
        count += operation->kind == SQ_KV_UPDATE &&
                 (!is_answered || operation->outcome == SQ_OUTCOME_OK);
    }
    return count;
}

/* Afterwards git finds each repository whole, all nodes have the same, no answered update is
 * missing, and what a node knew a while ago it still knows. */
TEST(facts, survive_a_cut_and_a_power_loss)
{
    static const struct sq_observer observer = {.on_seen = on_seen};
    static struct git_lab git;
    struct lab lab;
    char head[64] = "";
    memset(counted, 0, sizeof(counted));
    REQUIRE(lab_run(
        &lab,
        (struct lab_options){
            .groups = "system:\n  model: facts\n  nodes: 3\n  options: {interval: 200ms, fsync: "
                      "committed, syncNames: true, facts: "
                      "'member(bob, staff). not member(bob, staff) from 3s.', questions: "
                      "'member(Who, staff) at 4s known 4s? member(Who, staff) at 4s?'}\n",
            .load = "{executor: constant-arrival-rate, rate: 30/s, duration: 5s, client: {route: "
                    "random}, workload: {recordCount: 5, readProportion: 50%, updateProportion: "
                    "50%}}",
            .faults = SIGNAL("hired", "say", "1", "n1",
                             "500ms") "  - {name: cut, kind: NetworkChaos, action: partition, "
                                      "selector: {node: n3}, "
                                      "mode: all, at: 2s, duration: 3s}\n" SIGNAL(
                                          "gone", "say", "2", "n3",
                                          "3s") "  - {name: power, kind: NodeChaos, action: "
                                                "power-loss, selector: {node: n2}, "
                                                "at: 6s, duration: 500ms}\n" SIGNAL("then", "ask",
                                                                                    "1", "n1", "8s")
                                                    SIGNAL("now", "ask", "2", "n1", "8s"),
            .limit_s = 10,
            .timeout_s = 1,
            .seed = 1},
        &observer));
    CHECK_EQUAL(counted[0], 0);
    CHECK(counted[1] > 0);
    CHECK(counted[2] > 0);
    CHECK_EQUAL(answers[0], 1);
    CHECK_EQUAL(answers[1], 0);
    for (uint32_t i = 0; i < 3; i++) {
        git_lab_open(&git, lab.world->nodes[i].disk);
        CHECK(git_lab_is_sound(&git));
        CHECK_EQUAL(git_lab_run(&git, "git -C r.git rev-parse main"), 0);
        CHECK(i == 0 || strcmp(head, git.output) == 0);
        snprintf(head, sizeof(head), "%.63s", git.output);
        CHECK_EQUAL(git_lab_run(&git, "git -C r.git grep -h '^not staff' main"), 0);
        git_lab_run(&git, "git -C r.git grep -h '^update' main | sort -u | wc -l");
        const int64_t updates = strtoll(git.output, NULL, 10);
        CHECK(updates >= count_updates(&lab, true));
        CHECK(updates <= count_updates(&lab, false));
        git_lab_close(&git);
    }
    lab_free(&lab);
}
