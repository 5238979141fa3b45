/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/core/notes.h"

#include "analysis/run/result_flat.h"
#include "tests/unit/harness.h"

#include <stdio.h>

TEST(notes, are_counted_by_kind_node_and_subject)
{
    struct notes notes;
    notes_init(&notes);
    notes_add(&notes, SQ_NOTE_REFUSED_LOOKUP, 0, "primary", "first");
    notes_add(&notes, SQ_NOTE_REFUSED_LOOKUP, 0, "primary", "second");
    notes_add(&notes, SQ_NOTE_REFUSED_LOOKUP, 1, "primary", "other node");
    notes_add(&notes, SQ_NOTE_REFUSED_CALL, 0, "primary", "other kind");
    const struct notes_item *first = vec_at(&notes.items, 0);
    CHECK_EQUAL(notes.items.count, 3);
    CHECK_EQUAL(first->count, 2);
    CHECK_TEXT(first->text, "first");
    notes_release(&notes);
}

TEST(notes, of_one_kind_never_displace_another_kind)
{
    struct notes notes;
    char subject[16];
    notes_init(&notes);
    for (uint32_t i = 0; i < NOTES_PER_KIND + 10; i++) {
        (void)snprintf(subject, sizeof(subject), "call-%u", i);
        notes_add(&notes, SQ_NOTE_REFUSED_CALL, 0, subject, "");
    }
    notes_add(&notes, SQ_NOTE_REFUSED_LOOKUP, 0, "primary", "");
    const struct notes_item *others = vec_at(&notes.items, NOTES_PER_KIND);
    const struct notes_item *lookup = vec_at(&notes.items, NOTES_PER_KIND + 1);
    CHECK_TEXT(others->subject, NOTES_OTHERS);
    CHECK_EQUAL(others->count, 10);
    CHECK_TEXT(lookup->subject, "primary");
    notes_release(&notes);
}

TEST(notes, and_inputs_survive_the_flat_form)
{
    struct run_result sent;
    struct run_result received;
    struct vec bytes;
    struct err err = {0};
    result_init(&sent);
    result_init(&received);
    vec_init(&bytes, 1, UINT32_MAX);
    vec_append(&sent.notes, &(struct result_note){SQ_NOTE_SERVER_ERROR, 7, "n1", "ERR", "text"});
    result_add_input(&sent, &(struct result_input){SQ_INPUT_FILE, 0, "/a\nb"});
    result_add_input(&sent, &(struct result_input){SQ_INPUT_LISTING, UINT64_MAX, "/c"});
    result_encode(&sent, &bytes);
    CHECK(result_decode(&received, bytes.items, bytes.count, &err));
    const struct result_note *note = vec_at(&received.notes, 0);
    CHECK_EQUAL(note->count, 7);
    CHECK_TEXT(note->subject, "ERR");
    struct result_input input;
    uint32_t at = 0;
    CHECK(result_next_input(&received, &at, &input));
    CHECK_TEXT(input.path, "/a\nb");
    CHECK(result_next_input(&received, &at, &input));
    CHECK(input.kind == SQ_INPUT_LISTING && input.state == UINT64_MAX);
    CHECK(!result_next_input(&received, &at, &input));
    vec_release(&bytes);
    result_release(&received);
    result_release(&sent);
}
