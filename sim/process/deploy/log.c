/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/last_output.h"
#include "sim/process/deploy/log.h"
#include "sim/base/secrets.h"
#include "sim/process/deploy/closing_line.h"
#include "sim/process/deploy/fatal_line.h"
#include "sim/process/deploy/log_checks.h"
#include "sim/process/deploy/operate.h"
#include "sim/process/deploy/ready.h"
#include "sim/process/deploy/roles.h"
#include "sim/process/deploy/sanitizer_report.h"
#include "sim/base/json.h"
#include "sim/base/units.h"
#include "sim/host/program/assertions.h"
#include "sim/host/program/first_boot.h"
#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/services.h"
#include "sim/process/host/blame.h"
#include "sim/process/host/memory.h"
#include "sim/process/host/paths.h"

#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>

#define SHOWN_LINES    10
#define KEPT_SIZE      CLOSING_LINE_SIZE
#define LOG_ASSERTIONS (UINT64_C(1) << 63) /* in the ID of a source */
#define INDENT         "\n    "
#define REPORT_END_NS  (100 * NS_PER_MS) /* a sanitizer ends the program within this time */

static_assert(KEPT_SIZE <= LAST_OUTPUT_SIZE, "the cause of a failure quotes a kept line");

/* A stream with an incomplete line. */
struct source {
    struct source *next;
    uint64_t key;
    struct log_splitter splitter;
};

struct log {
    struct source *sources;    /* oldest first */
    struct closing_lines kept; /* the nonempty ones */
    struct fatal_line fatal;
    struct uncaught_line uncaught;
    struct sanitizer_report report;
    bool has_report;         /* it has violated process.runs */
    uint64_t sanitizer_kept; /* `kept.count` after the latest line of a sanitizer */
    sq_time sanitizer_time;
};

/* The text is valid until the next call. */
static const char *escape(const char *data, size_t size)
{
    static char line[PROGRAM_ESCAPED_SIZE(LOG_LINE_MAX)];
    SHM_ASSERT(size <= LOG_LINE_MAX);
    program_escape(data, size > 0 && data[size - 1] == '\r' ? size - 1 : size, line);
    return line;
}

static void keep_bytes(struct sq_env *env, struct log_splitter *splitter, const char *data,
                       size_t size)
{
    SHM_ASSERT(splitter->size + size <= LOG_LINE_MAX);
    if (splitter->size + size > splitter->capacity) {
        splitter->capacity = 2 * (splitter->size + size);
        splitter->data = env->mem->realloc(env, splitter->data, splitter->capacity);
    }
    if (size > 0) {
        memcpy(splitter->data + splitter->size, data, size);
        splitter->size += size;
    }
}

/* `line` follows the previous part, if there is one. `is_split`: another part follows it. */
static void check_seam(struct process *process, struct log_splitter *splitter, const char *line,
                       bool is_split)
{
    struct sq_env *env = process->env;
    if (splitter->seam != NULL) {
        const size_t before = strlen(splitter->seam);
        (void)snprintf(splitter->seam + before, LOG_SEAM_BYTES + 1, "%.*s", LOG_SEAM_BYTES, line);
        log_checks_read_seam(process, splitter->seam, before);
        env->mem->free(env, splitter->seam);
        splitter->seam = NULL;
    }
    if (is_split && splitter->is_checked) {
        const size_t length = strlen(line);
        SHM_ASSERT(length >= LOG_SEAM_BYTES);
        splitter->seam = env->mem->alloc(env, 2 * LOG_SEAM_BYTES + 1);
        memcpy(splitter->seam, line + length - LOG_SEAM_BYTES, LOG_SEAM_BYTES + 1);
    }
}

void log_split(struct process *process, struct log_splitter *splitter, const char *data,
               size_t size)
{
    SHM_ASSERT(splitter->on_line != NULL && splitter->size <= LOG_LINE_MAX);
    while (size > 0) {
        const size_t room = LOG_LINE_MAX - splitter->size;
        const char *end = memchr(data, '\n', size <= room ? size : room + 1);
        if (end == NULL && size <= room) {
            keep_bytes(process->env, splitter, data, size);
            return;
        }
        const size_t length = end != NULL ? (size_t)(end - data) : room;
        const char *line = NULL;
        if (splitter->size == 0) {
            line = escape(data, length);
        } else {
            keep_bytes(process->env, splitter, data, length);
            line = escape(splitter->data, splitter->size);
            splitter->size = 0;
        }
        check_seam(process, splitter, line, end == NULL);
        splitter->on_line(process, splitter->context, line);
        data += length + (end != NULL ? 1 : 0);
        size -= length + (end != NULL ? 1 : 0);
    }
}

