/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The topology diagram, and the canonical text parser that supplies it. */
#include "reports/html/canonical.h"
#include "reports/html/data_uri.h"
#include "reports/html/run_draw.h"
#include "reports/html/system.h"
#include "sim/base/base.h"
#include "tests/unit/harness.h"
#include "tests/unit/snapshot.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char tiers[] = "name: tiers\n"
                            "system:\n"
                            "  groups:\n"
                            "    - name: store\n"
                            "      model: raft\n"
                            "      nodes: 3\n"
                            "    - name: web\n"
                            "      model: proxy\n"
                            "      nodes: 1\n"
                            "      client:\n"
                            "        target: store\n"
                            "load:\n"
                            "  users:\n"
                            "    rate: 100/s\n"
                            "    target: web\n"
                            "faults:\n"
                            "  - name: crash\n"
                            "    kind: NodeChaos\n"
                            "    action: kill\n"
                            "    mode: one\n"
                            "    selector:\n"
                            "      group: [store]\n"
                            "      role: leader\n"
                            "  - name: spike\n"
                            "    kind: LoadChaos\n"
                            "    action: scale\n"
                            "    factor: 400%\n"
                            "    mode: all\n"
                            "    selector: {}\n"
                            "sweep:\n"
                            "  \"system.groups[0].nodes\": [3, 5]\n";

TEST(canonical, reads_back_what_the_normaliser_writes)
{
    static const char text[] = "squall: 2\n"
                               "description: \"a\\x09b \\\"c\\\" \\\\d\\n\\N\\L\\P\"\n"
                               "empty: {}\n"
                               "list: [a, \"b, c\", 3%]\n"
                               "rows:\n"
                               "  - {x: 1, \"y z\": [2]}\n"
                               "  - name: \"second: one\"\n"
                               "    deep:\n"
                               "      er: yes\n"
                               "  - - nested\n"
                               "last: end\n";
    struct arena arena;
    arena_init(&arena);
    const struct canonical *root = canonical_read(&arena, text);
    CHECK_EQUAL(canonical_count(root), 6);
    CHECK_TEXT(canonical_text(root, "description"),
               "a\tb \"c\" \\d\n\xc2\x85\xe2\x80\xa8\xe2\x80\xa9");
    CHECK_EQUAL(canonical_count(canonical_at(root, "empty")), 0);
    CHECK_TEXT(canonical_flow(&arena, canonical_at(root, "list")), "[a, b, c, 3%]");
    const struct canonical *row = canonical_at(root, "rows")->first;
    CHECK_TEXT(canonical_text(row, "x"), "1");
    CHECK_TEXT(canonical_flow(&arena, canonical_at(row, "y z")), "[2]");
    CHECK_TEXT(canonical_text(row->next, "name"), "second: one");
    CHECK_TEXT(canonical_text(row->next, "deep.er"), "yes");
    CHECK_TEXT(row->next->next->first->text, "nested");
    CHECK_TEXT(canonical_text(root, "last"), "end");
    CHECK_TEXT(canonical_text(root, "not.there"), "");
    arena_release(&arena);
}

TEST(canonical, decodes_every_escape_and_survives_malformed_utf8)
{
    struct arena arena;
    arena_init(&arena);
    const struct canonical *root =
        canonical_read(&arena, "control: \"\\x9b\\uffff\"\nfile: \"a\xff\"\nlast: end\n");
    CHECK_TEXT(canonical_text(root, "control"), "\xc2\x9b\xef\xbf\xbf");
    CHECK_TEXT(canonical_text(root, "file"), "a\xef\xbf\xbd");
    CHECK_TEXT(canonical_text(root, "last"), "end");
    arena_release(&arena);
}

/* Whatever is in a damaged file: the reader ends, and reads nothing behind it. */
TEST(canonical, ends_with_any_text)
{
    static const char bytes[] = "a1 :-[]{}\"\\x\n,  ";
    struct arena arena;
    arena_init(&arena);
    uint32_t state = 1;
    for (uint32_t round = 0; round < 20000; round++) {
        const size_t length = round % 60;
        char *text = malloc(length + 1);
        REQUIRE(text != NULL);
        for (size_t i = 0; i < length; i++) {
            state = state * 1664525 + 1013904223;
            text[i] = bytes[(state >> 16) % (sizeof(bytes) - 1)];
        }
        text[length] = '\0';
        CHECK(canonical_read(&arena, text) != NULL);
        free(text);
    }
    char *deep = malloc(200001);
    REQUIRE(deep != NULL);
    memset(deep, '[', 200000);
    deep[200000] = '\0';
    CHECK(canonical_read(&arena, deep) != NULL);
    free(deep);
    arena_release(&arena);
}

static const struct system_actor *actor(const struct system *system, uint32_t index)
{
    return vec_at(&system->actors, index);
}

