/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The notes that store a cause. */
#include "analysis/recovery/failure_cause.h"

#include "sim/base/secrets.h"
#include "sim/spec/cause_note.h"
#include "tests/unit/harness.h"

#include <string.h>

TEST(failure_cause, no_note_has_a_secret)
{
    static struct spec_group group = {.name = "api", .count = 1};
    const struct run_spec spec = {.groups = &group, .group_count = 1};
    const struct call_kind call = {.name = "GET /hook/OPENSESAME", .level = 3};
    const struct failure_cause cause = {FORM_IS_REJECTED, .node = SQ_NODE_NONE, .peer = "db",
                                        .call = &call, .error = "OPENSESAME"};
    struct run_result result;
    result_init(&result);
    secrets_add_issued("OPENSESAME");
    failure_cause_add(&spec, &cause, &result);
    uint32_t masked_fields = 0;
    for (uint32_t i = 0; i < result.notes.count; i++) {
        const struct result_note *note = vec_at(&result.notes, i);
        CHECK(strstr(note->text, "OPENSESAME") == NULL);
        masked_fields += note->kind == NOTE_FIELD && strstr(note->text, "***") != NULL;
    }
    CHECK_EQUAL(masked_fields, 2);
    result_release(&result);
}
