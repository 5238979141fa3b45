/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/recurring.h"

#include "sim/base/hash.h"
#include "sim/base/quote_mark.h"
#include "sim/host/node.h"
#include "sim/host/program/last_output.h"
#include "sim/host/program/program.h"

#include <stdio.h>

#define KINDS_MAX 16

struct recurring {
    struct recurring_line {
        uint64_t shape;
        uint32_t count;
        char text[LAST_OUTPUT_SIZE]; /* of the latest one */
    } lines[KINDS_MAX];
};

bool recurring_is_error(const char *line)
{
    static const char *const words[] = {"err",       "fail",    "fatal",     "panic",     "unable",
                                        "cannot",    "can't",   "could not", "refus",     "denied",
                                        "reject",    "invalid", "mismatch",  "timed out", "timeout",
                                        "exception", "corrupt"};
    for (uint32_t i = 0; i < ARRAY_COUNT(words); i++) {
        if (strcasestr(line, words[i]) != NULL) {
            return true;
        }
    }
    return false;
}

/* Times, positions and IDs consist of hexadecimal digits. */
uint64_t recurring_shape(const char *line)
{
    uint64_t shape = 0;
    for (; *line != '\0'; line++) {
        const int letter = *line | ' ';
        shape = letter > 'f' && letter <= 'z' ? hash_mix(shape, (uint64_t)letter) : shape;
    }
    return shape;
}

/* A new kind of line replaces the rarest. */
void recurring_add(const struct node *node, const char *line)
{
    struct last_output *output = services_last_output(node);
    /* PostgreSQL logs that squall's own reads miss their table on an empty standby. */
    if (!recurring_is_error(line) || strstr(line, "\"squall.kv\"") != NULL) {
        return;
    }
    if (output->recurring == NULL) {
        output->recurring = arena_alloc(&node->world->arena, sizeof(struct recurring));
    }
    const uint64_t shape = recurring_shape(line);
    struct recurring_line *lines = output->recurring->lines;
    struct recurring_line *slot = lines;
    for (uint32_t i = 1; i < KINDS_MAX && slot->shape != shape; i++) {
        slot = lines[i].shape == shape || lines[i].count < slot->count ? &lines[i] : slot;
    }
    slot->count = slot->shape == shape ? slot->count + 1 : 1;
    slot->shape = shape;
    (void)snprintf(slot->text, sizeof(slot->text), "%s", line);
}

const char *recurring_quote(const struct node *node)
{
    const struct last_output *output = services_last_output(node);
    const char *line = output->last.text;
    uint32_t count = 1;
    for (uint32_t i = 0; output->recurring != NULL && i < KINDS_MAX; i++) {
        if (output->recurring->lines[i].count > count) {
            count = output->recurring->lines[i].count;
            line = output->recurring->lines[i].text;
        }
    }
    if (line[0] == '\0') {
        return "";
    }
    return arena_printf(&node->world->arena, "; %s %s:" PROGRAM_QUOTE_MARK "%s", node->env.name,
                        count > 1 ? "keeps logging" : "last logged during the load", line);
}
