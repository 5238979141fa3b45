/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Debugger breakpoints. Trace sinks are called on the stack of the code that caused the record. A
 * breakpoint in a sink therefore has the frames of the code under test above it, on any fiber. The
 * gdb script moves up to the first of them. */
#include "sim/debug/breakpoint.h"

#include "sim/base/base.h"
#include "sim/base/mistakes.h"
#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/worker/crash/symbol.h"
#include "sim/worker/trace_format.h"

#include <errno.h>
#include <execinfo.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define FRAMES_MAX 64
#define SINCE_BITS 16

/* --------------------------------------------------------------------------------------- search */

/* Counts the record, and returns its position. Library logs are not counted, because only some runs
 * have them. */
static uint64_t place_of(struct breakpoint_count *count, uint64_t number,
                         const struct trace_record *record)
{
    if (trace_is_counted(record->kind)) {
        *count = (struct breakpoint_count){number, 0};
    } else if (record->kind != TRACE_LOG || record->word != TRACE_DETAIL) {
        count->since++;
    }
    return count->number << SINCE_BITS | (count->since & ((1 << SINCE_BITS) - 1));
}

/* A client has seen the violation, so the breakpoint is in the code that sent the response. */
static void on_complete(struct breakpoint_search *search, const struct trace_record *record,
                        const struct sq_operation *operation)
{
    const struct result_violation *violation = search->violation;
    for (uint32_t i = 0; i < violation->operation_count; i++) {
        if (operation != NULL && violation->operations[i] == operation->id &&
            record->time_ns <= violation->time_ns && search->answer != 0 &&
            (search->only == SQ_NODE_NONE || search->only == operation->replied_by)) {
            search->node = operation->replied_by;
            search->request_ns = operation->invoked;
            search->record = search->answer << SINCE_BITS;
            search->has_answer = true;
        }
    }
}

static bool is_due(const struct breakpoint_search *search, const struct trace_record *record)
{
    return record->time_ns >= search->from_ns && world_event(search->world) >= search->from_event;
}

static void look(struct trace_sink *sink, uint64_t number, const struct trace_record *record,
                 const void *subject)
{
    struct breakpoint_search *search = (struct breakpoint_search *)sink;
    const struct result_violation *violation = search->violation;
    const uint64_t place = place_of(&search->count, number, record);
    if (search->is_certain) {
        return;
    }
    const struct node *node = node_current();
    if (record->kind == TRACE_DELIVER) {
        const struct packet *packet = subject;
        search->answer = packet != NULL && packet->kind == PACKET_REPLY ? packet->number : 0;
    } else if (record->kind == TRACE_COMPLETE && violation != NULL) {
        on_complete(search, record, subject);
    }
    if (node == NULL || node->running == NULL ||
        (search->only != SQ_NODE_NONE && search->only != node->index)) {
        return;
    }
    if (violation == NULL) {
        search->is_certain = is_due(search, record);
        search->record = search->is_certain ? place : 0;
        search->node = node->index;
    } else if (!search->has_answer && record->time_ns <= violation->time_ns &&
               (violation->node == SQ_NODE_NONE || violation->node == node->index ||
                search->only != SQ_NODE_NONE)) {
        search->node = node->index;
        search->record = place;
    }
}

/* The violation was detected immediately, so the running code caused it. */
static void on_violation(void *context, const struct result_violation *violation)
{
    struct breakpoint_search *search = context;
    if (search->violation != NULL && node_current() != NULL &&
        strcmp(search->violation->check, violation->check) == 0) {
        search->is_certain = true;
    }
}

void breakpoint_search_begin(struct breakpoint_search *search, struct runner *runner)
{
    search->sink = (struct trace_sink){.on_record = look};
    search->world = runner->world;
    trace_sink_add(&runner->world->trace, &search->sink);
    judge_on_violation(runner->judge, on_violation, search);
}

void breakpoint_search_end(struct breakpoint_search *search, struct runner *runner)
{
    judge_on_violation(runner->judge, NULL, NULL);
    trace_sink_remove(&runner->world->trace, &search->sink);
}

/* ----------------------------------------------------------------------------------------- halt */

/* The return address in the code under test, for the debugger. It is 0 if that code is not on the
 * stack. */
extern volatile uintptr_t halt_place;
volatile uintptr_t halt_place;
void halt_here(void);

__attribute__((noinline)) void halt_here(void)
{
    __asm__ volatile("" ::: "memory"); /* keeps the compiler from removing calls */
}

