/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/run/own_limits.h"

#include "sim/spec/interference.h"

enum own_limits_effect own_limits_effect_of(const struct run_spec *spec, const char *word,
                                            const char *subject)
{
    const enum interference_kind kind = interference_find(word);
    if (kind == INTERFERENCE_KIND_COUNT || spec_accepts(spec, word, subject)) {
        return OWN_LIMITS_NONE;
    }
    const struct interference_row *row = interference_row_of(kind);
    if (row->reach == REACH_SERVICE) {
        return OWN_LIMITS_SERVICE;
    }
    return row->family == FAMILY_LIMIT && row->reach < REACH_SERVICE ? OWN_LIMITS_REQUESTS
                                                                     : OWN_LIMITS_NONE;
}

bool own_limits_cover(struct own_limits_counts counts)
{
    return counts.rejected > 0 && counts.failed <= counts.rejected && counts.timeouts == 0;
}

static enum own_limits_effect effect_at(const struct run_spec *spec, const struct result_note *note)
{
    return own_limits_effect_of(spec, note_kind_name(note->kind), note->subject);
}

bool own_limits_took_server(const struct run_spec *spec, const struct run_result *result)
{
    bool is_found = false;
    for (uint32_t i = 0; i < result->notes.count; i++) {
        is_found |= effect_at(spec, vec_at(&result->notes, i)) == OWN_LIMITS_SERVICE;
    }
    return is_found;
}

bool own_limits_explain(const struct run_spec *spec, const struct run_result *result)
{
    uint64_t rejected = 0;
    for (uint32_t i = 0; i < result->notes.count; i++) {
        const struct result_note *note = vec_at(&result->notes, i);
        rejected += effect_at(spec, note) == OWN_LIMITS_REQUESTS ? note->count : 0;
    }
    return own_limits_took_server(spec, result) ||
           own_limits_cover((struct own_limits_counts){rejected, result->offered - result->ok,
                                                       result->unanswered[SQ_E_TIMEOUT]});
}
