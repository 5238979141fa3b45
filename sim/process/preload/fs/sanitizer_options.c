/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A runtime takes the first variable of a name, and the last value of an option in it. */
#include "sim/process/preload/fs/sanitizer_options.h"

#include "sim/process/preload/core/kernel.h"

/* The runtime appends its process's ID. It would try to create a parent directory. */
#define LOG_PATH "/squall-sanitizer"
#define TO_LOG   " log_path=" LOG_PATH
#define SUMMARY  " print_summary=1"
#define NO_LEAKS "detect_leaks=0"

static const struct {
    const char *start;
    const char *added;
} variables[] = {
    {"ASAN_OPTIONS=", TO_LOG SUMMARY " " NO_LEAKS},
    {"LSAN_OPTIONS=", TO_LOG SUMMARY " " NO_LEAKS},
    {"MSAN_OPTIONS=", TO_LOG SUMMARY},
    {"TSAN_OPTIONS=", TO_LOG SUMMARY},
    {"UBSAN_OPTIONS=", TO_LOG},
    {"GORACE=", TO_LOG},
};

static bool is_redirected;

/* The texts are from the descriptions of the options. */
static bool has_runtime(void)
{
    static bool is_searched;
    static bool is_linked;
    if (!is_searched) {
        is_linked = interpose_program_contains("Write logs to \"log_path.pid\"");
        is_searched = true;
    }
    return is_linked || interpose_found.has_sanitizer;
}

static bool has_leak_checker(void)
{
    return interpose_found.has_leak_checker ||
           interpose_program_contains("Root set: include thread stacks");
}

/* The value of the variable with which the program has started, or "". */
static const char *value_of(const char *start)
{
    const char *const *words = (const char *const *)(RESIDENT->stack + 1);
    for (const char *const *at = words + RESIDENT->stack[0] + 1; *at != NULL; at++) {
        if (path_begins(*at, start)) {
            return *at + strlen(start);
        }
    }
    return "";
}

void sanitizer_options_write(struct system_text *text)
{
    if (!has_runtime()) {
        return;
    }
    bool wants_leaks = !is_redirected;
    for (size_t i = 0; i < sizeof(variables) / sizeof(variables[0]); i++) {
        const char *value = value_of(variables[i].start);
        wants_leaks = wants_leaks && strstr(value, NO_LEAKS) == NULL;
        system_append(text, variables[i].start, strlen(variables[i].start));
        system_append(text, value, strlen(value));
        system_append(text, variables[i].added, strlen(variables[i].added) + 1);
    }
    if (wants_leaks && has_leak_checker()) {
        outbox_refuse(REFUSAL_LEAK_CHECK, "", 0);
    }
    is_redirected = true;
}

bool sanitizer_options_is_log(const char *path)
{
    return is_redirected && path != NULL && path_begins(path, LOG_PATH ".");
}
