/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Accessors for the model declarations added in version 4 of squall.h and later. An older plugin's
 * table ends before these fields, so read them only through this file. */
#ifndef SQUALL_SPEC_MODEL_H
#define SQUALL_SPEC_MODEL_H

#include "squall.h"

#include <string.h>

#define SPEC_MODEL_SAYS      4 /* version */
#define SPEC_MODEL_HOSTED    7 /* from this version on, ordinary calls of plugins are simulated */
#define SPEC_MODEL_STEPS     9
#define SPEC_MODEL_DESCRIBES 9
#define SPEC_MODEL_ENDS      14
#define SPEC_MODEL_TOLERATES 18
#define SPEC_CALL_SAYS       5 /* the same for the priority in struct sq_call_options */

/* The size of the model table in a plugin of this version. */
static inline size_t spec_size(uint32_t version)
{
    return version < SPEC_MODEL_SAYS        ? offsetof(struct sq_model, signals)
           : version < SPEC_MODEL_DESCRIBES ? offsetof(struct sq_model, describe)
           : version < SPEC_MODEL_ENDS      ? offsetof(struct sq_model, end)
           : version < SPEC_MODEL_TOLERATES ? offsetof(struct sq_model, fault_model)
                                            : sizeof(struct sq_model);
}

/* Number of declared signals. 0: the model takes none, or does not declare them. */
static inline uint32_t spec_signal_count(const struct sq_model *model)
{
    return model->abi_version >= SPEC_MODEL_SAYS ? model->signal_count : 0;
}

/* NULL: it has none of this name. */
static inline const struct sq_signal *spec_signal(const struct sq_model *model, const char *name)
{
    const uint32_t count = spec_signal_count(model);
    uint32_t i = 0;
    while (i < count && strcmp(model->signals[i].name, name) != 0) {
        i++;
    }
    return i < count ? &model->signals[i] : NULL;
}

/* True if the signal affects a model with these options. */
static inline bool spec_has_effect(const struct sq_model *model, const struct sq_value *options,
                                   const struct sq_signal *signal)
{
    uint32_t i = 0;
    if (signal->option == NULL || signal->choice == NULL) {
        return true;
    }
    while (i < model->option_count && strcmp(model->options[i].name, signal->option) != 0) {
        i++;
    }
    return i < model->option_count && strcmp(options[i].text, signal->choice) == 0;
}

/* True if a model with these options accepts the signal, according to its declarations. */
static inline bool spec_takes_signal(const struct sq_model *model, const struct sq_value *options,
                                     const char *name)
{
    const struct sq_signal *signal = spec_signal(model, name);
    return signal != NULL ? spec_has_effect(model, options, signal)
                          : model->signal != NULL && spec_signal_count(model) == 0;
}

/* True if the model declares the names that its nodes report. */
static inline bool spec_says_names(const struct sq_model *model)
{
    return model->abi_version >= SPEC_MODEL_SAYS && model->names != NULL;
}

static inline uint32_t spec_name_count(const struct sq_model *model)
{
    return spec_says_names(model) ? model->name_count : 0;
}

/* Bits 1 << SQ_ROLE_...; 0: not declared. */
static inline uint32_t spec_roles(const struct sq_model *model)
{
    return model->abi_version >= SPEC_MODEL_SAYS ? model->roles : 0;
}

/* Bits 1 << SQ_STEP_...; 0: it gets reads and updates alone. */
static inline uint32_t spec_steps(const struct sq_model *model)
{
    return model->abi_version >= SPEC_MODEL_STEPS ? model->steps : 0;
}

/* Describes a message between the model's nodes; "" if the model has no description. */
static inline const char *spec_describe(const struct sq_model *model, const void *data, size_t size,
                                        char *text, size_t room)
{
    text[0] = '\0';
    if (model->abi_version >= SPEC_MODEL_DESCRIBES && model->describe != NULL) {
        model->describe(data, size, text, room);
    }
    return text;
}

static inline void spec_end(const struct sq_model *model, struct sq_env *env)
{
    if (model->abi_version >= SPEC_MODEL_ENDS && model->end != NULL && env->state != NULL) {
        model->end(env);
    }
}

static inline bool spec_hears_breaks(const struct sq_model *model)
{
    return model->abi_version >= SPEC_MODEL_ENDS && model->broken != NULL;
}

static inline const char *spec_refusal(const struct sq_model *model, const struct sq_value *options)
{
    return model->abi_version >= SPEC_MODEL_ENDS && model->refuse != NULL ? model->refuse(options)
                                                                          : NULL;
}

static inline uint64_t spec_code(const struct sq_model *model, const struct sq_value *options)
{
    return model->abi_version >= SPEC_MODEL_ENDS && model->code != NULL ? model->code(options) : 0;
}

/* NULL: the model declares none. */
static inline const char *spec_fault_model(const struct sq_model *model)
{
    return model->abi_version >= SPEC_MODEL_TOLERATES ? model->fault_model : NULL;
}

/* True if the value of `model` is the path of a plugin. */
static inline bool spec_is_plugin(const char *name)
{
    const size_t length = strlen(name);
    return strchr(name, '/') != NULL || (length > 3 && strcmp(name + length - 3, ".so") == 0);
}

#endif