void log_split_end(struct process *process, struct log_splitter *splitter)
{
    if (splitter->size > 0) {
        log_split(process, splitter, "\n", 1);
    }
    SHM_ASSERT(splitter->size == 0);
    process->env->mem->free(process->env, splitter->data);
    splitter->data = NULL;
    splitter->capacity = 0;
}

void log_split_abandon(struct process *process, struct log_splitter *splitter)
{
    if (splitter->size == 0) {
        return;
    }
    const char *line = escape(splitter->data, splitter->size);
    splitter->size = 0;
    program_print(process->env, secrets_mask(paths_restore(process, line)));
    if (splitter->is_checked && program_is_observed(process->env)) {
        process->has_ended_log = true;
        check_seam(process, splitter, line, false);
        log_checks_read_line(process, line);
    }
}

static bool is_inside_character(char byte)
{
    return ((unsigned char)byte & 0xc0) == 0x80;
}

/* A long line keeps its start, which names the event, and its end, which often has the cause. */
static void keep_line(struct log *log, const char *line, sq_time now)
{
    SHM_ASSERT(line[0] != '\0');
    char *kept = closing_lines_add(&log->kept, now);
    const size_t length = strlen(line);
    if (length < KEPT_SIZE) {
        memcpy(kept, line, length + 1);
        return;
    }
    size_t head = (KEPT_SIZE - sizeof("...")) / 2;
    size_t tail = length - head;
    while (is_inside_character(line[head])) {
        head--;
    }
    while (is_inside_character(line[tail])) {
        tail++;
    }
    SHM_ASSERT(head < tail && tail <= length);
    (void)snprintf(kept, KEPT_SIZE, "%.*s...%s", (int)head, line, line + tail);
}

static void keep_last_output(const struct process *process, const char *line)
{
    const struct log *log = process->log;
    const char *uncaught = uncaught_line_of(&log->uncaught, &log->fatal, program_now(process->env));
    const char *error = uncaught != NULL ? uncaught : log_fatal_line(process);
    last_output_add(process->env, (struct output_news){line, log_last_line(process), error});
}

static void on_line(struct process *process, void *, const char *line)
{
    SHM_ASSERT(process->log != NULL);
    const char *restored = paths_restore(process, line);
    const char *shown = secrets_mask(restored);
    program_print(process->env, shown);
    if (line[0] != '\0') {
        keep_line(process->log, shown, program_now(process->env));
        blame_on_line(process, restored);
        program_note_certificate_error(process->env, shown);
        const char *signed_line = secrets_mask_early(restored);
        fatal_line_read(&process->log->fatal, signed_line, program_now(process->env));
        uncaught_line_read(&process->log->uncaught, signed_line, program_now(process->env));
        keep_last_output(process, shown);
    }
    ready_see_line(process, line);
    roles_read_line(process, line);
    operate_read_line(process, line);
    log_checks_read_line(process, line);
}

/* A fault may have exhausted the memory, which is no bug. */
static void fail_for_report(struct process *process)
{
    struct log *log = process->log;
    char text[SANITIZER_QUOTE_SIZE + 96];
    log->has_report =
        !sanitizer_report_is_out_of_memory(&log->report) || !memory_was_exhausted(process);
    if (log->has_report) {
        (void)snprintf(text, sizeof(text), "%.64s has a report of %s", process->env->name,
                       log->report.quote);
        services_report_error(process->env, text, &log->report.signature);
    }
}

static void on_sanitizer_line(struct process *process, void *context, const char *line)
{
    struct log *log = process->log;
    on_line(process, context, line);
    log->sanitizer_kept = log->kept.count;
    log->sanitizer_time = program_now(process->env);
    if (line[0] != '\0' && sanitizer_report_read(&log->report, paths_restore(process, line))) {
        fail_for_report(process);
    }
}

static void on_assertion(struct process *process, void *, const char *line)
{
    assertions_read_line(process->env, line);
}

/* A process that is killed may leave half a line, which is not its fault. */
static void on_last_assertion(struct process *process, void *context, const char *line)
{
    if (json_is_valid(line)) {
        on_assertion(process, context, line);
    }
}

