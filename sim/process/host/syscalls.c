/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The model's view of syscalls.def: the names of system calls, and the reference page. */
#include "models/models.h"
#include "sim/process/host/process.h"
#include "sim/process/shm/syscall_table.h"

#include <stdio.h>

const char *syscall_name(uint32_t number, char buffer[SYSCALL_NAME_SIZE])
{
    static const char *const names[SYSCALL_COUNT] = {
#define SYSCALL(name, class, note) [SYS_##name] = #name,
#include "sim/process/shm/syscalls.def"
    };
    if (number < SYSCALL_COUNT && names[number] != NULL && !syscall_is_absent(number)) {
        return names[number];
    }
    (void)snprintf(buffer, SYSCALL_NAME_SIZE, number == UINT32_MAX ? "32-bit call" : "syscall_%u",
                   number);
    return buffer;
}

/* --------------------------------------------------------------------------- the reference page */

enum row_kind {
    ROW_SECTION,
    ROW_FLAG_SET,
    ROW_ITEM,
};

static const struct row {
    enum row_kind kind;
    enum call_class class;
    const char *name; /* or the title */
    const char *error;
    const char *note;
} rows[] = {
#define SECTION(title)                         {ROW_SECTION, CLASS_REFUSED, title, "", ""},
#define FLAG_BITS(set, error, title)           {ROW_FLAG_SET, CLASS_REFUSED, title, #error, ""},
#define FLAG_VALUES(set, error, title)         {ROW_FLAG_SET, CLASS_REFUSED, title, #error, ""},
#define SIMULATED(name, handler, note)         {ROW_ITEM, CLASS_SIMULATED, #name, "", note},
#define IGNORED(name, note)                    {ROW_ITEM, CLASS_IGNORED, #name, "", note},
#define REFUSED(name, error, note)             {ROW_ITEM, CLASS_REFUSED, #name, #error, note},
#define REFUSED_BY(name, handler, error, note) {ROW_ITEM, CLASS_REFUSED, #name, #error, note},
#define FLAG(set, constant, class, note)       {ROW_ITEM, CLASS_##class, #constant, "", note},
#include "sim/process/shm/syscalls.def"
};
#define ROW_COUNT (sizeof(rows) / sizeof(rows[0]))

static const char introduction[] =
    "This page lists what each Linux system call does in a [program](programs.md) under "
    "`model: process`.\nPrograms get the answers of Linux 6.1, whichever kernel the host has.\n\n"
    "| Class | Meaning |\n|---|---|\n"
    "| simulated | squall implements it as Linux does, except for what the note says. |\n"
    "| passed through | The host's kernel runs it. It is the same in all supported kernels. |\n"
    "| ignored | Harmless. It succeeds and has no effect. |\n"
    "| refused | It fails, and the summary of the campaign names it. |\n\n"
    "A call that is not listed is refused with `ENOSYS`. A refused call does not change the "
    "verdict.\n"
    "These rules guard against accidents. They are not a sandbox for hostile programs.\n";

static bool is_same_entry(const struct row *left, const struct row *right)
{
    return left->kind == right->kind && left->class == right->class &&
           strcmp(left->error, right->error) == 0 && strcmp(left->note, right->note) == 0;
}

/* Prints a row and the equal ones after it as one line. Returns how many it printed. */
static size_t print_items(FILE *out, const struct row *first)
{
    static const char *const classes[] = {[CLASS_REFUSED] = "refused",
                                          [CLASS_SIMULATED] = "simulated",
                                          [CLASS_PASSED] = "passed through",
                                          [CLASS_IGNORED] = "ignored"};
    const struct row *row = first;
    for (; row < rows + ROW_COUNT && is_same_entry(row, first); row++) {
        (void)fprintf(out, "%s`%s`", row == first ? "| " : ", ", row->name);
    }
    (void)fprintf(out, " | %s", classes[first->class]);
    if (first->error[0] != '\0') {
        (void)fprintf(out, " (`%s`)", first->error);
    }
    (void)fprintf(out, " | %s |\n", first->note);
    return (size_t)(row - first);
}

void models_print_system_calls(FILE *out)
{
    (void)fputs(introduction, out);
    for (size_t i = 0; i < ROW_COUNT;) {
        const struct row *row = &rows[i];
        if (row->kind == ROW_SECTION) {
            (void)fprintf(out, "\n## %s\n\n| Call | Class | Note |\n|---|---|---|\n", row->name);
        } else if (row->kind == ROW_FLAG_SET) {
            (void)fprintf(out,
                          "\n### %s\n\nRefused and unlisted values fail with `%s`.\n\n"
                          "| Value | Class | Note |\n|---|---|---|\n",
                          row->name, row->error);
        }
        i += row->kind == ROW_ITEM ? print_items(out, row) : 1;
    }
}
