/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Files are written through sim/base/outfile.h. Only the step summary of GitHub is appended to. */
#include "reports/outputs.h"

#include "sim/base/base.h"
#include "sim/base/mistakes.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define SUMMARY_BYTES_MAX                                                                          \
    ((size_t)1024 * 1024) /* of a step; GitHub shows nothing of a larger one */

bool outputs_add(struct outputs *outputs, const char *argument, struct err *err)
{
    ASSERT(argument != NULL);
    const char *equals = strchr(argument, '=');
    const char *path = equals == NULL || strcmp(equals, "=-") == 0 ? NULL : equals + 1;
    char name[64];
    snprintf(name, sizeof(name), "%.*s", (int)strcspn(argument, "="), argument);
    const struct format *format = format_find(name, err);
    if (format == NULL) {
        return false;
    }
    if (path != NULL && path[0] == '\0') {
        return err_input(err, MISTAKE_INVALID_VALUE, "'%s' names no file; write %s=FILE", argument,
                         name);
    }
    for (uint32_t i = 0; i < outputs->count; i++) {
        const struct output *other = &outputs->items[i];
        if (path == NULL && other->path == NULL) {
            return err_input(err, MISTAKE_CONFLICTING_OPTIONS,
                             "%s and %s would both be printed; write %s=FILE", other->format->name,
                             name, name);
        }
        if (format->write == NULL && other->format == format) {
            return err_input(err, MISTAKE_CONFLICTING_OPTIONS,
                             "%s can be written to only one destination", name);
        }
        if (path != NULL && other->path != NULL && strcmp(path, other->path) == 0) {
            return err_input(err, MISTAKE_CONFLICTING_OPTIONS,
                             "%s and %s would both be written to '%s'", other->format->name, name,
                             path);
        }
    }
    if (outputs->count == OUTPUTS_MAX) {
        return err_input(err, MISTAKE_TOO_MANY_ARGUMENTS, "more than %d formats", OUTPUTS_MAX);
    }
    outputs->items[outputs->count++] = (struct output){.format = format, .path = path};
    return true;
}

/* Text goes to the terminal, or nowhere when another format is printed. */
static void add_text(struct outputs *outputs)
{
    const char *path = NULL;
    for (uint32_t i = 0; i < outputs->count; i++) {
        const struct output *output = &outputs->items[i];
        if (output->format->write == NULL) {
            return;
        }
        path = output->path == NULL ? "/dev/null" : path;
    }
    outputs->items[outputs->count++] = (struct output){.format = format_at(0), .path = path};
}

bool outputs_open(struct outputs *outputs, struct err *err)
{
    add_text(outputs);
    for (uint32_t i = 0; i < outputs->count; i++) {
        struct output *output = &outputs->items[i];
        if (output->path != NULL &&
            !outfile_open(&output->file, output->path, OUTFILE_OUTPUT, err)) {
            return false;
        }
        output->stream = output->path != NULL ? output->file.stream : stdout;
        if (output->format->write == NULL) {
            outputs->text = output->stream;
        }
        if (output->format->write == NULL && output->path != NULL) { /* stdout has its guard */
            outputs->guard = (struct guard){.target = output->stream};
            outputs->text = guard_open(&outputs->guard, _IONBF);
        }
    }
    return true;
}

/* Writes what is in `text`, closes a file and gives it its name. */
static bool finish(struct output *output, const struct text *text, struct err *err)
{
    FILE *stream = output->stream;
    output->stream = NULL;
    (void)fwrite(text_of(text), 1, text->length, stream);
    if (output->path != NULL) {
        return outfile_commit(&output->file, err);
    }
    return (fflush(stream) == 0 && ferror(stream) == 0) ||
           err_system(err, MISTAKE_UNWRITABLE_FILE, "cannot write 'standard output': %s",
                      strerror(errno));
}

/* The summary belongs to the step: other commands may have written to it. */
static void add_summary(const char *path, const struct text *text)
{
    struct stat status;
    const size_t used = stat(path, &status) == 0 ? (size_t)status.st_size : 0;
    if (used + text->length > SUMMARY_BYTES_MAX) {
        fprintf(stderr, "squall: the GitHub summary of this step is full\n");
        return;
    }
    FILE *file = fopen(path, "ae");
    bool is_fine = file != NULL && fwrite(text_of(text), 1, text->length, file) == text->length;
    is_fine = file != NULL && fclose(file) == 0 && is_fine;
    if (!is_fine) {
        fprintf(stderr, "squall: cannot write the summary '%s': %s\n", path, strerror(errno));
    }
}

/* Writes annotations and the job summary on GitHub Actions. A runner also reads annotations from
 * standard error. The user did not request them, so a failure is reported but does not change the
 * exit status. */
static void tell_github(const struct outputs *outputs, const struct outcome *outcomes,
                        uint32_t count)
{
    const char *actions = getenv("GITHUB_ACTIONS");
    const char *summary = getenv("GITHUB_STEP_SUMMARY");
    if (count == 0 || actions == NULL || strcmp(actions, "true") != 0) {
        return;
    }
    const struct format *github = format_find("github", NULL);
    bool is_asked = false;
    for (uint32_t i = 0; i < outputs->count; i++) {
        is_asked = is_asked || outputs->items[i].format == github;
    }
    struct text text;
    text_init(&text);
    if (!is_asked) {
        format_add(github, outcomes, count, &text);
        fputs(text_of(&text), stderr);
        text_clear(&text);
    }
    if (summary != NULL && summary[0] != '\0') {
        format_add(format_find("markdown", NULL), outcomes, count, &text);
        add_summary(summary, &text);
    }
    text_release(&text);
}

bool outputs_write(struct outputs *outputs, const struct outcome *outcomes, uint32_t count,
                   struct err *err)
{
    ASSERT(outputs->text != NULL);
    bool is_fine = true;
    struct text text;
    text_init(&text);
    for (uint32_t i = 0; i < outputs->count; i++) {
        struct output *output = &outputs->items[i];
        text_clear(&text);
        if (output->format->write != NULL) {
            format_add(output->format, outcomes, count, &text);
        }
        is_fine = finish(output, &text, is_fine ? err : NULL) && is_fine;
    }
    text_release(&text);
    tell_github(outputs, outcomes, count);
    return is_fine;
}

void outputs_release(struct outputs *outputs)
{
    if (outputs->guard.target != NULL) {
        (void)fclose(outputs->text); /* it is unbuffered */
    }
    for (uint32_t i = 0; i < outputs->count; i++) {
        outfile_discard(&outputs->items[i].file);
    }
    *outputs = (struct outputs){0};
}
