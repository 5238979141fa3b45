/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Operation names as in the tests of Jepsen, Knossos and Elle. Knossos spells out the step names of
 * a multi-register transaction; Elle abbreviates them. */
#include "analysis/history/jepsen_words.h"

#include "sim/base/base.h"
#include "sim/base/mistakes.h"

#include <string.h>

static const char *const names[] = {
#define NAME(code, name) name,
    JEPSEN_MODEL_MAP(NAME)
#undef NAME
};

const char *jepsen_model_name(enum jepsen_model model)
{
    ASSERT((uint32_t)model < JEPSEN_MODEL_COUNT);
    return names[model];
}

bool jepsen_model_find(const char *name, enum jepsen_model *model, struct err *err)
{
    for (uint32_t i = 0; i < JEPSEN_MODEL_COUNT; i++) {
        if (strcmp(names[i], name) == 0) {
            *model = (enum jepsen_model)i;
            return true;
        }
    }
    struct text list;
    text_init(&list);
    for (uint32_t i = 0; i < JEPSEN_MODEL_COUNT; i++) {
        text_printf(&list, "%s%s", i > 0 ? ", " : "", names[i]);
    }
    const char *nearest = text_nearest(name, names, JEPSEN_MODEL_COUNT);
    err_input(err, err_suggest(MISTAKE_UNKNOWN_MODEL, nearest), "unknown model '%s'%s%s%s", name,
              nearest != NULL ? "; did you mean '" : "; available: ",
              nearest != NULL ? nearest : text_of(&list), nearest != NULL ? "'?" : "");
    text_release(&list);
    return false;
}

#define IN(model) (UINT32_C(1) << (model))
#define REGISTERS (IN(JEPSEN_REGISTER) | IN(JEPSEN_CAS_REGISTER) | IN(JEPSEN_MULTI_REGISTER))

const struct jepsen_request jepsen_requests[] = {
    {"r", SQ_STEP_READ, IN(JEPSEN_RW_REGISTER)},
    {"w", SQ_STEP_WRITE, IN(JEPSEN_RW_REGISTER)},
    {"read", SQ_STEP_READ, REGISTERS | IN(JEPSEN_RW_REGISTER) | IN(JEPSEN_COUNTER)},
    {"write", SQ_STEP_WRITE, REGISTERS | IN(JEPSEN_RW_REGISTER)},
    {"r", SQ_STEP_READ, IN(JEPSEN_MULTI_REGISTER)},
    {"w", SQ_STEP_WRITE, IN(JEPSEN_MULTI_REGISTER)},
    {"cas", SQ_STEP_COMPARE, IN(JEPSEN_CAS_REGISTER)},
    {"acquire", SQ_STEP_COMPARE, IN(JEPSEN_MUTEX)},
    {"release", SQ_STEP_COMPARE, IN(JEPSEN_MUTEX)},
    {"append", SQ_STEP_APPEND, IN(JEPSEN_APPEND) | IN(JEPSEN_LIST_APPEND)},
    {"r", SQ_STEP_LIST, IN(JEPSEN_LIST_APPEND)},
    {"read", SQ_STEP_LIST, IN(JEPSEN_APPEND) | IN(JEPSEN_SET) | IN(JEPSEN_LIST_APPEND)},
    {"add", SQ_STEP_INCLUDE, IN(JEPSEN_SET)},
    {"add", SQ_STEP_ADD, IN(JEPSEN_COUNTER)},
    {"enqueue", SQ_STEP_APPEND, IN(JEPSEN_QUEUE)},
    {"dequeue", SQ_STEP_TAKE, IN(JEPSEN_QUEUE)},
    {"drain", SQ_STEP_TAKE, IN(JEPSEN_QUEUE)},
    {"transfer", SQ_STEP_ADD, IN(JEPSEN_BANK)},
    {"read", SQ_STEP_READ, IN(JEPSEN_BANK)},
    {"send", SQ_STEP_APPEND, IN(JEPSEN_LOG)},
    {"poll", SQ_STEP_LIST, IN(JEPSEN_LOG)},
    {"generate", SQ_STEP_ID, IN(JEPSEN_UNIQUE_IDS)},
    {"get", SQ_STEP_READ, IN(JEPSEN_KV)},
    {"put", SQ_STEP_WRITE, IN(JEPSEN_KV)},
    {"append", SQ_STEP_ADD, IN(JEPSEN_KV)},
    {NULL, SQ_STEP_READ, 0},
};

const struct jepsen_request *jepsen_request_find(enum jepsen_model model, const struct edn *name)
{
    for (const struct jepsen_request *request = jepsen_requests; request->name != NULL; request++) {
        if ((request->models & IN(model)) != 0 && edn_is(name, request->name)) {
            return request;
        }
    }
    return NULL;
}

bool jepsen_is_log_control(const struct edn *name)
{
    return edn_is(name, "assign") || edn_is(name, "subscribe") || edn_is(name, "crash") ||
           edn_is(name, "debug-topic-partitions");
}
