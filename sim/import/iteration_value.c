/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The values and operators of a script (iteration.h). */
#include "sim/import/iteration.h"

#include "sim/base/base.h"
#include "sim/import/script.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define TEXT_BYTES_MAX (1 << 20)
#define NUMBER_MAX     1e15 /* JavaScript prints all digits of smaller integers */

struct value *value_new(struct iteration *run, enum value_kind kind, struct range source)
{
    struct value *value = arena_alloc(run->arena, sizeof(*value));
    *value =
        (struct value){.kind = kind, .source = source, .text = "", .is_shared = !run->is_running};
    run->steps++;
    return value;
}

static bool is_in_range(double number)
{
    return number > -NUMBER_MAX && number < NUMBER_MAX;
}

struct value *value_number(struct iteration *run, double number, struct range source)
{
    struct value *value =
        value_new(run, is_in_range(number) ? VALUE_NUMBER : VALUE_UNKNOWN, source);
    value->number = value->number_max = number == 0 ? 0 : number;
    return value;
}

struct value *value_text(struct iteration *run, enum value_kind kind, const char *text,
                         struct range source)
{
    struct value *value = value_new(run, kind, source);
    value->text = strlen(text) <= TEXT_BYTES_MAX ? text : SCRIPT_UNKNOWN;
    return value;
}

/* ------------------------------------------------------------------------------------- members */

static bool has_members(const struct value *value)
{
    return value->kind == VALUE_LIST || value->kind == VALUE_OBJECT;
}

struct member *value_find(struct iteration *run, const struct value *object, const char *key)
{
    run->steps += object->count / 64;
    for (struct member *member = object->first; member != NULL; member = member->next) {
        if (strcmp(member->key, key) == 0) {
            return member;
        }
    }
    return NULL;
}

void value_put(struct iteration *run, struct value *object, const char *key, struct value *value)
{
    struct member *member = key == NULL ? NULL : value_find(run, object, key);
    if (member == NULL) {
        member = arena_alloc(run->arena, sizeof(*member));
        member->key = key != NULL ? key : arena_printf(run->arena, "%" PRIu32, object->count);
        *(object->last == NULL ? &object->first : &object->last->next) = member;
        object->last = member;
        object->count++;
        run->steps++;
    }
    member->value = value;
}

struct value *value_lose(struct iteration *run, struct value *value, struct range source)
{
    struct value *lost = value_new(run, VALUE_UNKNOWN, source);
    bool is_foreign = value->kind == VALUE_FOREIGN;
    if (value->is_open || !iteration_descend(run, source.begin)) {
        return lost;
    }
    const struct token *doubt = iteration_suspect(run, source.begin);
    if (value->kind == VALUE_FUNCTION || value->kind == VALUE_NAMED) {
        struct value *result = iteration_call(run, value, lost, source);
        value->is_open = true;
        is_foreign = value_lose(run, result, source)->kind == VALUE_FOREIGN;
    }
    value->is_open = true;
    for (const struct member *member = value->first; member != NULL; member = member->next) {
        is_foreign |= value_lose(run, member->value, source)->kind == VALUE_FOREIGN;
    }
    value->is_open = false;
    run->frame.doubts[JUMP_NONE] = doubt;
    run->depth--;
    return is_foreign ? value_new(run, VALUE_FOREIGN, source) : lost;
}

struct value *value_lose_both(struct iteration *run, struct value *one, struct value *other,
                              struct range source)
{
    struct value *lost = value_lose(run, one, source);
    struct value *other_lost = value_lose(run, other, source);
    return lost->kind == VALUE_FOREIGN ? lost : other_lost;
}

void value_forget(struct iteration *run, struct value *value)
{
    if (has_members(value)) {
        run->has_changed |= value->is_shared;
        *value = *value_lose(run, value, value->source);
    }
}

