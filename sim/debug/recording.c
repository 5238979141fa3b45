/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A recording's header is a line that names the format, followed by NUL-terminated strings. */
#include "sim/debug/recording.h"

#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/base/units.h"

#include <string.h>

static const char magic[] = "squall recording 1\n";

static void write_text(FILE *file, const char *text)
{
    fwrite(text, strlen(text) + 1, 1, file);
}

void recording_write_head(FILE *file, const struct recording_head *head)
{
    char seed[32];
    ASSERT(head->set_count <= RECORDING_SETS);
    snprintf(seed, sizeof(seed), "%llu", (unsigned long long)head->seed);
    fputs(magic, file);
    write_text(file, head->scenario);
    write_text(file, head->label);
    write_text(file, seed);
    for (uint32_t i = 0; i < head->set_count; i++) {
        write_text(file, head->sets[i]);
    }
    write_text(file, "");
}

static const char *read_text(FILE *file, struct arena *arena)
{
    struct text text;
    int byte;
    text_init(&text);
    while ((byte = fgetc(file)) != EOF && byte != '\0') {
        text_add_bytes(&text, &(char){(char)byte}, 1);
    }
    return text_finish(&text, arena);
}

void recording_read_head(FILE *file, struct recording_head *head, struct arena *arena)
{
    char found[sizeof(magic) - 1];
    *head = (struct recording_head){.scenario = "", .label = ""};
    if (fread(found, sizeof(found), 1, file) != 1 || memcmp(found, magic, sizeof(found)) != 0) {
        rewind(file);
        return;
    }
    head->scenario = read_text(file, arena);
    head->label = read_text(file, arena);
    const bool has_seed = units_u64(read_text(file, arena), &head->seed, NULL);
    head->scenario = has_seed ? head->scenario : "";
    const char *set = read_text(file, arena);
    while (set[0] != '\0' && head->set_count < RECORDING_SETS) {
        head->sets[head->set_count++] = set;
        set = read_text(file, arena);
    }
}

static bool is_same(const struct trace_record *left, const struct trace_record *right)
{
    return left->time_ns == right->time_ns && left->kind == right->kind &&
           left->node == right->node && left->word == right->word && left->extra == right->extra;
}

bool recording_compare(FILE *left, FILE *right, struct recording_parting *parting)
{
    *parting = (struct recording_parting){0};
    for (;;) {
        parting->has_left = fread(&parting->left, sizeof(parting->left), 1, left) == 1;
        parting->has_right = fread(&parting->right, sizeof(parting->right), 1, right) == 1;
        if (!parting->has_left && !parting->has_right) {
            return true;
        }
        parting->number++;
        if (!parting->has_left || !parting->has_right ||
            !is_same(&parting->left, &parting->right)) {
            return false;
        }
    }
}
