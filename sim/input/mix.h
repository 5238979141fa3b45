/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The fault mix: `faultMix` turns it on, and the fault model of each group says what it may do.
 * mix_keys.c has the schema, build_mix_options.c reads fault models and their options, and
 * build_mix.c generates the faults (mixer.h). */
#ifndef SQUALL_INPUT_MIX_H
#define SQUALL_INPUT_MIX_H

#include "sim/input/build/build.h"

extern const struct schema_object mix_object;
extern const struct schema_object fault_model_object;

/* The key `faultModel` of the system and of a group. */
#define MIX_FAULT_MODEL_KEY                                                                        \
    {.name = "faultModel",                                                                         \
     .form = SCHEMA_OBJECT,                                                                        \
     .object = &fault_model_object,                                                                \
     .description =                                                                                \
         "Faults that the software on these nodes is designed to tolerate. This section also "     \
         "lists the administrative commands that squall may send, and the options that it may "    \
         "randomize. The section applies only if 'faultMix' turns on random fault injection. "     \
         "A built-in model or a plugin can declare defaults for this section. Each key that "      \
         "you set here overrides its default",                                                     \
     .example = "{tolerates: [kill, partition], timeout: 200ms}"}

/* `group` is the system or one of its groups, before its options are completed. Returns it with the
 * options that the model lets the mix draw, less those that the scenario sets or sweeps. A
 * normalised scenario lists every option, so it can only know these from `faultModel`. */
const struct yaml_node *mix_declare_options(const struct yaml_node *tree,
                                            const struct yaml_node *group,
                                            const struct sq_model *model, struct arena *arena);
/* The fault model of one of build->entries: the scenario's keys, then the model's. */
struct view mix_fault_model(struct build *build, uint32_t entry);
/* Does `faultMix.skip` have this word? */
bool mix_skips(const struct build *build, const char *word);
/* The index of the option that "NAME" or "NAME.ENTRY" refers to; option_count: there is none. */
uint32_t mix_find_option(const struct sq_model *model, const char *name);
/* Returns the mix with its options. `models` has the fault model of each entry. */
struct spec_mix *build_mix_options(struct build *build, const struct view *models);
/* Lets the race seeds show more CPUs to the entry's program, unless the scenario decides that. */
void mix_vary_cpus(struct build *build, struct spec_mix *mix, struct view model, uint32_t entry);
/* Appends the faults of the mix to spec->faults, if the scenario has a mix. */
void build_mix(struct build *build);
/* Reads one item of `faults` (build_fault.c). */
void build_fault(struct build *build, struct view view, struct spec_fault *fault);

#endif
