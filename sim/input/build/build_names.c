/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Validates the names that a scenario refers to: built-in checks, and the names that models report.
 * A model that does not declare its names may report any. */
#include "sim/input/build/build.h"

#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/spec/cluster.h"
#include "sim/spec/judging.h"
#include "sim/spec/model.h"
#include "sim/spec/program.h"
#include "sim/spec/templates.h"

#include <string.h>

#define NAMES_MAX 512

struct names {
    const char *items[NAMES_MAX];
    uint32_t count;
};

static void add(struct names *names, enum sq_name_kind kind, const struct sq_name *name)
{
    if (name->kind == kind && names->count < NAMES_MAX) {
        names->items[names->count++] = name->name;
    }
}

/* Adds the names that the scenario gives to patterns in a program's log. */
static void add_log_names(struct names *names, enum sq_name_kind kind,
                          const struct spec_group *group)
{
    const struct spec_program *program = spec_program_of(group);
    const struct spec_entries patterns =
        kind == SQ_NAME_PROBE ? program->probes : program->forbidden_log;
    for (uint32_t i = 0; (kind == SQ_NAME_PROBE || kind == SQ_NAME_INVARIANT) && i < patterns.count;
         i++) {
        add(names, kind, &(struct sq_name){kind, patterns.items[i].name, ""});
    }
}

/* Returns true for probes that the code under test names at run time. */
static bool is_dynamic_probe(const char *name)
{
    static const char *const prefixes[] = {SPEC_ANTITHESIS_PREFIX, SPEC_TEMPLATES_COMMAND,
                                           "buggify:"};
    for (uint32_t i = 0; i < ARRAY_COUNT(prefixes); i++) {
        if (strncmp(name, prefixes[i], strlen(prefixes[i])) == 0) {
            return true;
        }
    }
    return false;
}

/* Collects the names that squall and the scenario's models report. Returns false if a model does
 * not declare its names. */
static bool collect(const struct build *build, enum sq_name_kind kind, struct names *names)
{
    bool is_declared = build->catalog->shown != NULL;
    names->count = 0;
    for (uint32_t i = 0; is_declared && build->catalog->shown[i].name != NULL; i++) {
        add(names, kind, &build->catalog->shown[i]);
    }
    for (uint32_t group = 0; group < build->spec->group_count; group++) {
        const struct sq_model *model = build->spec->groups[group].model;
        const bool has_names = model != NULL && model->names != NULL;
        is_declared = is_declared && has_names;
        for (uint32_t i = 0; has_names && i < model->name_count; i++) {
            add(names, kind, &model->names[i]);
        }
    }
    for (struct spec_parts at = {.spec = build->spec}; spec_next_part(&at);) {
        if (spec_runs_programs(at.part)) {
            add_log_names(names, kind, at.part);
        }
    }
    return is_declared;
}

static void check_shown(struct build *build, const struct yaml_node *node, enum sq_name_kind kind,
                        const char *name)
{
    static const char *const words[] = {
        [SQ_NAME_GAUGE] = "gauge", [SQ_NAME_COUNTER] = "counter", [SQ_NAME_PROBE] = "probe"};
    struct names names;
    ASSERT((unsigned)kind < ARRAY_COUNT(words));
    if (!collect(build, kind, &names) || (kind == SQ_NAME_PROBE && is_dynamic_probe(name))) {
        return;
    }
    for (uint32_t i = 0; i < names.count; i++) {
        if (strcmp(names.items[i], name) == 0) {
            return;
        }
    }
    const char *nearest = text_nearest(name, names.items, names.count);
    if (nearest != NULL) {
        diag_demand(build->diag, node->place, node->width,
                    err_suggest(MISTAKE_UNKNOWN_OBSERVATION, nearest),
                    "this scenario has no %s '%s'; did you mean '%s'?", words[kind], name, nearest);
    } else {
        diag_demand(build->diag, node->place, node->width, MISTAKE_UNKNOWN_OBSERVATION,
                    "this scenario has no %s '%s': see 'squall list %ss'", words[kind], name,
                    words[kind]);
    }
}

static bool is_named_in_log(const struct spec_group *group, const char *name)
{
    struct names names = {.count = 0};
    add_log_names(&names, SQ_NAME_PROBE, group);
    for (uint32_t i = 0; i < names.count; i++) {
        if (strcmp(names.items[i], name) == 0) {
            return true;
        }
    }
    return false;
}

