/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The stored snapshots: their format, and that each belongs to a test. */
#include "sim/base/text.h"
#include "tests/unit/harness.h"
#include "tests/unit/snapshot.h"

#include <ctype.h>
#include <glob.h>
#include <limits.h>
#include <stdio.h>

/* "TEST(module,name)" for each test in the sources. Some builds omit tests, so the list of
 * registered tests would not do. */
static struct text declared;

static void add_declarations(const char *path)
{
    FILE *in = fopen(path, "r");
    REQUIRE(in != NULL);
    char line[512];
    bool is_inside = false;
    while (fgets(line, sizeof(line), in) != NULL) {
        is_inside |= strncmp(line, "TEST(", 5) == 0 || strncmp(line, "LONG_TEST(", 10) == 0;
        for (const char *at = line; is_inside && *at != '\0'; at++) {
            text_add_bytes(&declared, at, isspace((unsigned char)*at) ? 0 : 1);
            is_inside = *at != ')';
        }
    }
    fclose(in);
}

static bool is_declared(const char *module, const char *test)
{
    char declaration[2 * NAME_MAX];
    snprintf(declaration, sizeof(declaration), "TEST(%s,%s)", module, test);
    return strstr(text_of(&declared), declaration) != NULL;
}

TEST(snapshot, every_snapshot_belongs_to_a_test)
{
    glob_t found;
    REQUIRE(glob("tests/unit/*.c", 0, NULL, &found) == 0);
    for (size_t at = 0; at < found.gl_pathc; at++) {
        add_declarations(found.gl_pathv[at]);
    }
    globfree(&found);
    CHECK(is_declared("snapshot", "every_snapshot_belongs_to_a_test"));
    CHECK(!is_declared("snapshot", "every_snapshot"));
    int status = glob(SNAPSHOT_DIRECTORY "/*.txt", 0, NULL, &found);
    REQUIRE(status == 0 || status == GLOB_NOMATCH);
    for (size_t at = 0; at < found.gl_pathc; at++) {
        char *module = strrchr(found.gl_pathv[at], '/') + 1;
        *strrchr(module, '.') = '\0';
        snapshot_check_stale(module, is_declared);
    }
    globfree(&found);
    text_release(&declared);
}

TEST(snapshot, a_text_may_look_like_the_file_format)
{
    CHECK_SNAPSHOT("== heading\n> entry\n\n| line \n", "heading", "line");
    CHECK_SNAPSHOT("\t\xff\xc3\xa9");
}

TEST(snapshot, data_must_occur_whole_and_in_order)
{
    CHECK(snapshot_mentions("n2 lost 17 of 170 writes", "n2 ... 17 ... 170"));
    CHECK(!snapshot_mentions("n2 lost 17 of 170 writes", "170 ... 17"));
    CHECK(!snapshot_mentions("n2 lost 170 writes", "n2 ... 17"));
    CHECK(!snapshot_mentions("n2 lost 170 writes", "70"));
}

TEST(snapshot, an_excerpt_stays_in_one_element)
{
    const char *page = "<p>3 runs</p><p>5 seeds</p>\n<p>3 of 5 runs</p>";
    CHECK_EXCERPT(page, "<p> ... 3 ... 5 ... </p>");
    CHECK(!snapshot_has_excerpt(page, "seeds ... 3"));
}