TEST(system, has_callers_above_those_they_call)
{
    struct arena arena;
    struct system system;
    arena_init(&arena);
    system_read(&system, &arena, canonical_read(&arena, tiers));
    REQUIRE(system.actors.count == 3);
    CHECK_TEXT(actor(&system, 0)->name, "users");
    CHECK_SNAPSHOT(actor(&system, 0)->detail, "100/s");
    CHECK_TEXT(actor(&system, 0)->faults[0], "spike: load x4");
    CHECK_TEXT(actor(&system, 1)->name, "web");
    CHECK_EQUAL(actor(&system, 1)->fault_count, 0);
    CHECK_TEXT(actor(&system, 2)->detail, "raft, 3, 5 nodes");
    CHECK_TEXT(actor(&system, 2)->faults[0], "crash: kill, one leader");
    CHECK_EQUAL(system.arrows.count, 2);
    system_release(&system);
    arena_release(&arena);
}

TEST(system, shows_what_was_measured)
{
    static const struct system_call calls[] = {{"users", "web", true, 1234, 10, 0, false},
                                               {"web", "store", false, 100, 10, 0, false},
                                               {"web", "nobody", false, 7, 10, 0, false},
                                               {"store", "web", false, 7, 10, 0, false}};
    struct arena arena;
    struct system system;
    struct text out;
    arena_init(&arena);
    text_init(&out);
    system_read(&system, &arena, canonical_read(&arena, tiers));
    for (uint32_t i = 0; i < ARRAY_COUNT(calls); i++) {
        system_count(&system, &calls[i]);
    }
    system_draw(&system, &out);
    CHECK_EXCERPT(text_of(&out), ">123/s ... users</text>");
    CHECK_EXCERPT(text_of(&out), ">10/s ... web</text>");
    CHECK(strstr(text_of(&out), "0.7/s") == NULL);
    text_release(&out);
    system_release(&system);
    arena_release(&arena);
}

TEST(system, orders_programs_by_their_hops)
{
    static const struct system_call calls[] = {{"web", "db", false, 320, 10, 9000, false},
                                               {"lb", "web", false, 0, 10, 25000, true}};
    static const char yaml[] = "system: {groups: [{name: db, model: process}, {name: web, model: "
                               "process}, {name: lb, model: process}]}\n";
    struct arena arena;
    struct system system;
    struct vec hops;
    struct text out;
    arena_init(&arena);
    text_init(&out);
    vec_init(&hops, sizeof(calls[0]), 2);
    vec_append(&hops, &calls[0]);
    vec_append(&hops, &calls[1]);
    system_read_hops(&system, &arena, canonical_read(&arena, yaml), &hops);
    CHECK_TEXT(actor(&system, 0)->name, "lb");
    CHECK_TEXT(actor(&system, 2)->name, "db");
    system_draw(&system, &out);
    CHECK(strstr(text_of(&out), ">32/s ") != NULL);
    CHECK(strstr(text_of(&out), ">2.5 kB/s ") != NULL);
    vec_release(&hops);
    text_release(&out);
    system_release(&system);
    arena_release(&arena);
}

/* The texts of a picture: each has a line of its own, within the picture and below the one before
 * it in its box. */
static void check_lines(const char *svg, uint32_t height)
{
    bool *is_used = calloc(height + 1, sizeof(bool));
    REQUIRE(is_used != NULL);
    for (const char *at = strstr(svg, "<text"); at != NULL; at = strstr(at + 1, "<text")) {
        const char *y = strstr(at, " y=\"");
        const unsigned long line = strtoul(y + 4, NULL, 10);
        CHECK(line > 0 && line < height);
        for (unsigned long i = line; i + 13 > line && i > 0 && line < height; i--) {
            CHECK(!is_used[i]);
        }
        is_used[line] = true;
    }
    free(is_used);
}

TEST(system, gives_each_text_a_line_of_its_own)
{
    for (uint32_t groups = 1; groups <= 12; groups++) {
        struct arena arena;
        struct system system;
        struct text yaml;
        struct text out;
        arena_init(&arena);
        text_init(&yaml);
        text_init(&out);
        text_add(&yaml, "system:\n  groups:\n");
        for (uint32_t i = 0; i < groups; i++) {
            text_printf(&yaml,
                        "    - name: WWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWW-%u\n"
                        "      model: <m>\n      nodes: 64\n      clients:\n",
                        i);
            for (uint32_t k = 0; k < groups; k++) {
                text_printf(&yaml,
                            "        - target: WWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWW-%u\n", k);
            }
        }
        system_read(&system, &arena, canonical_read(&arena, text_of(&yaml)));
        CHECK_EQUAL(system.actors.count, groups);
        CHECK_EQUAL(system.arrows.count, groups * (groups - 1));
        system_draw(&system, &out);
        const char *height = strstr(text_of(&out), " height=\"");
        REQUIRE(height != NULL);
        check_lines(text_of(&out), (uint32_t)strtoul(height + 9, NULL, 10));
        CHECK(strstr(text_of(&out), "<m>") == NULL);
        text_release(&out);
        text_release(&yaml);
        system_release(&system);
        arena_release(&arena);
    }
}