/* squall derives some probes from reports that only programs, or only other models, make. */
static void check_reachable(struct build *build, const struct yaml_node *node, const char *name)
{
    static const struct {
        const char *name;
        bool needs_program;
        const char *instead;
        const char *advice;
    } rows[] = {
        {"raft.leader-changed", false, "leader.changed", "write 'leader.changed'"},
        {"log.truncated", false, NULL, "give it a pattern in the option 'probes'"},
        {"leader.several-at-end", true, NULL, "it needs 'model: process'"},
        {"leader.deposed-at-failure", true, NULL, "it needs 'model: process'"},
        {"process.healed-exit", true, NULL, "it needs 'model: process'"},
        {"process.completed", true, NULL, "it needs 'model: process'"},
        {"process.healthy", true, NULL, "it needs 'model: process'"},
        {"process.unhealthy", true, NULL, "it needs 'model: process'"},
        {"process.stop-timed-out", true, NULL, "it needs 'model: process'"},
    };
    uint32_t row = 0;
    while (row < ARRAY_COUNT(rows) && strcmp(rows[row].name, name) != 0) {
        row++;
    }
    if (row == ARRAY_COUNT(rows)) {
        return;
    }
    bool is_reachable = false;
    for (struct spec_parts at = {.spec = build->spec}; spec_next_part(&at);) {
        const struct spec_group *group = at.part;
        is_reachable |= spec_runs_programs(group)
                            ? rows[row].needs_program || is_named_in_log(group, name)
                            : !rows[row].needs_program;
    }
    diag_effect(build->diag, node->place, node->width,
                err_suggest(MISTAKE_UNKNOWN_OBSERVATION, rows[row].instead), "reachable",
                is_reachable ? NULL
                             : arena_printf(build->arena,
                                            "no node of this system can hit the probe '%s'; %s",
                                            name, rows[row].advice));
}

void build_check_shown(struct build *build, const struct yaml_node *node, enum sq_name_kind kind,
                       const char *name)
{
    if (name != NULL && node != NULL) {
        struct diag_thing *outer = diag_begin(build->diag, node->place);
        check_shown(build, node, kind, name);
        diag_end(build->diag, outer);
        if (kind == SQ_NAME_PROBE) {
            check_reachable(build, node, name);
        }
    }
}

/* ------------------------------------------------------------------------------- patterns */

/* Returns true if the name equals the wanted name or matches a pattern such as "raft.*". */
static bool matches_name(const char *pattern, const char *name)
{
    const size_t length = strlen(pattern);
    const bool is_open = length > 2 && strcmp(pattern + length - 2, ".*") == 0;
    return is_open ? strncmp(pattern, name, length - 1) == 0 : strcmp(pattern, name) == 0;
}

static bool is_taken(const struct run_spec *spec, const char *name)
{
    for (uint32_t i = 0; i < spec->check_count; i++) {
        if (spec->checks[i].word == SPEC_ALWAYS && strcmp(spec->checks[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

static void take(struct run_spec *spec, const struct spec_check *pattern, const char *name)
{
    if (!is_taken(spec, name)) {
        spec->checks[spec->check_count] = *pattern;
        spec->checks[spec->check_count++].name = name;
    }
}

uint32_t build_count_invariants(const struct build *build)
{
    struct names own;
    collect(build, SQ_NAME_INVARIANT, &own);
    return own.count;
}

/* A model that was not found is already an error. A placeholder, with which stored results are
 * read, declares no names, so it accepts a name but cannot expand a pattern. */
static bool may_be_of_missing_model(const struct build *build, const char *name)
{
    for (uint32_t i = 0; i < build->spec->group_count; i++) {
        const struct sq_model *model = build->spec->groups[i].model;
        if (model == NULL || (model->abi_version == 0 && strchr(name, '*') == NULL)) {
            return true;
        }
    }
    return false;
}

bool build_take_checks(struct build *build, const struct spec_check *pattern)
{
    const char *const *known = build->catalog->check_names;
    struct names own;
    bool is_any = false;
    for (uint32_t i = 0; known != NULL && known[i] != NULL; i++) {
        if (matches_name(pattern->name, known[i])) {
            take(build->spec, pattern, known[i]);
            is_any = true;
        }
    }
    collect(build, SQ_NAME_INVARIANT, &own);
    for (uint32_t i = 0; i < own.count; i++) {
        if (matches_name(pattern->name, own.items[i])) {
            take(build->spec, pattern, own.items[i]);
            is_any = true;
        }
    }
    if (!is_any && may_be_of_missing_model(build, pattern->name)) {
        take(build->spec, pattern, pattern->name);
        return true;
    }
    return is_any;
}
