/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The regressions file: entries round-trip under any name, foreign lines are preserved, and a
 * plan's seeds come in the documented order. */
#include "sim/campaign/question.h"
#include "sim/search/corpus.h"
#include "tests/unit/planned.h"
#include "tests/unit/snapshot.h"

#include "sim/base/rng.h"

#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#define WORD_BYTES 12

/* Names with all that a file could trip over. */
static const char *draw_word(struct rng *rng, struct arena *arena, bool may_be_empty)
{
    static const char bytes[] = "ab-#\"\\ =.\t\n\x7f\x01,";
    const uint64_t length = rng_below(rng, WORD_BYTES) + (may_be_empty ? 0 : 1);
    char *word = arena_alloc(arena, length + 1);
    for (uint64_t i = 0; i < length; i++) {
        word[i] = bytes[rng_below(rng, sizeof(bytes) - 1)];
    }
    return word;
}

static void check_same(const struct corpus *left, const struct corpus *right)
{
    CHECK_EQUAL(left->lines.count, right->lines.count);
    for (uint32_t i = 0; i < left->lines.count && i < right->lines.count; i++) {
        const struct corpus_line *a = vec_at(&left->lines, i);
        const struct corpus_line *b = vec_at(&right->lines, i);
        CHECK_TEXT(a->text, b->text);
        CHECK_EQUAL(a->is_seed, b->is_seed);
        if (a->is_seed && b->is_seed) {
            CHECK_TEXT(a->seed.scenario, b->seed.scenario);
            CHECK_TEXT(a->seed.cell, b->seed.cell);
            CHECK_TEXT(a->seed.check, b->seed.check);
            CHECK_TEXT(a->seed.why, b->seed.why);
            CHECK_EQUAL(a->seed.seed, b->seed.seed);
        }
    }
}

TEST(corpus, what_is_written_is_read_again)
{
    for (uint64_t seed = 1; seed <= 300; seed++) {
        struct rng rng = rng_stream(seed, "corpus", 0, "words");
        struct corpus corpus;
        struct corpus again;
        struct text text;
        struct err err = {0};
        text_init(&text);
        REQUIRE(corpus_parse(&corpus, "x", "", &err));
        const uint64_t count = rng_below(&rng, 8);
        for (uint64_t i = 0; i < count; i++) {
            struct corpus_seed line = {0};
            line.scenario = draw_word(&rng, &corpus.arena, false);
            line.cell = draw_word(&rng, &corpus.arena, true);
            line.check = draw_word(&rng, &corpus.arena, false);
            line.why = draw_word(&rng, &corpus.arena, true);
            line.seed = rng_u64(&rng);
            CHECK(corpus_add(&corpus, &line));
            CHECK(!corpus_add(&corpus, &line));
        }
        corpus_print(&corpus, &text);
        REQUIRE(corpus_parse(&again, "x", text_of(&text), &err));
        check_same(&corpus, &again);
        corpus_close(&again);
        corpus_close(&corpus);
        text_release(&text);
    }
}

TEST(corpus, what_others_wrote_stays)
{
    static const char before[] = "# ours\n\n<<<<<<< mine\n"
                                 "b.yaml   -   linearizable 7 by hand\r\n"
                                 "  # about d\n"
                                 "d.yaml \"a b\" linearizable 0x1\n"
                                 "the end";
    static const char after[] =
        "# ours\n\n<<<<<<< mine\n"
        "a.yaml - crash:SIGSEGV 0x0000000000000001\n"
        "b.yaml   -   linearizable 7 by hand\r\n"
        "c.yaml \"n=1 m=2\" linearizable 0x000000000000002a key 7: two lines\n"
        "  # about d\n"
        "d.yaml \"a b\" linearizable 0x1\n"
        "the end\n";
    const struct corpus_seed seeds[] = {
        {"c.yaml", "n=1 m=2", "linearizable", 42, "key 7:\ntwo lines  "},
        {"a.yaml", "", "crash:SIGSEGV", 1, ""},
        {"b.yaml", "", "linearizable", 7, "another word of why"},
    };
    struct corpus corpus;
    struct text text;
    struct err err = {0};
    text_init(&text);
    REQUIRE(corpus_parse(&corpus, "x", before, &err));
    CHECK(corpus_add(&corpus, &seeds[0]));
    CHECK(corpus_add(&corpus, &seeds[1]));
    CHECK(!corpus_add(&corpus, &seeds[2]));
    corpus_print(&corpus, &text);
    CHECK_TEXT(text_of(&text), after);
    corpus_close(&corpus);
    text_release(&text);
}

TEST(corpus, a_broken_seed_is_named)
{
    static const char *const broken[] = {"a.yaml", "a.yaml - linearizable x", "a.yaml \"- b 1",
                                         "a.yaml \"\\x00\" b 1"};
    for (uint32_t i = 0; i < ARRAY_COUNT(broken); i++) {
        struct corpus corpus;
        struct err err = {0};
        char text[64];
        snprintf(text, sizeof(text), "# one\n%s\n", broken[i]);
        CHECK(!corpus_parse(&corpus, "there/regressions.txt", text, &err));
        CHECK_EQUAL(err.code, ERR_INPUT);
        CHECK(strstr(err.text, "there/regressions.txt:2: ") == err.text);
    }
}

/* ------------------------------------------------------------------------------------------- plans
 */