static void remove_source(struct process *process, struct source **link)
{
    struct source *source = *link;
    *link = source->next;
    if ((source->key & LOG_ASSERTIONS) != 0) {
        source->splitter.on_line = on_last_assertion;
    }
    log_split_end(process, &source->splitter);
    process->env->mem->free(process->env, source);
}

void log_write(struct process *process, struct shm_writer writer, bool is_assertions,
               const char *data, size_t size)
{
    SHM_ASSERT(writer.pid > 0);
    if (is_assertions) {
        first_boot_decline(process->env, "the node wrote to the file of assertions");
    }
    const uint64_t source = (uint64_t)writer.description << 32 | (uint32_t)writer.pid |
                            (is_assertions ? LOG_ASSERTIONS : 0);
    struct sq_env *env = process->env;
    if (process->log == NULL) {
        process->log = memset(env->mem->alloc(env, sizeof(struct log)), 0, sizeof(struct log));
    }
    struct source **link = &process->log->sources;
    while (*link != NULL && (*link)->key != source) {
        link = &(*link)->next;
    }
    if (*link == NULL) {
        *link = env->mem->alloc(env, sizeof(struct source));
        **link = (struct source){.key = source,
                                 .splitter = {.on_line = is_assertions ? on_assertion : on_line,
                                              .is_checked = !is_assertions}};
        if ((writer.description & SHM_WRITER_SANITIZER) != 0) {
            (*link)->splitter.on_line = on_sanitizer_line;
        }
    }
    log_split(process, &(*link)->splitter, data, size);
    if ((*link)->splitter.size == 0) {
        remove_source(process, link);
    }
}

void log_flush(struct process *process, int32_t pid)
{
    struct source **link = process->log != NULL ? &process->log->sources : NULL;
    while (link != NULL && *link != NULL) {
        if (pid == 0 || (uint32_t)(*link)->key == (uint32_t)pid) {
            remove_source(process, link);
        } else {
            link = &(*link)->next;
        }
    }
}

void log_end(struct process *process)
{
    struct source *source = process->log != NULL ? process->log->sources : NULL;
    for (; source != NULL; source = source->next) {
        log_split_abandon(process, &source->splitter);
    }
    if (process->log != NULL && program_is_observed(process->env) &&
        sanitizer_report_end(&process->log->report)) {
        fail_for_report(process);
    }
}

const char *log_last_line(const struct process *process)
{
    const struct log *log = process->log;
    return log == NULL || log->kept.count == 0 ? PHRASE_NO_OUTPUT : closing_lines_at(&log->kept, 0);
}

const char *log_fatal_line(const struct process *process)
{
    return process->log == NULL ? NULL
                                : fatal_line_of(&process->log->fatal, program_now(process->env));
}

/* Any other signal than SIGABRT interrupts a program after any line. */
static bool has_given_up(const struct process *process)
{
    const int status = process->end_status;
    return process->log != NULL && process->has_status &&
           (WIFEXITED(status) ? WEXITSTATUS(status) != 0 : WTERMSIG(status) == SIGABRT);
}

const char *log_uncaught_line(const struct process *process)
{
    const struct log *log = process->log;
    const sq_time now = program_now(process->env);
    if (!has_given_up(process)) {
        return NULL;
    }
    const char *uncaught = uncaught_line_of(&log->uncaught, &log->fatal, now);
    const bool is_explained =
        uncaught != NULL || log_fatal_line(process) != NULL || log_fatal_report(process) != NULL;
    return is_explained ? uncaught : closing_lines_explain(&log->kept, now);
}

const struct signature *log_fatal_report(const struct process *process)
{
    const struct log *log = process->log;
    return has_given_up(process) && log->has_report && log->sanitizer_kept == log->kept.count &&
                   program_now(process->env) - log->sanitizer_time <= REPORT_END_NS
               ? &log->report.signature
               : NULL;
}

void log_last_lines(const struct process *process, char *text, size_t room)
{
    const struct log *log = process->log;
    const uint64_t kept = log != NULL ? log->kept.count : 0;
    uint32_t count = 0;
    size_t size = 0;
    while (count < kept && count < SHOWN_LINES) {
        size += strlen(INDENT) + strlen(closing_lines_at(&log->kept, count));
        if (size >= room) {
            break;
        }
        count++;
    }
    SHM_ASSERT(room > 0);
    text[0] = '\0';
    for (size_t at = 0; count > 0; count--) {
        at += (size_t)snprintf(text + at, room - at, INDENT "%s",
                               closing_lines_at(&log->kept, count - 1));
    }
}
