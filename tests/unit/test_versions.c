/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Version declarations against lists of versions. */
#include "sim/base/base.h"
#include "sim/spec/versions.h"
#include "tests/unit/harness.h"

TEST(versions, declarations_match_differ_or_name_something_unknown)
{
    static const struct {
        const char *declared;
        enum versions_result result;
    } cases[] = {
        {"libraft 0.22.1", VERSIONS_MATCH},
        {"sqlite 3.4", VERSIONS_MATCH}, /* plain text matches any part */
        {"libraft 0.15.0", VERSIONS_DIFFER},
        {"libraft 0.15 or libraft 0.22", VERSIONS_MATCH},
        {"libraft 0.15 or libraft 0.18", VERSIONS_DIFFER},
        {"sqlite 3.7.0..3.51.2", VERSIONS_MATCH},
        {"sqlite 3.46.1..3.46.1", VERSIONS_MATCH},
        {"sqlite ..3.46", VERSIONS_MATCH},
        {"sqlite ..3.46.0", VERSIONS_DIFFER},
        {"sqlite ..3.5", VERSIONS_DIFFER},
        {"sqlite 3.46.2..", VERSIONS_DIFFER},
        {"sqlite 3.46.1.0..", VERSIONS_MATCH},
        {"sqlite 3.46.1.1..", VERSIONS_DIFFER},
        {"etcd 3.4.2..3.4.2", VERSIONS_DIFFER},
        {"etcd 3.5..", VERSIONS_MATCH}, /* the second entry of that name */
        {"2", VERSIONS_MATCH},
        {"9", VERSIONS_DIFFER},
        {"libarft 0.15.0", VERSIONS_UNKNOWN},
        {"libarft", VERSIONS_UNKNOWN},
        {"raft ..1", VERSIONS_UNKNOWN},
        {"libraft 0.15 or dqlite 1.11", VERSIONS_UNKNOWN},
        {"dqlite 1.11 or libraft 0.22", VERSIONS_MATCH},
    };
    const char *versions = "libraft 0.22.1 with asserts, sqlite 3.46.1, etcd 3.4.23, etcd 3.5.16";
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const bool is_right = versions_compare(versions, cases[i].declared) == cases[i].result;
        CHECK_TEXT(is_right ? "" : cases[i].declared, "");
    }
}

TEST(versions, malformed_and_empty_ranges_are_invalid)
{
    static const char *const valid[] = {"x",     "x 1",          "x 1..",
                                        "x ..1", "x 3.4.2..3.4", "x 1.9..1.10"};
    static const char *const invalid[] = {"x ..",      "1..2",   " 1..2",  "x 1...2",
                                          "x 1..2..3", "x a..b", "x 2..1", "x 1..2."};
    for (uint32_t i = 0; i < ARRAY_COUNT(valid); i++) {
        CHECK_TEXT(versions_is_valid(valid[i]) ? "" : valid[i], "");
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(invalid); i++) {
        CHECK_TEXT(versions_is_valid(invalid[i]) ? invalid[i] : "", "");
    }
}
