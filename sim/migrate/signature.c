/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Recovers a signature from the message that squall 0.3.0 or earlier stored. squall's current
 * messages never come here, so these phrases stay as they are when a message is reworded. */
#include "analysis/check/signature.h"

#include "analysis/run/result.h"
#include "sim/migrate/steps.h"

#include <stdlib.h>
#include <string.h>

#define FRAME_BYTES "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_+$"

static bool skip(char **text, const char *prefix)
{
    const bool has_prefix = strncmp(*text, prefix, strlen(prefix)) == 0;
    *text += has_prefix ? strlen(prefix) : 0;
    return has_prefix;
}

/* Ends the text before `separator`, and returns what follows it. That is empty if it is absent. */
static char *split(char *text, const char *separator)
{
    char *at = strstr(text, separator);
    if (at == NULL) {
        return text + strlen(text);
    }
    *at = '\0';
    return at + strlen(separator);
}

/* Cuts off the last ": FUNCTION in FILE, called by CALLER". An asserted expression may contain a
 * colon too. */
static void split_frames(char *what, struct signature_crash *crash)
{
    char *last = NULL;
    for (char *at = what; (at = strstr(at, ": ")) != NULL; at++) {
        char *rest = at + 2 + strspn(at + 2, FRAME_BYTES);
        last = rest > at + 2 && skip(&rest, " in ") ? at : last;
    }
    if (last != NULL) {
        const char *callers = split(last + 2, ", called by ");
        char *file = split(last + 2, " in ");
        *last = '\0';
        crash->function = last + 2;
        crash->file = skip(&file, "the model") ? NULL : file;
        crash->caller = *callers != '\0' ? callers : NULL;
    }
}

/* "NODE WHAT: FRAMES" */
static struct signature read_crash(const char *check, char *what)
{
    struct signature_crash crash = {.check = check};
    split_frames(what, &crash);
    crash.has_overflowed = skip(&what, "stack overflow in ");
    what = split(what, " ");
    if (skip(&what, "failed an assertion, ")) {
        char *place = strrchr(what, '(');
        if (place != NULL && what[strlen(what) - 1] == ')') {
            *place = '\0';
        }
        crash.assertion = what;
    } else if (!skip(&what, "died of SIG") && !skip(&what, "aborted") &&
               !skip(&what, "called exit(")) {
        crash.phrase = what;
    }
    return signature_of_crash(&crash);
}

/* "NODE ENDING; its error: LINE; its last output: LINE", where both lines are optional. */
static struct signature read_program(char *ending)
{
    struct signature_program program = {.last_line = split(ending, "; its last output: ")};
    program.error = split(ending, "; its error: ");
    ending = split(ending, " ");
    program.has_exited = skip(&ending, "exited with status ");
    program.exit_status = program.has_exited ? (int)strtol(ending, &ending, 10) : 0;
    program.has_aborted = strstr(ending, "SIGABRT") != NULL;
    program.phrase = ending;
    return signature_of_program(&program);
}

struct signature migrate_signature(const char *check, const char *message)
{
    char copy[RESULT_MESSAGE_SIZE];
    char *text = copy;
    result_copy_text(copy, sizeof(copy), message);
    split(text, "\n");
    split(text, "; replay it with --episode ");
    if (*text == '\0') {
        return signature_of_check(check, "");
    }
    if (strncmp(check, "crash:SIG", 9) == 0 || strncmp(check, "exit:", 5) == 0) {
        return read_crash(check, text);
    }
    if (strcmp(check, "process.runs") == 0) {
        return read_program(text);
    }
    if (strcmp(check, SPEC_ANTITHESIS) == 0) {
        split(text, skip(&text, "the assertion '") ? "' failed" : " (the line: ");
        return signature_of_name(check, text, strlen(text));
    }
    return signature_of_foreign(check, text);
}
