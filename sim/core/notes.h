/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What nodes report about a run besides its events: refused calls and errors (sq_trace_ops.note),
 * and the files of the host that they read (sq_trace_ops.input). None of it enters the digest. */
#ifndef SQUALL_CORE_NOTES_H
#define SQUALL_CORE_NOTES_H

#include "sim/base/map.h"
#include "sim/base/vec.h"
#include "squall.h"

#define NOTES_PER_KIND     256 /* subjects per run; further ones are counted under NOTES_OTHERS */
#define NOTES_KINDS_MAX    104
#define NOTES_OTHERS       "(others)"
#define NOTES_SUBJECT_SIZE 256
#define NOTES_TEXT_SIZE    384

struct notes_item {
    uint32_t kind; /* enum sq_note, or interference_note() */
    sq_node node;
    uint64_t count;
    bool is_of_setup;   /* the run itself has not repeated it */
    bool names_failure; /* the note of a limit, whose text is about the first failure after it */
    char subject[NOTES_SUBJECT_SIZE];
    char text[NOTES_TEXT_SIZE]; /* text of the first occurrence */
};

struct notes {
    struct vec
        items; /* struct notes_item, one per kind, node and subject, in order of appearance */
    struct vec inputs; /* char; per input: the digit of its enum sq_input, its path, and a NUL */
    struct map known;  /* hash of a note or input -> index in `items` */
    uint32_t counts[NOTES_KINDS_MAX];
};

void notes_init(struct notes *notes);
void notes_release(struct notes *notes);
void notes_clear(struct notes *notes);
/* `node` may be SQ_NODE_NONE. Texts are copied, and cut to fit. The result is valid until the next
 * call. */
struct notes_item *notes_add(struct notes *notes, uint32_t kind, sq_node node, const char *subject,
                             const char *text);
/* Adds a note of a setup run. The first such note of the run itself replaces its text. */
void notes_add_of_setup(struct notes *notes, const struct notes_item *note);
bool notes_has(const struct notes *notes, uint32_t kind, sq_node node, const char *subject);
void notes_add_input(struct notes *notes, enum sq_input kind, const char *path);

#endif