static const char scenario[] = "squall: 2\n"
                               "name: t\n"
                               "time: {warmup: 0s, limit: 2s}\n"
                               "system: {model: sqlite-single, nodes: 1}\n"
                               "load: {l: {rate: 10/s}}\n"
                               "checks: [{always: {consistency: linearizable}}]\n"
                               "sweep: {load.l.rate: [10/s, 20/s]}\n"
                               "seeds: 5..9\n";

/* Seeds of the plan once the corpus `text` has put its own in front; "": it may not. */
static void begin(const char *text, bool is_part, struct text *seeds, struct err *err)
{
    struct planned planned;
    struct corpus corpus;
    uint32_t count;
    text_clear(seeds);
    REQUIRE(planned_open(&planned, scenario, NULL, &planned_catalog));
    REQUIRE(corpus_parse(&corpus, "x", text, err));
    if (corpus_begin(&corpus, is_part, &planned.plan, &count, err)) {
        text_printf(seeds, "%u:", count);
        for (uint64_t i = 0; i < planned.plan.seed_count; i++) {
            uint64_t index;
            const uint64_t seed = plan_seed(&planned.plan, i);
            CHECK(plan_find_seed(&planned.plan, seed, &index) && index == i);
            text_printf(seeds, " %llu", (unsigned long long)seed);
        }
    }
    const char *list = question_seeds(&planned.plan);
    struct seed_range *ranges;
    uint32_t range_count;
    uint64_t seed_count;
    CHECK(seeds_parse(list, &corpus.arena, &ranges, &range_count, &seed_count, err));
    CHECK_EQUAL(seed_count, planned.plan.seed_count);
    CHECK_EQUAL(seeds_regressions(list, ranges), planned.plan.regressions);
    corpus_close(&corpus);
    planned_close(&planned);
}

TEST(corpus, seeds_of_the_scenario_come_first_and_once)
{
    static const struct {
        const char *text;
        const char *seeds;
    } cases[] = {
        {"", "0: 5 6 7 8 9"},
        {"other.yaml - linearizable 3\n", "0: 5 6 7 8 9"},
        {"test.yaml rate=20/s linearizable 7\n"
         "test.yaml rate=10/s linearizable 7\n"
         "test.yaml rate=10/s crash:SIGABRT 40\n",
         "2: 7 40 5 6 8 9"},
        {"test.yaml rate=10/s linearizable 9\ntest.yaml rate=10/s linearizable 5\n",
         "2: 9 5 6 7 8"},
        {"test.yaml rate=10/s linearizable 0xffffffffffffffff\n",
         "1: 18446744073709551615 5 6 7 8 9"},
    };
    struct text seeds;
    struct err err = {0};
    text_init(&seeds);
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        begin(cases[i].text, false, &seeds, &err);
        CHECK_TEXT(text_of(&seeds), cases[i].seeds);
    }
    text_release(&seeds);
}

TEST(corpus, what_the_scenario_has_lost_is_no_pass)
{
    static const struct {
        const char *text;
        const char *says;
    } cases[] = {
        {"test.yaml rate=30/s linearizable 7\n", "x:1 ... 'test.yaml' ... 'rate=30/s'"},
        {"test.yaml - linearizable 7\n", "x:1 ... 'test.yaml'"},
        {"\ntest.yaml rate=10/s no-lost-acked-write 7\n",
         "x:2 ... 'test.yaml' ... 'no-lost-acked-write'"},
    };
    struct text seeds;
    text_init(&seeds);
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct err err = {0};
        begin(cases[i].text, false, &seeds, &err);
        CHECK_TEXT(text_of(&seeds), "");
        CHECK_SNAPSHOT(err.text, cases[i].says);
        begin(cases[i].text, true, &seeds, &err);
        CHECK_TEXT(text_of(&seeds), "0: 5 6 7 8 9");
    }
    text_release(&seeds);
}

#define WRITERS     4
#define SEEDS_OF_IT 5

static bool add_seeds(const char *folder, uint64_t first)
{
    bool is_fine = true;
    for (uint64_t seed = first; seed < first + SEEDS_OF_IT && is_fine; seed++) {
        struct corpus corpus;
        const struct corpus_seed line = {
            .scenario = "a.yaml", .cell = "", .check = "c", .seed = seed, .why = ""};
        is_fine = corpus_open_alone(&corpus, folder, NULL);
        if (is_fine) {
            is_fine = corpus_add(&corpus, &line) && corpus_write(&corpus, NULL);
            corpus_close(&corpus);
        }
    }
    return is_fine;
}

TEST(corpus, writers_at_the_same_time_lose_nothing)
{
    char folder[] = "/tmp/squall-corpus-XXXXXX";
    char path[64];
    struct corpus corpus;
    pid_t writers[WRITERS];
    REQUIRE(mkdtemp(folder) != NULL);
    snprintf(path, sizeof(path), "%s/" CORPUS_FILE, folder);
    for (uint32_t i = 0; i < WRITERS; i++) {
        writers[i] = fork();
        if (writers[i] == 0) {
            _exit(add_seeds(folder, (uint64_t)i * SEEDS_OF_IT) ? 0 : 1);
        }
    }
    for (uint32_t i = 0; i < WRITERS; i++) {
        int status = -1;
        waitpid(writers[i], &status, 0);
        CHECK_EQUAL(status, 0);
    }
    REQUIRE(corpus_open(&corpus, folder, NULL));
    CHECK_EQUAL(corpus.lines.count, 1 + WRITERS * SEEDS_OF_IT); /* and what the file is about */
    corpus_close(&corpus);
    unlink(path);
    rmdir(folder);
}
