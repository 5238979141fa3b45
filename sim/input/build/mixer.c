/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes a fault of the mix as items of `faults`, one for each variant, and reads them like a
 * user's. So a run can always be written down as a scenario without the mix. Durations are bounded,
 * so that every fault ends before the quiet period. */
#include "sim/input/build/mixer.h"

#include "sim/base/order.h"
#include "sim/input/language.h"

#include <inttypes.h>
#include <stdlib.h>

#define REPETITION_FACTOR 4 /* by which an action is more frequent in the seeds that repeat it */

static void add_duration(struct text *out, int64_t ns)
{
    char text[UNITS_BYTES];
    text_add(out, units_format_duration(ns, text, sizeof(text)));
}

/* Resolves <a|b|c> and (a|b|c). */
static void choose(const char *keys, uint32_t variant, struct text *out)
{
    while (*keys != '\0') {
        const size_t plain = strcspn(keys, "<(");
        text_add_bytes(out, keys, plain);
        keys += plain;
        if (*keys == '\0') {
            return;
        }
        const uint32_t level = *keys == '<' ? variant % SPEC_MIX_LEVELS : variant / SPEC_MIX_LEVELS;
        for (uint32_t i = 0; i < SPEC_MIX_LEVELS; i++) {
            const size_t length = strcspn(++keys, "|>)");
            text_add_bytes(out, keys, i == level && *keys != '+' ? length : 0);
            keys += length;
        }
        keys++;
    }
}

/* The value of "^20", "&20" or "/20". */
static int64_t part_of_period(const struct mixer *mixer, char sign, int64_t percent)
{
    const int64_t parts = sign == '/' ? mixer->build->spec->node_count : 1;
    const int64_t us =
        (mixer->quiet_from_ns - mixer->from_ns) / NS_PER_US * percent / PERCENT / parts;
    return (us * NS_PER_US) + (sign == '^' ? mixer->from_ns : 0);
}

static void add_keys(const struct mixer *mixer, const struct draft *draft, uint32_t variant,
                     struct text *out)
{
    struct text chosen;
    text_init(&chosen);
    choose(draft->row.keys, variant, &chosen);
    for (const char *at = text_of(&chosen); *at != '\0'; at++) {
        char *end = NULL;
        if (*at == '#') {
            text_printf(out, "%" PRId64 "%%",
                        mix_race_factor(mixer->build->spec, strtol(at + 1, &end, 10) * 1000 *
                                                                NS_PER_S / mixer->timeout_ns));
            at = end - 1;
        } else if (*at == '@') {
            add_duration(out, mixer->timeout_ns * strtol(at + 1, &end, 10) / PERCENT);
            at = end - 1;
        } else if (*at == '~') {
            const int64_t span_us = (mixer->quiet_from_ns - mixer->from_ns) / NS_PER_US;
            add_duration(out, span_us / strtol(at + 1, &end, 10) * NS_PER_US);
            at = end - 1;
        } else if (*at == '^' || *at == '&' || *at == '/') {
            add_duration(out, part_of_period(mixer, *at, strtol(at + 1, &end, 10)));
            at = end - 1;
        } else if (*at != '$') {
            text_add_bytes(out, at, 1);
        } else if (draft->groups[0] != '\0') {
            text_printf(out, ", selector: {%s}", draft->groups);
        }
    }
    text_release(&chosen);
}

/* A pause at a step must outlast leases, and a planned absence the time to detect it. */
static bool must_last(const struct row *row)
{
    return row->like != NULL && (row->aim == AIM_STEP || row->aim == AIM_MEMBER ||
                                 row->aim == AIM_LEADER || row->aim == AIM_PEER);
}

