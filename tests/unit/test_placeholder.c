/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Placeholders in the options of programs. */
#include "sim/process/shm/shm.h"
#include "sim/base/placeholder.h"
#include "sim/base/rng.h"
#include "tests/unit/harness.h"
#include "tests/unit/snapshot.h"

#include <stdio.h>
#include <string.h>

static const struct placeholder_group groups[] = {{.name = "db", .count = 3},
                                                  {.name = "app", .first = 3, .count = 1}};
static const struct placeholder_scope second_db = {groups, 2, 0, 1, NULL};
static struct placeholder_report report;

static bool expands(const struct placeholder_scope *scope, const char *text, const char *expected)
{
    struct text out;
    text_init(&out);
    report = (struct placeholder_report){0};
    placeholder_expand(text, scope, &out, &report);
    const bool is_equal = strcmp(text_of(&out), expected) == 0;
    text_release(&out);
    return is_equal;
}

TEST(placeholder, properties_of_the_node)
{
    CHECK(expands(&second_db, "${{name}} ${{ index }}/${{size}} ${{address}} ${{size app}}",
                  "db-2 2/3 10.0.0.2 1"));
    CHECK(report.depends_on_node && report.error[0] == '\0' && report.warning[0] == '\0');
    CHECK(expands(&(struct placeholder_scope){groups, 1, 0, 2, NULL}, "${{name}}", "n3"));
    CHECK_EQUAL(SHM_NODES, 0x0a000001); /* the address that programs see */
}

TEST(placeholder, lists_of_nodes)
{
    CHECK(expands(&second_db, "${{nodes}}", "db-1,db-2,db-3"));
    CHECK(!report.depends_on_node);
    CHECK(expands(&second_db, "${{others 'nats://{name}:6222'}}",
                  "nats://db-1:6222,nats://db-3:6222"));
    CHECK(report.depends_on_node);
    CHECK(expands(&second_db, "${{nodes db \"{index}={address}\" \"\\n\"}}",
                  "1=10.0.0.1\n2=10.0.0.2\n3=10.0.0.3"));
    CHECK(expands(&second_db, "[${{others app '{\"a\": {\"b\": \"{name}\"}}'}}]",
                  "[{\"a\": {\"b\": \"app-1\"}}]"));
    CHECK(expands(&(struct placeholder_scope){groups, 2, 1, 0, NULL}, "<${{others}}>", "<>"));
}

TEST(placeholder, mistakes_are_reported)
{
    CHECK(expands(&second_db, "${{nmae}}", "${{nmae}}"));
    CHECK_SNAPSHOT(report.warning, "${{name}}");
    CHECK(expands(&second_db, "{{name}}", "{{name}}"));
    CHECK_SNAPSHOT(report.warning, "${{name}}");
    CHECK(expands(&second_db, "$${{name}}", "${{name}}"));
    CHECK(report.warning[0] == '\0');
    static const char *const malformed[] = {"${{name db}}", "${{nodes 'open}}", "${{index",
                                            "${{size bd}}", "${{nodes '{port}'}}"};
    for (size_t i = 0; i < sizeof(malformed) / sizeof(malformed[0]); i++) {
        (void)expands(&second_db, malformed[i], "");
        CHECK(report.error[0] != '\0');
    }
}

TEST(placeholder, braces_without_a_placeholder_stay_unchanged)
{
    static const char *const pieces[] = {"{", "}", "{{", "}}", "name", "${a}", " ", "\"", "\\n"};
    struct rng rng = rng_keyed(1, 0, 0, 0);
    for (uint32_t round = 0; round < 2000; round++) {
        struct text text;
        text_init(&text);
        for (uint32_t i = 0; i < 12; i++) {
            text_add(&text, pieces[rng_below(&rng, sizeof(pieces) / sizeof(pieces[0]))]);
        }
        CHECK(expands(&second_db, text_of(&text), text_of(&text)));
        CHECK(report.error[0] == '\0');
        text_release(&text);
    }
}
