/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/run/certificate_doubt.h"

#include "analysis/figures/crossing.h"
#include "sim/base/certificate.h"
#include "sim/base/host_view.h"
#include "sim/base/units.h"
#include "sim/core/request_flows.h"
#include "sim/spec/interference.h"
#include "sim/spec/program_paths.h"

static bool has_gone_wrong(const struct world *world, const struct run_result *result)
{
    bool is_found = result->verdict != VERDICT_PASS;
    for (uint32_t i = 0; i < world->load_count && !is_found; i++) {
        is_found = flows_success_ns(flows_at(&world->flows, i), (struct flow_filter){FLOW_WHOLE, 0},
                                    INT64_MAX) <= 0;
    }
    return is_found || crossing_find(world->spec, result, NULL) != NULL;
}

/* NULL matches any subject. */
static bool is_about(const struct result_note *note, const char *subject)
{
    return note->kind == interference_note(INTERFERENCE_INVALID_CERTIFICATE) &&
           (subject == NULL || strcmp(note->subject, subject) == 0);
}

static void drop_notes(struct run_result *result, const char *subject)
{
    struct result_note *notes = result->notes.items;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < result->notes.count; i++) {
        if (!is_about(&notes[i], subject)) {
            notes[kept++] = notes[i];
        }
    }
    result->notes.count = kept;
}

static void note_host_file(const struct run_spec *spec, const char *input,
                           struct run_result *result)
{
    char room[ROOTED_PATH_SIZE];
    char text[CERTIFICATE_TEXT_SIZE];
    const char *path = spec_paths_locate(spec_paths_of(spec), input, room);
    const struct certificate_chain chain = certificate_read_file(path, host_view_probe(path));
    const int64_t start_s = spec_date_ns(spec) / NS_PER_S;
    if (certificate_find_invalid(&chain, path, (struct certificate_use){start_s, start_s}, text)) {
        struct result_note note = {.kind = interference_note(INTERFERENCE_INVALID_CERTIFICATE),
                                   .count = 1};
        result_copy_text(note.subject, sizeof(note.subject), strrchr(path, '/') + 1);
        result_copy_text(note.text, sizeof(note.text), text);
        result_add_note(result, &note);
    }
}

void certificate_doubt_review(const struct world *world, struct run_result *result)
{
    const struct vec *inputs = &world->notes.inputs;
    const uint32_t kind = interference_note(INTERFERENCE_INVALID_CERTIFICATE);
    if (inputs->count == 0 && world->notes.counts[kind] == 0) {
        return;
    }
    if (!has_gone_wrong(world, result)) {
        drop_notes(result, NULL);
        return;
    }
    const char *all = inputs->items;
    for (size_t at = 0; at < inputs->count; at += strlen(all + at) + 1) {
        if (all[at] - '0' == SQ_INPUT_FILE && all[at + 1] == '/') {
            note_host_file(world->spec, all + at + 1, result);
        }
    }
    bool has_file = false;
    for (uint32_t i = 0; i < result->notes.count; i++) {
        const struct result_note *note = vec_at(&result->notes, i);
        has_file |= is_about(note, NULL) && !is_about(note, CERTIFICATE_OF_OUTPUT);
    }
    if (has_file) {
        drop_notes(result, CERTIFICATE_OF_OUTPUT);
    }
}