TEST(system, merges_loads_when_there_are_many)
{
    struct arena arena;
    struct system system;
    struct text yaml;
    arena_init(&arena);
    text_init(&yaml);
    text_add(&yaml, "system:\n  model: raft\n  nodes: 3\nload:\n");
    for (uint32_t i = 0; i < 180; i++) {
        text_printf(&yaml, "  load-%u:\n    rate: 1/s\n", i);
    }
    system_read(&system, &arena, canonical_read(&arena, text_of(&yaml)));
    CHECK_EQUAL(system.actors.count, 2);
    CHECK_SNAPSHOT(actor(&system, 0)->detail, "180");
    CHECK_TEXT(actor(&system, 1)->detail, "raft, 3 nodes");
    CHECK_EQUAL(system.arrows.count, 1);
    text_release(&yaml);
    system_release(&system);
    arena_release(&arena);
}

/* Shards 0 to 39, each with a load, and a fault of one of them. */
TEST(system, merges_groups_that_are_alike_when_there_are_many)
{
    struct arena arena;
    struct text yaml;
    struct system system;
    arena_init(&arena);
    text_init(&yaml);
    text_add(&yaml, "system:\n  groups:\n    - name: other\n      model: raft\n");
    for (uint32_t i = 0; i < 40; i++) {
        text_printf(&yaml, "    - name: shard-%u\n      model: raft\n      nodes: 3\n", i);
    }
    text_add(&yaml, "load:\n");
    for (uint32_t i = 0; i < 40; i++) {
        text_printf(&yaml, "  l%u:\n    rate: 1/s\n    target: shard-%u\n", i, i);
    }
    text_add(&yaml, "faults:\n  - name: crash\n    kind: NodeChaos\n    action: kill\n"
                    "    mode: one\n    selector:\n      group: [shard-7]\n");
    system_read(&system, &arena, canonical_read(&arena, text_of(&yaml)));
    REQUIRE(system.actors.count == 3);
    const struct system_actor *actors = vec_at(&system.actors, 0);
    CHECK_SNAPSHOT(actors[0].name, " shard-*");
    CHECK_TEXT(actors[1].name, "other");
    CHECK_EQUAL(actors[1].fault_count, 0);
    CHECK_TEXT(actors[2].name, "shard-*");
    CHECK_TEXT(actors[2].detail, "40 groups: raft, 3 nodes");
    CHECK_EQUAL(actors[2].fault_count, 1);
    system_count(&system, &(struct system_call){"l3", "shard-3", true, 5, 1, 0, false});
    system_count(&system, &(struct system_call){"l4", "shard-4", true, 6, 1, 0, false});
    REQUIRE(system.arrows.count == 1);
    CHECK(((const struct system_arrow *)vec_at(&system.arrows, 0))->sent == 11);
    system_release(&system);
    text_release(&yaml);
    arena_release(&arena);
}

TEST(run_draw, keeps_everything_inside_the_picture)
{
    struct arena arena;
    struct text out;
    arena_init(&arena);
    text_init(&out);
    struct report_series series = {.arena = &arena, .lane_count = 12, .end_s = 10};
    vec_init(&series.bins, sizeof(struct report_bin), 16);
    vec_init(&series.faults, sizeof(struct report_fault), 16);
    for (uint32_t i = 0; i < 10; i++) {
        const struct report_bin bin = {.start_s = i, .end_s = i + 1, .offered = 100, .ok = 10 * i};
        const struct report_fault fault = {.name =
                                               "<WWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWWW>",
                                           .action = "kill",
                                           .start_s = i,
                                           .end_s = i + 1,
                                           .lane = i};
        vec_append(&series.bins, &bin);
        vec_append(&series.faults, &fault);
    }
    run_draw(&series, &out);
    CHECK(strstr(text_of(&out), "<WWW") == NULL);
    CHECK(strstr(text_of(&out), "viewBox=\"0 0 400 450\"") != NULL); /* eight lanes */
    for (const char *at = strstr(text_of(&out), "<rect"); at != NULL;
         at = strstr(at + 1, "<rect")) {
        const double x = strtod(strstr(at, " x=\"") + 4, NULL);
        const double width = strtod(strstr(at, " width=\"") + 8, NULL);
        CHECK(x >= 56 && x + width <= 400);
    }
    vec_release(&series.bins);
    vec_release(&series.faults);
    text_release(&out);
    arena_release(&arena);
}

TEST(data_uri, is_base64)
{
    /* RFC 4648, section 10. */
    static const char *const vectors[][2] = {{"", ""},
                                             {"f", "Zg=="},
                                             {"fo", "Zm8="},
                                             {"foo", "Zm9v"},
                                             {"foob", "Zm9vYg=="},
                                             {"fooba", "Zm9vYmE="},
                                             {"foobar", "Zm9vYmFy"},
                                             {"\xff\xfe\xfb", "//77"}};
    for (uint32_t i = 0; i < ARRAY_COUNT(vectors); i++) {
        struct text out;
        text_init(&out);
        base64_add(&out, (const unsigned char *)vectors[i][0], strlen(vectors[i][0]));
        CHECK_TEXT(text_of(&out), vectors[i][1]);
        text_release(&out);
    }
}
