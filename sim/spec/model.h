/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Questions about the declarations of a model. */
#ifndef SQUALL_SPEC_MODEL_H
#define SQUALL_SPEC_MODEL_H

#include "squall.h"

#include <string.h>

/* NULL: it has none of this name. */
static inline const struct sq_signal *spec_signal(const struct sq_model *model, const char *name)
{
    const uint32_t count = model->signal_count;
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
                          : model->signal != NULL && model->signal_count == 0;
}

/* Describes a message between the model's nodes; "" if the model has no description. */
static inline const char *spec_describe(const struct sq_model *model, const void *data, size_t size,
                                        char *text, size_t room)
{
    text[0] = '\0';
    if (model->describe != NULL) {
        model->describe(data, size, text, room);
    }
    return text;
}

static inline void spec_end(const struct sq_model *model, struct sq_env *env)
{
    if (model->end != NULL && env->state != NULL) {
        model->end(env);
    }
}

static inline const char *spec_refusal(const struct sq_model *model, const struct sq_value *options)
{
    return model->refuse != NULL ? model->refuse(options) : NULL;
}

static inline uint64_t spec_code(const struct sq_model *model, const struct sq_value *options)
{
    return model->code != NULL ? model->code(options) : 0;
}

/* True if the value of `model` is the path of a plugin. */
static inline bool spec_is_plugin(const char *name)
{
    const size_t length = strlen(name);
    return strchr(name, '/') != NULL || (length > 3 && strcmp(name + length - 3, ".so") == 0);
}

#endif
