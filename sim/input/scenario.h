/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Scenario: a checked scenario file, and its compilation to run specs.
 *
 * Compilation works on trees, in the newest language (version.h). The file (over the one it
 * extends) is overlaid with the values of a sweep's cell and then with the --set overrides.
 * Inherited parts are spelt out (host of a group, link defaults, client of a load, retry presets).
 * Then the schema completes the tree: unknown keys and bad values are reported, defaults filled in,
 * scalars brought to one form. The spec is read from the complete tree through the schema, so that
 * no key can be read that the schema does not describe.
 *
 * run_spec.canonical is the tree with all defaults, but without what parts inherit from each other:
 * it loads again to the same spec and the same text. A sweep of it can differ from a sweep of the
 * file, because some defaults depend on other keys (plan_text.h). */
#ifndef SQUALL_INPUT_SCENARIO_H
#define SQUALL_INPUT_SCENARIO_H

#include "sim/input/diag.h"
#include "sim/input/yaml.h"
#include "sim/spec/run.h"

struct scenario;

/* One override: the path of a key and the value to put there. */
struct scenario_setting {
    const char *path;        /* "client.retry.preset", "faults.leader-stall.at", "faults[0].at" */
    struct spec_place place; /* of the path, for messages */
    const struct yaml_node *value;
};

/* An axis of the sweep, in the order of the file. */
struct scenario_axis {
    const char *path;
    const char *words; /* the path as labels show the end of it; another one than `path` when the
                        * sweep says so ("WORDS=PATH") */
    struct spec_place place;
    const struct yaml_node *const *values; /* at least one */
    uint32_t value_count;
    uint32_t zip; /* goes hand in hand with the others of this number; 0: with none */
};

/* Reads and checks a file: the whole of it, and its first cell down to the run spec. NULL: `diag`
 * says why (every error of the file, up to DIAG_MAX). `catalog` must outlive the scenario. */
struct scenario *scenario_load(const char *path, const struct catalog *catalog, struct diag *diag);
/* The same from memory; `file` names it in messages, and `extends` and plug-ins are relative to its
 * folder. */
struct scenario *scenario_parse(const char *file, const char *text, size_t size,
                                const struct catalog *catalog, struct diag *diag);
void scenario_free(struct scenario *scenario); /* NULL: nothing */

const char *scenario_file(const struct scenario *scenario);
const struct catalog *scenario_catalog(const struct scenario *scenario);
/* Value of a label, or NULL. */
const char *scenario_label(const struct scenario *scenario, const char *key);
/* `summary`, or else the first sentence of `description`, on one line; "" if there is neither. */
const char *scenario_summary(const struct scenario *scenario);
/* `formerName`, or "". */
const char *scenario_former_name(const struct scenario *scenario);
/* `seeds` of the file in the syntax of seeds_parse; "1..100" when the file has none. `place` may be
 * NULL. */
const char *scenario_seeds(const struct scenario *scenario, struct spec_place *place);
const struct scenario_axis *scenario_axes(const struct scenario *scenario, uint32_t *count);
/* Returns the scenario with a last axis for the cases of `outages`, which depend on the overrides.
 * The result lives as long as `arena` and `scenario`. NULL: `diag` says why. */
const struct scenario *scenario_with_cases(const struct scenario *scenario,
                                           const struct scenario_setting *settings, uint32_t count,
                                           struct arena *arena, struct diag *diag);
/* Fixes axes[index], one of `count`, by an override: what is zipped with it keeps the values that
 * stand beside this one, if there are any. */
void scenario_fix_axis(struct scenario_axis *axes, uint32_t count, uint32_t index,
                       const struct scenario_setting *setting, struct arena *arena);

/* Compiles one cell: settings are applied in order, then the result is checked. On success fills
 * `spec`, all of whose memory belongs to `arena` or to the scenario. False: errors were added to
 * `diag`. */
bool scenario_compile(const struct scenario *scenario, const struct scenario_setting *settings,
                      uint32_t count, struct arena *arena, struct run_spec *spec,
                      struct diag *diag);
/* Normalised text of the whole file with settings applied, the sweep shown and the seeds not; same
 * rules. */
const char *scenario_canonical(const struct scenario *scenario,
                               const struct scenario_setting *settings, uint32_t count,
                               struct arena *arena, struct diag *diag);
/* The same without defaults, for settings that scenario_canonical has accepted. Overrides apply
 * after the axes. With `repeats_overrides` the text keeps that order: it ends its sweep with axes
 * of one value, "--set=PATH". */
const char *scenario_as_written(const struct scenario *scenario,
                                const struct scenario_setting *settings, uint32_t count,
                                bool repeats_overrides, struct arena *arena);
/* Does the axis stand for an override? Labels and parameters of cells omit it. */
bool scenario_is_override(const struct scenario_axis *axis);
/* Splits "PATH=VALUE" as --set takes it, in the language of the scenario, VALUE being YAML ("5",
 * "[timeout, crash]"); "null" takes the key away. False: `diag` says why. */
bool scenario_setting_parse(const struct scenario *scenario, const char *text, struct arena *arena,
                            struct scenario_setting *setting, struct diag *diag);
/* The file as it was parsed. */
const struct yaml_node *scenario_tree(const struct scenario *scenario);
/* The tree over its base, with the groups of its Compose files or manifests. */
const struct yaml_node *scenario_expanded_tree(const struct scenario *scenario);

#endif
