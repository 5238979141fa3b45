/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Snapshots of squall's messages. A test asserts behavior on data and leaves the wording to a
 * snapshot, so that rewording a message changes no test code.
 *
 *     CHECK_SNAPSHOT(err.text);
 *     CHECK_SNAPSHOT(violation->text, "n2", "17");
 *
 * The first argument must equal the stored text, and must not be empty. Further arguments are data,
 * such as names and numbers, that the text must contain in this order whatever its wording. One
 * argument may list several, as in "n2 ... 17". A number does not match part of a longer number.
 *
 * tests/unit/snapshots/MODULE.txt stores each test's texts in the order of the calls. With
 * SQUALL_UPDATE_SNAPSHOTS=1, a test rewrites its texts instead of comparing them. A snapshot must
 * not depend on the host, so it cannot hold a temporary path or a library's message. */
#ifndef SQUALL_TESTS_UNIT_SNAPSHOT_H
#define SQUALL_TESTS_UNIT_SNAPSHOT_H

#include <stddef.h>

#define SNAPSHOT_DIRECTORY "tests/unit/snapshots"

#define CHECK_SNAPSHOT(...)                                                                        \
    snapshot_check((const char *const[]){__VA_ARGS__, NULL}, __FILE__, __LINE__)
/* Checks only the data. It is for a text that depends on the host. */
#define CHECK_MENTIONS(...)                                                                        \
    snapshot_check_data((const char *const[]){__VA_ARGS__, NULL}, __FILE__, __LINE__)
/* Finds data in one line and one element of a document, and snapshots only the text that it spans.
 * An example of the data is "<p class=\"note\"> ... 17 ... </p>". */
#define CHECK_EXCERPT(document, data) snapshot_check_excerpt((document), (data), __FILE__, __LINE__)

/* The conditions of CHECK_MENTIONS and CHECK_EXCERPT. */
bool snapshot_mentions(const char *text, const char *data);
bool snapshot_has_excerpt(const char *document, const char *data);

void snapshot_check_excerpt(const char *document, const char *data, const char *file, int line);
/* `arguments` holds the text, the data and NULL. */
void snapshot_check(const char *const *arguments, const char *file, int line);
void snapshot_check_data(const char *const *arguments, const char *file, int line);

/* The harness calls these before and after each test. */
void snapshot_begin(void);
void snapshot_end(void);

/* Finds the module's stored tests that `exists` denies, and fails or removes them. */
void snapshot_check_stale(const char *module, bool (*exists)(const char *module, const char *test));

#endif
