/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Each kind has its own limit, so harmless notes cannot displace those that decide a verdict. */
#include "sim/core/notes.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/secrets.h"
#include "sim/spec/cause_note.h"

#include <stdio.h>

void notes_init(struct notes *notes)
{
    *notes = (struct notes){.counts = {0}};
    vec_init(&notes->items, sizeof(struct notes_item), UINT32_MAX);
    vec_init(&notes->inputs, 1, UINT32_MAX);
    map_init(&notes->known);
}

void notes_release(struct notes *notes)
{
    vec_release(&notes->items);
    vec_release(&notes->inputs);
    map_release(&notes->known);
}

void notes_clear(struct notes *notes)
{
    vec_clear(&notes->items);
    vec_clear(&notes->inputs);
    map_clear(&notes->known);
    memset(notes->counts, 0, sizeof(notes->counts));
}

static uint64_t key_of(uint32_t kind, sq_node node, const char *subject)
{
    return hash_mix(hash_text(subject), (uint64_t)kind << 32 | node);
}

struct notes_item *notes_add(struct notes *notes, uint32_t kind, sq_node node, const char *subject,
                             const char *text)
{
    static_assert(NOTE_RESULT_KIND_COUNT <= NOTES_KINDS_MAX, "one count for each kind");
    ASSERT(kind < NOTE_RESULT_KIND_COUNT);
    const uint64_t *index = map_find(&notes->known, key_of(kind, node, subject));
    if (index == NULL && notes->counts[kind] >= NOTES_PER_KIND) {
        subject = NOTES_OTHERS;
        index = map_find(&notes->known, key_of(kind, node, subject));
    }
    if (index != NULL) {
        struct notes_item *known = vec_at(&notes->items, (uint32_t)*index);
        known->count++;
        if (known->is_of_setup) {
            known->is_of_setup = false;
            (void)snprintf(known->text, sizeof(known->text), "%s", secrets_mask(text));
        }
        return known;
    }
    map_put(&notes->known, key_of(kind, node, subject), notes->items.count);
    notes->counts[kind]++;
    struct notes_item *note = vec_push(&notes->items);
    *note = (struct notes_item){.kind = kind, .node = node, .count = 1};
    (void)snprintf(note->subject, sizeof(note->subject), "%s", secrets_mask(subject));
    (void)snprintf(note->text, sizeof(note->text), "%s", secrets_mask(text));
    return note;
}

void notes_add_of_setup(struct notes *notes, const struct notes_item *note)
{
    char text[NOTES_TEXT_SIZE + 16];
    (void)snprintf(text, sizeof(text), "%s, in setup", note->text);
    notes_add(notes, note->kind, note->node, note->subject, text)->is_of_setup = true;
}

bool notes_has(const struct notes *notes, uint32_t kind, sq_node node, const char *subject)
{
    return map_find(&notes->known, key_of(kind, node, subject)) != NULL;
}

void notes_add_input(struct notes *notes, enum sq_input kind, const char *path)
{
    ASSERT((unsigned)kind < SQ_INPUT_COUNT);
    const uint64_t key = key_of(kind, SQ_NODE_NONE, path);
    if (map_find(&notes->known, key) == NULL) {
        map_put(&notes->known, key, 0);
        *(char *)vec_push(&notes->inputs) = (char)('0' + kind);
        vec_append_all(&notes->inputs, path, (uint32_t)strlen(path) + 1);
    }
}
