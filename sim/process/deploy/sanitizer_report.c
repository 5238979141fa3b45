/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Users store the signatures, so a change here must keep them. These are the forms of frames:
 *
 *     #0 0x55d1 in use_freed /src/a.c:9:3      #0 count /src/a.c:8 (server+0x1228)
 *     #0 0x55d1  (/bin/server+0x1140)          #0 <null> <null> (server+0x1228)
 *
 * Go prints the function and its place on two lines. */
#include "sim/process/deploy/sanitizer_report.h"

#include "sim/base/color_codes.h"
#include "sim/base/base.h"
#include "sim/base/quote_mark.h"
#include "sim/base/text.h"
#include "sim/spec/check_kind.h"

#include <stdio.h>
#include <string.h>

#define DIGITS    "0123456789"
#define LETTERS   "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define LINE_SIZE 2048
#define GO_TOOL   "Go race detector"
#define UB_TOOL   "UndefinedBehaviorSanitizer"
#define UB_MARK   ": runtime error: "
#define RULE      "=================="

enum { RANK_RUNTIME = 1, RANK_LIBRARY, RANK_NO_SOURCE, RANK_PROGRAM };

static bool starts(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* Cuts the text before a whole character. */
static void copy(char *to, size_t room, const char *from, size_t length)
{
    length = strnlen(from, length < room ? length : room - 1);
    length = text_boundary(from, length);
    memcpy(to, from, length);
    to[length] = '\0';
}

/* Keeps the leading words, up to the first that may be a value, a path or a function. */
static void keep_kind(struct sanitizer_report *report, const char *text)
{
    const char *end = text;
    for (const char *word = text;
         strspn(word, LETTERS) > 0 && !starts(word, "in ") && !starts(word, "on ");) {
        const char *after = word + strspn(word, LETTERS "-_");
        const bool is_label = after[0] == ':' && after[1] == ' ';
        if (*after != ' ' && *after != '\0' && !is_label) {
            break;
        }
        end = after;
        word = *after == ' ' ? after + 1 : after;
    }
    copy(report->kind, sizeof(report->kind), text, (size_t)(end - text));
}

/* Turns "DIRECTORY/FILE:LINE:COLUMN ..." into "FILE:LINE". */
static void keep_place(struct sanitizer_stack *stack, const char *text)
{
    const char *slash = strrchr(text, '/');
    const char *name = slash != NULL ? slash + 1 : text;
    size_t length = strcspn(name, ":");
    length += name[length] == ':' ? 1 + strspn(name + length + 1, DIGITS) : 0;
    copy(stack->place, sizeof(stack->place), name, length);
}

/* --------------------------------------------------------------------------------------- frames */

static uint32_t rank_of(const char *frame, bool has_source)
{
    static const struct {
        const char *text;
        uint32_t rank;
    } marks[] = {
        {"__interceptor_", RANK_RUNTIME}, {"__asan", RANK_RUNTIME},
        {"__tsan", RANK_RUNTIME},         {"__msan", RANK_RUNTIME},
        {"__sanitizer", RANK_RUNTIME},    {"libsanitizer/", RANK_RUNTIME},
        {"compiler-rt/", RANK_RUNTIME},   {"san.so", RANK_RUNTIME},
        {"libclang_rt", RANK_RUNTIME},    {"libc.so", RANK_LIBRARY},
        {"../sysdeps/", RANK_LIBRARY},    {"../csu/", RANK_LIBRARY},
        {"nptl/", RANK_LIBRARY},          {"/include/c++/", RANK_LIBRARY},
        {"/usr/include/", RANK_LIBRARY},  {"/rustc/", RANK_LIBRARY},
    };
    for (size_t i = 0; i < ARRAY_COUNT(marks); i++) {
        if (strstr(frame, marks[i].text) != NULL) {
            return marks[i].rank;
        }
    }
    return has_source ? RANK_PROGRAM : RANK_NO_SOURCE;
}

/* Cuts off "(DIRECTORY/FILE+0xOFFSET)" and what follows it. Returns "FILE+0xOFFSET", or "". */
static const char *cut_module(char *frame)
{
    char *offset = strstr(frame, "+0x");
    char *open = offset != NULL ? memrchr(frame, '(', (size_t)(offset - frame)) : NULL;
    if (open == NULL) {
        return "";
    }
    offset[strcspn(offset, ")")] = '\0';
    open[open > frame ? -1 : 0] = '\0';
    const char *slash = strrchr(open + 1, '/');
    return slash != NULL ? slash + 1 : open + 1;
}

/* Cuts off the source file, whose directories may have spaces. Returns it, or "". */
static const char *cut_source(char *frame)
{
    char *space = strstr(frame, " /");
    space = space != NULL ? space : strrchr(frame, ' ');
    if (space == NULL) {
        return "";
    }
    const char *colon = strrchr(space, ':');
    const bool is_unknown = strcmp(space, " <null>") == 0;
    const bool is_file = space[1] == '/' || (colon != NULL && strspn(colon + 1, DIGITS) > 0) ||
                         strchr(space, '.') != NULL;
    *space = is_unknown || is_file ? '\0' : ' ';
    return is_file ? space + 1 : "";
}

/* The stack that is being read; NULL: it is not one of the first. */
static struct sanitizer_stack *stack_of(struct sanitizer_report *report)
{
    const uint32_t count = report->stack_count;
    return count > 0 && count <= SANITIZER_STACKS ? &report->stacks[count - 1] : NULL;
}

/* `text` follows the '#'. */
static void read_frame(struct sanitizer_report *report, const char *text)
{
    char frame[LINE_SIZE];
    report->stack_count += starts(text, "0 ") ? 1 : 0;
    text += strspn(text, DIGITS);
    text += strspn(text, " ");
    if (starts(text, "0x")) {
        text += strcspn(text, " ");
        text += starts(text, " in ") ? strlen(" in ") : strspn(text, " ");
    }
    copy(frame, sizeof(frame), text, LINE_SIZE);
    const char *module = cut_module(frame);
    const char *source = cut_source(frame);
    const uint32_t rank = rank_of(text, *source != '\0');
    struct sanitizer_stack *stack = stack_of(report);
    if (stack != NULL && rank > stack->rank) {
        const bool has_name = frame[0] != '\0' && !starts(frame, "<null>");
        stack->rank = rank;
        copy(stack->function, sizeof(stack->function), has_name ? frame : module, LINE_SIZE);
        keep_place(stack, source);
    }
}

static void read_go_line(struct sanitizer_report *report, const char *line)
{
    const size_t indent = strspn(line, " ");
    const char *text = line + indent;
    report->stack_count += indent == 0 ? 1 : 0;
    struct sanitizer_stack *stack = stack_of(report);
    if (stack == NULL || indent == 0 || *text == '[') { /* [failed to restore the stack] */
        return;
    }
    const uint32_t rank =
        starts(text, "runtime.") || starts(text, "sync/atomic.") ? RANK_RUNTIME : RANK_PROGRAM;
    const char *call = strrchr(text, '(');
    if (indent > 2 && stack->place[0] == '\0') {
        keep_place(stack, text);
    } else if (indent == 2 && call != NULL && rank > stack->rank) {
        const char *slash = memrchr(text, '/', strcspn(text, "[("));
        const char *name = slash != NULL ? slash + 1 : text;
        *stack = (struct sanitizer_stack){.rank = rank};
        copy(stack->function, sizeof(stack->function), name, (size_t)(call - name));
    }
}

/* -------------------------------------------------------------------------------------- reports */

static void finish(struct sanitizer_report *report, struct text *name, struct text *quote)
{
    report->signature = signature_of_name(SPEC_RUNS_CHECK, text_of(name), name->length);
    copy(report->quote, sizeof(report->quote), text_of(quote), quote->length);
    report->is_open = false;
    text_release(name);
    text_release(quote);
}

/* `summary` is NULL if the report has none. */
static void finish_stacks(struct sanitizer_report *report, const char *summary)
{
    const struct sanitizer_stack *stacks = report->stacks;
    const bool is_pair = starts(report->kind, "data race") || starts(report->kind, "lock-order");
    const uint32_t first = is_pair && strcmp(stacks[0].function, stacks[1].function) > 0 ? 1 : 0;
    const char *joint = " in ";
    struct text name;
    struct text quote;
    text_init(&name);
    text_init(&quote);
    text_printf(&name, "%s: %s", report->tool, report->kind);
    text_add(&quote, text_of(&name));
    for (uint32_t i = 0; i < (is_pair ? 2U : 1U); i++) {
        const struct sanitizer_stack *stack = &stacks[first ^ i];
        if (stack->rank > 0) {
            text_printf(&name, "%s%s", joint, stack->function);
            text_printf(&quote, stack->place[0] != '\0' ? "%s%s (%s)" : "%s%s%s", joint,
                        stack->function, stack->place);
            joint = " and ";
        }
    }
    if (summary != NULL) {
        text_printf(&quote, PROGRAM_QUOTE_MARK "%s", summary);
    }
    finish(report, &name, &quote);
}

/* "FILE:LINE:COLUMN: runtime error: MESSAGE" is a whole report. It names no function. */
static bool read_undefined(struct sanitizer_report *report, const char *line)
{
    char place[LINE_SIZE];
    const char *mark = strstr(line, UB_MARK);
    if (mark == NULL) {
        return false;
    }
    copy(place, sizeof(place), line, (size_t)(mark - line));
    struct sanitizer_stack stack;
    struct text name;
    struct text quote;
    text_init(&name);
    text_init(&quote);
    keep_place(&stack, place);
    keep_kind(report, mark + strlen(UB_MARK));
    text_printf(&name, UB_TOOL ": %s at %s", report->kind[0] != '\0' ? report->kind : "error",
                stack.place);
    text_printf(&quote, "%s" PROGRAM_QUOTE_MARK "%s", text_of(&name), line);
    finish(report, &name, &quote);
    return true;
}

/* "==PID==ERROR: TOOL: KIND ...", the same with WARNING, or "WARNING: TOOL: KIND (pid=PID)". */
static bool read_start(struct sanitizer_report *report, const char *line)
{
    const bool is_go = strcmp(line, "WARNING: DATA RACE") == 0;
    const char *pid_end = starts(line, "==") ? strstr(line + 2, "==") : NULL;
    const char *level = pid_end != NULL ? pid_end + 2 : line;
    if (!is_go && (pid_end != NULL ? !text_glob("ERROR: *Sanitizer: *", level) &&
                                         !starts(level, "WARNING: MemorySanitizer: ")
                                   : !text_glob("WARNING: ThreadSanitizer: *(pid=*", line))) {
        return false;
    }
    const char *tool = is_go ? GO_TOOL ": data race" : strchr(level, ' ') + 1;
    const size_t length = strcspn(tool, ":");
    *report = (struct sanitizer_report){.is_open = true};
    copy(report->tool, sizeof(report->tool), tool, length);
    keep_kind(report, tool + length + strspn(tool + length, ": "));
    return true;
}

bool sanitizer_report_read(struct sanitizer_report *report, const char *line)
{
    char plain[LINE_SIZE];
    if (strstr(line, COLOR_CODE_START) != NULL) {
        copy(plain, LINE_SIZE, line, LINE_SIZE);
        line = color_codes_remove(plain);
    }
    if (read_start(report, line)) {
        return false;
    }
    if (!report->is_open) {
        return read_undefined(report, line);
    }
    const char *text = line + strspn(line, " ");
    const char *summary = starts(line, "SUMMARY: ") ? strstr(line, "Sanitizer: ") : NULL;
    if (summary != NULL) {
        keep_kind(report, summary + strlen("Sanitizer: "));
        finish_stacks(report, line);
    } else if (strcmp(line, RULE) == 0) {
        finish_stacks(report, NULL);
    } else if (strcmp(report->tool, GO_TOOL) == 0) {
        read_go_line(report, line);
    } else if (*text == '#' && strspn(text + 1, DIGITS) > 0) {
        read_frame(report, text + 1);
    } else if (starts(text, "[failed to restore the stack]")) {
        report->stack_count++;
    }
    return !report->is_open;
}

bool sanitizer_report_end(struct sanitizer_report *report)
{
    const bool was_open = report->is_open;
    if (was_open) {
        finish_stacks(report, NULL);
    }
    return was_open;
}

bool sanitizer_report_is_out_of_memory(const struct sanitizer_report *report)
{
    return text_glob("*out?of?memory*", report->kind);
}
