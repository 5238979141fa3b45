/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/deploy/closing_line.h"

#include "tests/unit/harness.h"

#include <stdio.h>
#include <string.h>

#define SECOND INT64_C(1000000000)

/* The line that explains an exit after this output, or "" for the last one. The first line is
 * written `age` before the others. */
static const char *explained(const char *output, sq_time age)
{
    static struct closing_lines lines;
    lines.count = 0;
    for (const char *line = output; *line != '\0'; line += strcspn(line, "\n") + 1) {
        (void)snprintf(closing_lines_add(&lines, line == output ? 0 : age), CLOSING_LINE_SIZE,
                       "%.*s", (int)strcspn(line, "\n"), line);
    }
    const char *found = closing_lines_explain(&lines, age);
    return found != NULL ? found : "";
}

TEST(closing_line, the_error_replaces_a_line_that_explains_nothing)
{
    static const char *const cases[][2] = {
        {"1:M 01 Jan 2026 00:00:04.1 # Unrecoverable error: corrupted config file \"x", "\".\n"},
        {"Error: no leader", "Usage:\n  demo [flags]\nFlags:\n  -v, --verbose  log errors\n"},
        {"no such directory: data", "usage: store DIR\nStores keys in a directory.\n"},
        {"store: unknown option --x", "Try 'store --help' for more information.\n"},
        {"2026-01-01T00:00:01Z 0 [ERROR] InnoDB: the log is damaged",
         "2026-01-01T00:00:01Z 0 [ERROR] Aborting\n2026-01-01T00:00:01Z 0 [Note] db: Shutdown "
         "complete\n"},
        {"E cannot open the segment", "level=info msg=\"flushed three tables\"\n"},
        {"1:M 01 Jan 2026 00:00:04.1 # Can't open the log",
         "1:M 01 Jan 2026 00:00:04.1 # Exiting.\n"},
        {"failed to load the snapshot", "closing the listener\nexit status 1\n"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char output[512];
        (void)snprintf(output, sizeof(output), "%s\n%s", cases[i][0], cases[i][1]);
        CU_ASSERT_STRING_EQUAL(explained(output, 0), cases[i][0]);
    }
}

TEST(closing_line, a_last_line_that_says_something_stays)
{
    CU_ASSERT_STRING_EQUAL(explained("dial failed: connection refused\nbad magic number\n", 0), "");
    CU_ASSERT_STRING_EQUAL(explained("usage: store DIR\nstore: error: DIR is required\n", 0), "");
    CU_ASSERT_STRING_EQUAL(explained("started\nFatal error loading the DB. Exiting.\n", 0), "");
}

TEST(closing_line, an_old_error_explains_nothing)
{
    CU_ASSERT_STRING_EQUAL(explained("cannot reach a peer\nexiting\n", SECOND),
                           "cannot reach a peer");
    CU_ASSERT_STRING_EQUAL(explained("cannot reach a peer\nexiting\n", SECOND + 1), "");
}
