/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Log lines arrive through the trace, so they are ordered with the other trace output. */
#include "sim/debug/log_lines.h"

#include "sim/base/diagnostics.h"
#include "sim/base/mistakes.h"
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "sim/host/program/log_topic.h"
#include "sim/worker/trace_format.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NAME_BYTES     128
#define HELD_BYTES_MAX (256U << 20) /* beyond that, the boot is printed at time 0 */

/* Does `name` match one of the names? */
static bool is_named(const char *names, const char *name)
{
    for (const char *at = names; *at != '\0';) {
        char one[NAME_BYTES];
        const size_t length = strcspn(at, ",");
        (void)snprintf(one, sizeof(one), "%.*s", (int)length, at);
        if (text_glob(one, name)) {
            return true;
        }
        at += length + (at[length] == ',' ? 1 : 0);
    }
    return false;
}

/* Matches the lines that sim/process writes for a system call, whether made or refused. */
static bool is_syscall(const struct trace_record *record, const char *line)
{
    if (record->extra == LOG_REFUSAL) {
        return true;
    }
    const size_t name = strspn(line, "abcdefghijklmnopqrstuvwxyz0123456789_?");
    return record->word == TRACE_DETAIL && name > 0 && text_glob("(*, 0x*, *) = *", line + name);
}

static void print_time(int64_t time_ns)
{
    const int64_t size_ns = time_ns < 0 ? -time_ns : time_ns;
    char seconds[24];
    (void)snprintf(seconds, sizeof(seconds), "%s%" PRId64, time_ns < 0 ? "-" : "",
                   size_ns / NS_PER_S);
    printf("%4s.%09" PRId64 "  ", seconds, size_ns % NS_PER_S);
}

static void print_held(struct log_lines *lines)
{
    const struct world *world = lines->world;
    for (size_t at = 0; at < lines->held.length;) {
        const char *line = text_of(&lines->held) + at;
        char *rest = NULL;
        const int64_t time_ns = strtoll(line, &rest, 10);
        print_time(world->trace.is_starting ? 0 : time_ns - world->startup_ns);
        puts(rest + 1);
        at += strlen(line) + 1;
    }
    text_clear(&lines->held);
    lines->dates_boot = false;
    (void)fflush(stdout);
}

static void on_record(struct trace_sink *sink, uint64_t, const struct trace_record *record,
                      const void *subject)
{
    struct log_lines *lines = (struct log_lines *)sink;
    const bool is_starting = lines->world->trace.is_starting;
    if (lines->held.length > (is_starting ? HELD_BYTES_MAX : 0)) {
        print_held(lines);
    }
    if (record->kind != TRACE_LOG || lines->is_silent) {
        return;
    }
    if (lines->hides_syscalls && is_syscall(record, subject)) {
        return;
    }
    const char *name = trace_who(lines->world, record->node);
    if (lines->nodes == NULL ? record->word != TRACE_PRINTED : !is_named(lines->nodes, name)) {
        return;
    }
    if (is_starting && lines->dates_boot) {
        text_printf(&lines->held, "%" PRId64 " %-8s %s", world_now(lines->world), name,
                    (const char *)subject);
        text_add_bytes(&lines->held, "", 1);
        return;
    }
    print_time(record->time_ns);
    printf("%-8s %s\n", name, (const char *)subject);
    if (!is_syscall(record, subject)) { /* the replay may hang and be killed */
        (void)fflush(stdout);
    }
}

bool log_lines_parse(const char *text, const char **nodes)
{
    static const char key[] = "node=";
    const bool is_all = strcmp(text, "all") == 0;
    *nodes = is_all ? "*" : text + strlen(key);
    return is_all || (strncmp(text, key, strlen(key)) == 0 && **nodes != '\0');
}

void log_lines_begin(struct log_lines *lines, struct world *world, const char *nodes)
{
    *lines = (struct log_lines){.sink = {.on_record = on_record}, .world = world, .nodes = nodes};
    text_init(&lines->held);
    world->trace.is_detailed = nodes != NULL;
    trace_sink_add(&world->trace, &lines->sink);
}

void log_lines_end(struct log_lines *lines, struct world *world)
{
    uint32_t node = 0;
    print_held(lines);
    text_release(&lines->held);
    while (lines->nodes != NULL && node < world->node_count &&
           !is_named(lines->nodes, trace_who(world, node))) {
        node++;
    }
    if (lines->nodes != NULL && node == world->node_count && node > 0) {
        diagnostics_warn(MISTAKE_UNKNOWN_NODE,
                         "no log was printed, because no node matches '%s'; the first node is %s",
                         lines->nodes, trace_who(world, 0));
    }
    world->trace.is_detailed = false;
    trace_sink_remove(&world->trace, &lines->sink);
}
