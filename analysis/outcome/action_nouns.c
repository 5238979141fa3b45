/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/outcome/action_nouns.h"

#include "sim/base/base.h"

#include <string.h>

static const char *const action_words[] = {
#define FAULT(action, kind, word, ...) [SPEC_ACTION_##action] = (word),
#include "sim/spec/fault.def"
};

const char *action_word(enum spec_fault_action action)
{
    return action_words[action];
}

const char *action_noun(const char *action)
{
    static const char *const nouns[] = {
#define FAULT_HOOKS(action, reader, meter, noun) [SPEC_ACTION_##action] = (noun),
#include "sim/spec/fault.def"
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(nouns); i++) {
        if (strcmp(action_words[i], action) == 0) {
            return nouns[i];
        }
    }
    return NULL;
}

uint64_t action_bit(const char *action)
{
    static_assert(ARRAY_COUNT(action_words) < 64, "a bit for each");
    uint32_t index = 0;
    while (index < ARRAY_COUNT(action_words) && strcmp(action_words[index], action) != 0) {
        index++;
    }
    return UINT64_C(1) << index;
}
