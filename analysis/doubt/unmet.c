/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Claims for unmet requests (sim/spec/unmet.h). */
#include "analysis/doubt/interference.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/text.h"

#include <string.h>

const char *judging_accept_entry(struct judging *judging, const char *word, const char *subject)
{
    static const char plain[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._/-";
    struct text entry;
    text_init(&entry);
    text_printf(&entry, "%s: ", word);
    if (subject[0] != '-' && subject[strspn(subject, plain)] == '\0') {
        text_add(&entry, subject);
    } else {
        text_add_json(&entry, subject);
    }
    return text_finish(&entry, &judging->outcome->arena);
}

static void report(struct judging *judging, uint32_t cell, const struct spec_unmet *unmet)
{
    ASSERT(unmet->subject[0] != '\0');
    const char *word = interference_row_of(unmet->kind)->word;
    if (unmet->text == NULL) {
        judging_take_effect(judging, word, judging_accept_entry(judging, word, unmet->subject));
        return;
    }
    judging_interference(judging, cell,
                         &(struct interference){.kind = unmet->kind,
                                                .subject = unmet->subject,
                                                .text = unmet->text,
                                                .line = judging_line(judging, unmet->place)});
}

static uint64_t key_of(const struct spec_unmet *unmet)
{
    return hash_mix(unmet->kind, hash_text(unmet->subject));
}

/* A sweep may compare an estimator that reads a key with one that does not, so an ignored key gets
 * no claim if any cell reads it. */
void judge_unmet(struct judging *judging)
{
    const struct asked *asked = judging->asked;
    struct map read;
    map_init(&read);
    for (uint32_t cell = 0; cell < asked->cell_count; cell++) {
        const struct run_spec *spec = asked->cells[cell].spec;
        for (uint32_t i = 0; i < spec->unmet_count; i++) {
            if (spec->unmet[i].kind == INTERFERENCE_IGNORED_KEY && spec->unmet[i].text == NULL) {
                map_put(&read, key_of(&spec->unmet[i]), 0);
            }
        }
    }
    for (uint32_t cell = 0; cell < asked->cell_count; cell++) {
        const struct run_spec *spec = asked->cells[cell].spec;
        for (uint32_t i = 0; i < spec->unmet_count; i++) {
            if (map_find(&read, key_of(&spec->unmet[i])) == NULL) {
                report(judging, cell, &spec->unmet[i]);
            }
        }
    }
    map_release(&read);
}
