/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The reference page on commands, from the argp tables that also produce --help. The tables are
 * private to each command, but argp passes them to the hook of --version. It then exits, so each
 * command is run in a child process. */
#include "sim/cli/cli.h"
#include "sim/cli/help/reference.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define TABLES_MAX 16

/* A command's argp and its children. */
struct tables {
    const struct argp *list[TABLES_MAX];
    uint32_t count;
};

/* Prints help text. Indented lines become code blocks, and other lines paragraphs. */
static void print_prose(const char *text, size_t size)
{
    bool is_code = false;
    for (const char *at = text; at < text + size; at++) {
        const size_t length = strcspn(at, "\n\v");
        char *line = strndup(at, length);
        ASSERT(line != NULL);
        if (is_code != (*line == ' ')) {
            is_code = !is_code;
            printf("%s", is_code ? "\n```text\n" : "```\n");
        }
        if (is_code) {
            printf("%s\n", line + (line[1] == ' ' ? 2 : 1));
        } else if (length > 0) {
            printf("\n");
            reference_text(line);
            printf("\n");
        }
        free(line);
        at += length;
    }
    printf("%s", is_code ? "```\n" : "");
}

static void print_usage(const struct tables *tables, const char *command)
{
    const char *forms = "";
    for (uint32_t i = 0; i < tables->count && *forms == '\0'; i++) {
        forms = tables->list[i]->args_doc != NULL ? tables->list[i]->args_doc : "";
    }
    printf("\n```text\n");
    do {
        const size_t length = strcspn(forms, "\n");
        printf("squall %s [OPTION...] %.*s\n", command, (int)length, forms);
        forms += length + (forms[length] == '\n' ? 1 : 0);
    } while (*forms != '\0');
    printf("```\n");
}

static void print_option(const struct argp_option *option)
{
    char spelling[256];
    char letter[8] = "";
    const bool is_optional = (option->flags & OPTION_ARG_OPTIONAL) != 0;
    if (option->key > ' ' && option->key < 0x7f) {
        snprintf(letter, sizeof(letter), "-%c, ", option->key);
    }
    snprintf(spelling, sizeof(spelling), "%s--%s%s%s%s%s", letter, option->name,
             is_optional ? "[" : "", option->arg != NULL ? "=" : "",
             option->arg != NULL ? option->arg : "", is_optional ? "]" : "");
    printf("|");
    reference_code_cell(spelling);
    reference_cell((option->flags & OPTION_ALIAS) != 0 ? "the same as the previous option"
                                                       : option->doc);
    printf("\n");
}

static void print_options(const struct tables *tables)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < tables->count; i++) {
        for (const struct argp_option *row = tables->list[i]->options;
             row != NULL && (row->name != NULL || row->key != 0 || row->doc != NULL); row++) {
            if (row->name != NULL && (row->flags & OPTION_HIDDEN) == 0) {
                printf("%s", count++ == 0 ? "\n| Option | Description |\n|---|---|\n" : "");
                print_option(row);
            }
        }
    }
}

static void on_version(FILE *, struct argp_state *state)
{
    /* The other children of the root are argp's own: --help and --version. */
    const struct argp *argp = state->root_argp->children[0].argp;
    struct tables tables = {{argp}, 1};
    for (uint32_t i = 0; i < tables.count; i++) {
        for (const struct argp_child *child = tables.list[i]->children;
             child != NULL && child->argp != NULL; child++) {
            ASSERT(tables.count < TABLES_MAX);
            tables.list[tables.count++] = child->argp;
        }
    }
    const char *doc = argp->doc != NULL ? argp->doc : "";
    const size_t length = strcspn(doc, "\v");
    const char *notes = doc + length + (doc[length] == '\v' ? 1 : 0);
    char *filtered =
        argp->help_filter != NULL ? argp->help_filter(ARGP_KEY_HELP_POST_DOC, notes, NULL) : NULL;
    print_usage(&tables, state->name);
    print_prose(doc, length);
    print_options(&tables);
    notes = filtered != NULL ? filtered : notes;
    print_prose(notes, strlen(notes));
    _exit(fflush(stdout) == 0 ? EXIT_HELD : EXIT_INTERNAL);
}

static bool print_command(const struct command *command, struct err *err)
{
    printf("\n## %s\n", command->name);
    (void)fflush(stdout); /* main reports a failed write */
    const pid_t child = fork();
    if (child == 0) {
        char name[64];
        char option[] = "--version";
        char *arguments[] = {name, option, NULL};
        snprintf(name, sizeof(name), "%s", command->name);
        argp_program_version_hook = on_version;
        command->run(2, arguments);
        _exit(EXIT_INTERNAL);
    }
    int status = 0;
    if (child < 0 || waitpid(child, &status, 0) != child) {
        return err_set(err, ERR_SYSTEM, "cannot run a child process: %s", strerror(errno));
    }
    return status == 0 ||
           err_set(err, ERR_SYSTEM, "cannot print the help of 'squall %s'", command->name);
}

bool reference_commands(struct err *err)
{
    printf("`squall COMMAND --help` and `man squall-COMMAND` show the same text.\n");
    for (const struct command *command = commands; command->name != NULL; command++) {
        if (command == commands || strcmp(command->group, command[-1].group) != 0) {
            printf("\n| %s | |\n|---|---|\n", command->group);
        }
        printf("| [`%s`](#%s) |", command->name, command->name);
        reference_cell(command->summary);
        printf("\n");
    }
    printf("\n## Exit status\n\n| Status | Meaning |\n|--:|---|\n");
    for (const struct exit_meaning *row = exit_meanings; row->text != NULL; row++) {
        printf("| %d |", row->status);
        reference_cell(row->text);
        printf("\n");
    }
    for (const struct command *command = commands; command->name != NULL; command++) {
        if (!print_command(command, err)) {
            return false;
        }
    }
    return true;
}