static uintptr_t find_place(void)
{
    void *frames[FRAMES_MAX];
    const int count = backtrace(frames, FRAMES_MAX);
    for (int i = 1; i < count; i++) {
        struct symbol symbol;
        symbol_find((uintptr_t)frames[i] - 1, &symbol);
        if (symbol.owner == SYMBOL_CODE) {
            return (uintptr_t)frames[i];
        }
    }
    return 0;
}

static void stop(struct trace_sink *sink, uint64_t number, const struct trace_record *record,
                 const void *subject)
{
    struct breakpoint *halt = (struct breakpoint *)sink;
    const bool is_detail = record->kind == TRACE_LOG && record->word == TRACE_DETAIL;
    if (place_of(&halt->count, number, record) != halt->record || is_detail) {
        return;
    }
    char when[32];
    struct text words;
    text_init(&words);
    trace_add_words(&words, halt->world, record, subject);
    printf("\n%s at %s, event %llu: %s %s\n", trace_who(halt->world, record->node),
           units_format_duration(record->time_ns, when, sizeof(when)),
           (unsigned long long)world_event(halt->world), trace_kind_name(record->kind),
           text_of(&words));
    fflush(stdout);
    text_release(&words);
    halt->record = 0; /* other runs of this process have such a record too */
    halt_place = find_place();
    halt_here();
}

void breakpoint_at(struct breakpoint *halt, struct world *world, uint64_t record)
{
    *halt = (struct breakpoint){.sink = {.on_record = stop}, .world = world, .record = record};
    trace_sink_add(&world->trace, &halt->sink);
}

/* ------------------------------------------------------------------------------------------ gdb */

static const char to_record[] = "set pagination off\n"
                                "set confirm off\n"
                                "break halt_here\n"
                                "commands\n"
                                "silent\n"
                                "end\n"
                                "run\n";
static const char to_crash[] = "continue\n"
                               "backtrace\n";
static const char to_code[] =
    "set $place = *(unsigned long *)&halt_place\n" /* its type may be stripped */
    "while $place != 0 && $pc != $place\n"
    "up-silently\n"
    "end\n"
    "frame\n";
static const char help[] =
    "echo \\n"
    "  backtrace    show the call stack\\n"
    "  up, down     move between frames; info locals and print NAME show variables\\n"
    "  finish       leave the function; next and step run one line\\n"
    "  break NAME   set another breakpoint before you continue\\n\\n\n";

/* A file without a name, so that nothing is left behind. */
static bool write_script(bool has_crashed, char *path, size_t size)
{
    const int file = memfd_create("squall", 0);
    snprintf(path, size, "/proc/self/fd/%d", file);
    return file >= 0 &&
           dprintf(file, "%s%s%s", to_record, has_crashed ? to_crash : to_code, help) > 0;
}

bool breakpoint_debug(char **argv, const char *const *commands, uint64_t record, bool has_crashed,
                      struct err *err)
{
    char program[4096];
    char path[64];
    char place[64];
    struct vec words; /* const char * */
    const ssize_t length = readlink("/proc/self/exe", program, sizeof(program) - 1);
    if (length < 0 || !write_script(has_crashed, path, sizeof(path))) {
        return err_system(err, MISTAKE_MISSING_TOOL, "cannot start gdb: %s", strerror(errno));
    }
    program[length] = '\0';
    snprintf(place, sizeof(place), "--halt-at=%llu", (unsigned long long)record);
    const char *const begin[] = {"gdb", "-q", "-x", path};
    const char *const replay[] = {"--args", program, "replay", place};
    vec_init(&words, sizeof(char *), UINT32_MAX);
    vec_append_all(&words, begin, ARRAY_COUNT(begin));
    for (; *commands != NULL; commands++) {
        vec_append_all(&words, (const char *[]){"-ex", *commands}, 2);
    }
    vec_append_all(&words, replay, ARRAY_COUNT(replay));
    for (char **word = argv + 1; *word != NULL; word++) {
        vec_append(&words, word);
    }
    vec_push(&words); /* NULL */
    fflush(stdout);
    execvp("gdb", words.items);
    vec_release(&words);
    return err_system(err, MISTAKE_MISSING_TOOL,
                      errno == ENOENT
                          ? "gdb is not installed. Install it with `apt-get install gdb`, "
                            "or use --stop-before-failure to print the last events"
                          : "cannot start gdb");
}