void value_assign(struct iteration *run, struct value *object, const char *key, struct value *value)
{
    const bool is_certain = iteration_doubt(run) == NULL && !(run->is_running && object->is_shared);
    const struct member *old = key == NULL ? NULL : value_find(run, object, key);
    const bool fits = object->kind == VALUE_OBJECT || old != NULL || (key == NULL && is_certain);
    if (!has_members(object) || !fits) {
        value_forget(run, object);
        if (value_lose(run, value, value->source)->kind == VALUE_FOREIGN &&
            object->kind == VALUE_UNKNOWN) {
            object->kind = VALUE_FOREIGN;
        }
        return;
    }
    if (!is_certain) {
        const enum value_kind kind = old != NULL ? old->value->kind : VALUE_NULL;
        value = value_lose_both(run, old != NULL ? old->value : value, value, value->source);
        run->has_changed |= object->is_shared && kind != value->kind;
    }
    value_put(run, object, key, value);
}

struct value *value_get(struct iteration *run, struct value *object, struct value *key,
                        struct range source)
{
    const char *name = value_string(run, key);
    if (value_is_known(key) && object->kind == VALUE_NAMED) {
        return value_text(run, VALUE_NAMED, arena_printf(run->arena, "%s.%s", object->text, name),
                          source);
    }
    if (!value_is_known(key) || !has_members(object)) {
        return value_lose(run, object, source);
    }
    if (object->kind == VALUE_LIST && strcmp(name, "length") == 0) {
        return value_number(run, object->count, source);
    }
    const struct member *member = value_find(run, object, name);
    return member != NULL ? member->value : value_text(run, VALUE_NULL, "undefined", source);
}

/* --------------------------------------------------------------------------------- conversions */

bool value_is_known(const struct value *value)
{
    return value->kind == VALUE_NULL || value->kind == VALUE_BOOLEAN ||
           value->kind == VALUE_NUMBER ||
           (value->kind == VALUE_STRING && strstr(value->text, SCRIPT_UNKNOWN) == NULL);
}

const char *value_string(struct iteration *run, const struct value *value)
{
    run->steps += (uint32_t)(strlen(value->text) / 32);
    if (value->kind == VALUE_BOOLEAN) {
        return value->number != 0 ? "true" : "false";
    }
    for (int digits = 15; value->kind == VALUE_NUMBER; digits++) {
        const char *text = arena_printf(run->arena, "%.*g", digits, value->number);
        if (digits == 17 || strtod(text, NULL) == value->number) {
            return text;
        }
    }
    return value->kind == VALUE_STRING || value->kind == VALUE_NULL ? value->text : SCRIPT_UNKNOWN;
}

enum truth value_truth(const struct iteration *run, const struct value *value)
{
    const bool is_object = has_members(value) || value->kind == VALUE_FUNCTION;
    /* Code in doubt is visited only briefly, so its values are not those of every pass. */
    if (iteration_doubt(run) != NULL || !(is_object || value_is_known(value))) {
        return TRUTH_UNKNOWN;
    }
    return is_object || value->number != 0 || (value->kind == VALUE_STRING && *value->text != '\0')
               ? TRUTH_YES
               : TRUTH_NO;
}

const struct yaml_node *value_node(struct iteration *run, struct value *value)
{
    const struct token *first = value->source.begin;
    const struct spec_place place = {run->path, first->line, first->column};
    if (value_is_known(value)) {
        struct yaml_node *node = yaml_scalar_new(
            run->arena, place, value->kind == VALUE_NULL ? "null" : value_string(run, value));
        node->is_plain = value->kind != VALUE_STRING;
        return node;
    }
    if (!has_members(value) || value->is_open || !iteration_descend(run, first)) {
        return token_computed(run->arena, run->path, value->source);
    }
    const struct yaml_node **keys = (const struct yaml_node **)arena_alloc_array(
        run->arena, (2 * (size_t)value->count) + 1, sizeof(*keys));
    const struct yaml_node **items = keys + value->count;
    uint32_t count = 0;
    value->is_open = true;
    for (const struct member *member = value->first; member != NULL; member = member->next) {
        const struct value *item = member->value;
        if (value->kind == VALUE_LIST || item->kind != VALUE_NULL || *item->text == 'n') {
            items[count] = value_node(run, member->value);
            keys[count] = yaml_scalar_new(run->arena, items[count]->place, member->key);
            count++;
        }
    }
    value->is_open = false;
    run->steps += count;
    run->depth--;
    return value->kind == VALUE_LIST ? yaml_sequence_new(run->arena, place, items, count)
                                     : yaml_mapping_new(run->arena, place, keys, items, count);
}

