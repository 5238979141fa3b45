/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The pages of docs/reference/, generated as Markdown from the tables that define the product. */
#ifndef SQUALL_CLI_REFERENCE_H
#define SQUALL_CLI_REFERENCE_H

#include "sim/base/err.h"

#include <stdint.h>

struct reference_page {
    const char *name; /* file name without ".md" */
    const char *title;
    bool (*print)(struct err *err); /* prints the text below the title */
};

/* NULL past the last page. */
const struct reference_page *reference_page_at(uint32_t index);
/* Prints the page with this name. */
[[nodiscard]] bool reference_print(const char *name, struct err *err);

/* Prints plain text as Markdown, on one line. Text in backticks stays code. */
void reference_text(const char *text);
/* Prints a table cell with plain text, or with code. A row is "|", its cells and a newline. */
void reference_cell(const char *text);
void reference_code_cell(const char *code);

/* The page "commands". */
[[nodiscard]] bool reference_commands(struct err *err);

#endif
