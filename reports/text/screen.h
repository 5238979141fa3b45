/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Fits sections of text into a number of lines. A section is a heading and a list of entries. An
 * entry is a line, and the lines below it that are indented further. The screen omits the last
 * lines of an entry, apart from its first command, and the last entries of a section, which it
 * counts. It never cuts a line that it has wrapped, and shows the start of every section. */
#ifndef SQUALL_REPORTS_TEXT_SCREEN_H
#define SQUALL_REPORTS_TEXT_SCREEN_H

#include "sim/base/arena.h"
#include "sim/base/vec.h"

#include <stdio.h>

struct screen_section {
    /* NULL: the text starts with its own heading, which ends before the first line that is indented
     * by four spaces. "": there is no heading. */
    const char *heading;
    bool is_paragraph;       /* the text is one entry, without indentation or line breaks */
    bool is_whole;           /* the text is one entry, which is never shortened */
    uint32_t rank;           /* sections with a lower rank get their lines first */
    uint32_t entries_wanted; /* these come before the further entries of any section */
    uint32_t entries_max;
};

struct screen {
    struct arena arena;
    struct vec blocks;
    FILE *stream; /* of the last section; NULL: it is closed */
    char *text;
    size_t size;
};

void screen_init(struct screen *screen);
/* Appends a section, and returns the stream for its text, which is valid until the next call. The
 * screen wraps the text. A section without entries is not printed. */
FILE *screen_add(struct screen *screen, struct screen_section section);
/* Prints the sections, with a blank line above each, and releases the screen. Only whole sections
 * and the starts of the others can make it exceed `lines_max`. */
void screen_finish(struct screen *screen, uint32_t lines_max, FILE *out);

#endif