/* ----------------------------------------------------------------------------------- operators */

static double calculate(char sign, double left, double right)
{
    if (sign == '%') {
        const double quotient = left / right;
        return is_in_range(quotient) ? left - (right * (double)(int64_t)quotient) : NUMBER_MAX;
    }
    return sign == '+'   ? left + right
           : sign == '-' ? left - right
           : sign == '*' ? left * right
                         : left / right;
}

/* Only operators that keep the mean of a random number halfway between its ends give a result. */
static struct value *arithmetic(struct iteration *run, char sign, const struct value *left,
                                const struct value *right, struct range source)
{
    const bool is_left_random = left->kind == VALUE_RANDOM;
    const bool is_right_random = right->kind == VALUE_RANDOM;
    if (!is_left_random && !is_right_random) {
        return value_number(run, calculate(sign, left->number, right->number), source);
    }
    const double one = calculate(sign, left->number, right->number);
    const double other = calculate(sign, left->number_max, right->number_max);
    if (sign == '%' || (is_right_random && (sign == '/' || (is_left_random && sign != '+'))) ||
        !is_in_range(one) || !is_in_range(other)) {
        return value_new(run, VALUE_UNKNOWN, source);
    }
    struct value *random = value_new(run, VALUE_RANDOM, source);
    random->number = one < other ? one : other;
    random->number_max = one < other ? other : one;
    random->is_whole = left->is_whole || right->is_whole;
    return random;
}

/* Values of different kinds are compared only for strict equality, and with null. */
static struct value *compare(struct iteration *run, const struct token *sign,
                             const struct value *left, const struct value *right,
                             struct range source)
{
    const bool is_equality = token_is(sign, "== != === !==");
    const bool has_null = left->kind == VALUE_NULL || right->kind == VALUE_NULL;
    const bool is_alike = left->kind == right->kind;
    const bool is_strict = sign->length == 3;
    if (!(is_alike && !has_null) && !(is_equality && (is_strict || has_null))) {
        return value_new(run, VALUE_UNKNOWN, source);
    }
    const int order = !is_alike                ? 1
                      : has_null && !is_strict ? 0
                      : has_null || left->kind == VALUE_STRING
                          ? strcmp(left->text, right->text)
                          : (left->number > right->number) - (left->number < right->number);
    struct value *result = value_new(run, VALUE_BOOLEAN, source);
    result->number = token_is(sign, order < 0   ? "< <= != !=="
                                    : order > 0 ? "> >= != !=="
                                                : "<= >= == ===");
    return result;
}

struct value *value_combine(struct iteration *run, const struct token *sign, struct value *left,
                            struct value *right, struct range source)
{
    const bool are_numbers = (left->kind == VALUE_NUMBER || left->kind == VALUE_RANDOM) &&
                             (right->kind == VALUE_NUMBER || right->kind == VALUE_RANDOM);
    if (are_numbers && token_is(sign, "+ - * / % += -= *= /= %= ++ --")) {
        return arithmetic(run, *sign->text, left, right, source);
    }
    if (token_is(sign, "+ +=") && (left->kind == VALUE_STRING || right->kind == VALUE_STRING)) {
        const char *text =
            arena_printf(run->arena, "%s%s", value_string(run, left), value_string(run, right));
        return value_text(run, VALUE_STRING, text, source);
    }
    if (token_is(sign, "< > <= >= == != === !==") && value_is_known(left) &&
        value_is_known(right)) {
        return compare(run, sign, left, right, source);
    }
    return value_lose_both(run, left, right, source);
}