static void add_schedule(const struct mixer *mixer, const struct row *row, uint32_t variant,
                         struct text *out)
{
    static const int64_t severities[SPEC_MIX_LEVELS] = {30, 100, 200}; /* percent */
    const int64_t from_ns = mixer->from_ns;
    const int64_t most_ns = (mixer->quiet_from_ns - from_ns) / 3;
    int64_t lasts_ns =
        mixer->timeout_ns * row->lasts / PERCENT * severities[variant % SPEC_MIX_LEVELS] / PERCENT;
    lasts_ns = lasts_ns < most_ns ? lasts_ns : most_ns / NS_PER_US * NS_PER_US;
    if (row->has_schedule) {
        return;
    }
    if (row->is_repair) {
        text_add(out, ", at: ");
        add_duration(out, mixer->quiet_from_ns - 1);
        return;
    }
    if (variant >= SPEC_MIX_VARIANTS) {
        const int64_t usual_ns = mixer->timeout_ns * row->every;
        /* A tour has each action before and after its numbers wrap, but only a few times. */
        const int64_t wanted_ns = variant == SPEC_MIX_IN_TOUR ? max_i64(usual_ns, most_ns * 3 / 4)
                                                              : 2 * usual_ns / REPETITION_FACTOR;
        const int64_t most_wait_ns = min_i64(wanted_ns, most_ns) / NS_PER_US * NS_PER_US;
        text_add(out, ", every: {min: ");
        add_duration(out, most_wait_ns / (variant == SPEC_MIX_IN_TOUR ? 2 : 4));
        text_add(out, ", max: ");
        add_duration(out, most_wait_ns);
        text_add(out, "}");
    } else if (row->every > 0) {
        text_add(out, ", every: {mean: ");
        add_duration(out, (mixer->timeout_ns * row->every) << (variant / SPEC_MIX_LEVELS));
        text_add(out, "}");
    }
    if (row->lasts > 0) {
        text_add(out, ", duration: {min: ");
        add_duration(out, must_last(row) ? lasts_ns / 2 : 0);
        text_add(out, ", max: ");
        add_duration(out, lasts_ns);
        text_add(out, "}");
    }
    text_add(out, ", between: [");
    add_duration(out, from_ns);
    text_add(out, ", ");
    /* A trigger or a grace period may add up to one timeout. */
    add_duration(out, mixer->quiet_from_ns - lasts_ns - mixer->timeout_ns);
    text_add(out, "]");
}

static const char *write_variant(const struct mixer *mixer, const struct draft *draft,
                                 uint32_t variant)
{
    const bool has_groups = draft->groups[0] != '\0';
    const bool has_others = draft->selector[0] != '\0';
    struct text text;
    text_init(&text);
    text_printf(&text, "{name: " SPEC_MIX_PREFIX "%s, ", draft->row.name);
    add_keys(mixer, draft, variant, &text);
    if (has_groups || has_others) {
        text_printf(&text, ", selector: {%s%s%s}", draft->groups,
                    has_groups && has_others ? ", " : "", draft->selector);
    }
    add_schedule(mixer, &draft->row, variant, &text);
    text_add(&text, "}");
    return text_finish(&text, mixer->build->arena);
}

struct spec_mixed *mixer_add_fault(struct mixer *mixer, const struct draft *draft, const char **why)
{
    struct build build = *mixer->build;
    struct spec_mixed *mixed = arena_alloc(build.arena, sizeof(*mixed));
    struct diag diag;
    diag_init(&diag);
    build.diag = &diag;
    mixed->set = draft->row.set != NULL ? draft->row.set : draft->row.name;
    mixed->seeds = draft->row.seeds;
    mixed->turn = draft->row.turn;
    mixed->period = draft->row.period;
    mixed->is_action = draft->row.is_action;
    mixed->is_repair = draft->row.is_repair;
    const uint32_t count = mixed->is_action ? SPEC_MIX_ACTION_VARIANTS : SPEC_MIX_VARIANTS;
    for (uint32_t i = 0; i < count && diag.count + diag.warning_count == 0; i++) {
        mixed->texts[i] = write_variant(mixer, draft, i);
        const struct yaml_node *node =
            schema_complete(&fault_object, yaml_parse_own(mixed->texts[i], build.arena), "faults",
                            SCHEMA_FILL_ALL, build.arena, &diag);
        build_fault(&build, view_of(&fault_object, node), &mixed->variants[i]);
        mixed->variants[i].is_swarm = true;
        mixed->variants[i].mixed = mixed;
        mixed->variants[i].place = mixer->view.node->place;
    }
    if (diag.count + diag.warning_count > 0) {
        *why = arena_strdup(build.arena, (diag.count > 0 ? diag.entries : diag.warnings)->text);
        mixed = NULL;
    } else {
        vec_append(&mixer->faults, &mixed->variants[SPEC_MIX_VARIANTS / 2]);
    }
    diag_release(&diag);
    return mixed;
}

const char *mixer_prefix(const struct mixer *mixer, uint32_t entry)
{
    const char *name = mixer->build->entries[entry].name;
    char plain[SCHEMA_NAME_BYTES];
    schema_make_name(name, plain);
    const bool is_plain =
        schema_read(schema_key_of(&fault_object, "name"), name, &(int64_t){0}, NULL);
    return mixer->build->entry_count > 1
               ? arena_printf(mixer->build->arena, "%s-", is_plain ? name : plain)
               : "";
}
