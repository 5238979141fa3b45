/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Compares the key `library` of a scenario with the versions of the code under test.
 *
 * The versions are a list such as "libraft 0.22.1, sqlite 3.46.1". A declaration has one or more
 * alternatives, separated by VERSIONS_OR. Each alternative has one of two forms:
 *
 * - "NAME LOW..HIGH" is an inclusive range, of which one end may be missing. Versions are compared
 *   by their numbers, and an end covers all versions that start with it: ..3.4 includes 3.4.23.
 * - Any other text matches if it occurs in the list. */
#ifndef SQUALL_SIM_SPEC_VERSIONS_H
#define SQUALL_SIM_SPEC_VERSIONS_H

#include "sim/base/arena.h"

#define VERSIONS_OR " or "

enum versions_result {
    VERSIONS_MATCH,
    VERSIONS_DIFFER,
    VERSIONS_UNKNOWN, /* no match, and an alternative names something that the list lacks */
};

/* False: the alternative contains ".." and is not a range that has a version. */
bool versions_is_valid(const char *alternative);
enum versions_result versions_compare(const char *versions, const char *declared);
/* A package's version without the packager's additions: "7.0.15" for "5:7.0.15-1~deb12u1". */
const char *versions_upstream(const char *version, struct arena *arena);

#endif
