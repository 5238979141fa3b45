/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Access logs as load. `replay: {file: access.csv}` is expanded to `replay: {requests: "..."}`, so
 * that the scenario's text fully determines its runs, and a changed file gives different runs.
 *
 * The file is a table (sheet.h) with a header line, or a web server log in the Common or Combined
 * Log Format. Requests are sorted by time. If no time is finer than a second, the requests of each
 * second are spread over it.
 *
 * A request is "1500r7" or "0u7+812": microseconds since the previous one; r(ead), u(pdate) or
 * a(ny); its key's number, in order of first use; and its size in bytes, if known.
 *
 * A log with URL paths also gives `replay.http`, such as "GPG /a /b": one letter of
 * ACCESS_LOG_METHODS per request, then the path of each key. */
#ifndef SQUALL_INPUT_ACCESS_LOG_H
#define SQUALL_INPUT_ACCESS_LOG_H

#include "sim/base/arena.h"
#include "sim/input/yaml.h"
#include "sim/spec/run.h"

/* Maximum number of requests. Their text, up to 26 bytes each, must fit into a scenario
 * (SOURCE_BYTES_MAX). */
#define ACCESS_LOG_MAX      2000000
#define ACCESS_LOG_SIZE_MAX 1048576
#define ACCESS_LOG_METHODS  "GHOPUAD"

/* The name of the method with this index in ACCESS_LOG_METHODS. */
const char *access_log_method(uint32_t index);

/* Returns a copy of the tree with its log files expanded, or the tree itself if it has none. `key`
 * is the tree's parent key, or "" for a whole scenario. Files are relative to `folder`. Errors in a
 * file are reported. */
const struct yaml_node *access_log_take(const struct yaml_node *tree, const char *key,
                                        const char *folder, struct arena *arena, struct diag *diag);

/* Removes each `replay.http` that came from a file, unless a group has `protocol: http`. The text
 * of other scenarios, which identifies their stored runs, thus does not depend on the paths. */
const struct yaml_node *access_log_drop_http(const struct yaml_node *tree, struct arena *arena);

/* Parses the requests of a text, at `speed_milli` thousandths of their speed. NULL if it is
 * invalid. */
const struct spec_access *access_log_read(const char *text, int64_t speed_milli,
                                          struct arena *arena, uint32_t *count);

#endif
