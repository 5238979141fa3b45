/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/program_values.h"

#include "sim/base/json.h"
#include "sim/client/load.h"
#include "sim/client/workload.h"
#include "sim/host/node.h"
#include "sim/spec/check_kind.h"

#include <inttypes.h>
#include <stdio.h>

#define SHOWN_MAX 24 /* bytes of a value in a message */

/* Loads can share keys, so the first one has the record of all. NULL: the run has no load. */
static struct values *values_of(struct sq_env *env)
{
    const struct world *world = node_of(env)->world;
    if (world->load_count == 0) {
        return NULL;
    }
    struct values *values = &load_workload(world->loads[0])->stored;
    for (uint32_t i = 0; values->keys.count == 0 && i < world->load_count; i++) {
        values->has_sums |= (spec_load_steps(&world->spec->loads[i]) >> SQ_STEP_ADD & 1) != 0;
    }
    return values;
}

/* NULL: a model has made up the number. */
static const struct spec_load *writer_of(struct sq_env *env, uint64_t number)
{
    const struct run_spec *spec = node_of(env)->world->spec;
    const uint64_t load = number >> WORKLOAD_ORDINAL_BITS;
    return load < spec->load_count ? &spec->loads[load] : NULL;
}

static struct value record(struct sq_env *env, struct value value)
{
    struct values *values = values_of(env);
    const uint32_t digit_count = value_digit_count(value.number);
    value.size = value.size > digit_count ? value.size : digit_count;
    if (values != NULL) {
        values_on_send(values, &value);
    }
    return value;
}

struct value program_value_padded(struct sq_env *env, const struct sq_step *step, uint32_t size)
{
    const struct spec_load *load = writer_of(env, step->value);
    const bool is_repeated = load != NULL && load->value_format == SPEC_VALUES_NUMBER;
    return record(env, (struct value){step->key, step->value, size,
                                      is_repeated ? VALUE_REPEATED : VALUE_LETTERS});
}

bool program_value_as_text(struct sq_env *env, const struct sq_step *step, struct value *value)
{
    const struct spec_load *load = writer_of(env, step->value);
    if (load == NULL || load->value_format != SPEC_VALUES_TEXT || step->value == 0) {
        return false;
    }
    *value = record(env, (struct value){step->key, step->value, load->value_bytes, VALUE_WORD});
    return true;
}

bool program_values_have_text(struct sq_env *env)
{
    const struct run_spec *spec = node_of(env)->world->spec;
    bool has_text = false;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        has_text |= spec->loads[i].value_format == SPEC_VALUES_TEXT;
    }
    return has_text;
}

bool program_value_is_delete(struct sq_env *env, const struct sq_step *step)
{
    return step->kind == SQ_STEP_WRITE && step->value == 0 &&
           spec_has_deletes(node_of(env)->world->spec);
}

bool program_value_is_within(const char *text)
{
    return value_is_within(text);
}

static void report(struct sq_env *env, const char *server, uint64_t key, struct sq_buffer bytes,
                   const struct value_reading *reading)
{
    char shown[4 * SHOWN_MAX + 1] = "";
    char text[384];
    for (size_t i = 0, at = 0; i < SHOWN_MAX && reading->offset + i < bytes.size; i++) {
        const unsigned char byte = ((const unsigned char *)bytes.data)[reading->offset + i];
        at += (size_t)snprintf(shown + at, 5, byte < ' ' || byte > '~' ? "\\x%02x" : "%c", byte);
    }
    const char *more = reading->offset + SHOWN_MAX < bytes.size ? "..." : "";
    const size_t at =
        (size_t)snprintf(text, sizeof(text), "%.64s returned a corrupt value for key %" PRIu64 ": ",
                         server != NULL ? server : env->name, key);
    if (reading->state == VALUE_UNWRITTEN) {
        (void)snprintf(text + at, sizeof(text) - at, "no client wrote `%s%s` to that key", shown,
                       more);
    } else if (reading->offset == bytes.size) {
        (void)snprintf(text + at, sizeof(text) - at,
                       "value %" PRIu64 " ends after %zu of its %" PRIu32 " bytes", reading->number,
                       bytes.size, reading->size_sent);
    } else {
        (void)snprintf(text + at, sizeof(text) - at,
                       "value %" PRIu64 " (%" PRIu32
                       " bytes) differs at offset %zu, where it has `%s%s`",
                       reading->number, reading->size_sent, reading->offset, shown, more);
    }
    env->trace->always(env, false, SPEC_VALUES_CHECK, text);
}

static bool read_from(struct sq_env *env, const char *server, uint64_t key, struct sq_buffer bytes,
                      uint64_t *number)
{
    static const struct values none;
    const struct values *values = values_of(env);
    const struct value_reading reading =
        values_compare(values != NULL ? values : &none, key, bytes);
    if (reading.state == VALUE_INTACT) {
        env->trace->always(env, true, SPEC_VALUES_CHECK, NULL);
    } else if (reading.state != VALUE_FOREIGN) {
        report(env, server, key, bytes, &reading);
    }
    *number = reading.has_number ? reading.number : PROGRAM_VALUE_UNREADABLE;
    return reading.has_number || reading.state != VALUE_FOREIGN;
}

bool program_value_read(struct sq_env *env, uint64_t key, struct sq_buffer bytes, uint64_t *number)
{
    return read_from(env, NULL, key, bytes, number);
}

bool program_value_read_json(struct sq_env *env, const char *server, uint64_t key, const char *json,
                             uint64_t *number)
{
    if (json == NULL || (*json != '"' && !json_integer(json, number))) {
        return false;
    }
    if (*json != '"' && !program_values_have_text(env)) {
        return true;
    }
    const size_t room = 3 * json_length(json) + VALUE_DIGITS_MAX; /* "\n" may become "\u000a" */
    char *text = env->mem->alloc(env, room);
    if (*json == '"') {
        json_display(json, text, room);
    } else {
        (void)snprintf(text, room, "%" PRId64, (int64_t)*number);
    }
    const bool is_value =
        read_from(env, server, key, (struct sq_buffer){text, strlen(text)}, number);
    env->mem->free(env, text);
    return is_value;
}
