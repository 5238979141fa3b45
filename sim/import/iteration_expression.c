/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Evaluates the expressions of a script (iteration.h). An expression is split at the operator that
 * binds least. */
#include "sim/import/iteration.h"

#include "sim/base/base.h"
#include "sim/import/script.h"

#include <stdlib.h>
#include <string.h>

static const char assignments[] = "= += -= *= /= %= **= ||= &&= ?\?= |= &= ^=";

static struct value *word_of(struct iteration *run, const struct token *token)
{
    return value_text(run, VALUE_STRING, token_text(run->arena, token),
                      (struct range){token, token + 1});
}

/* The scope that has the variable, or else that of the file. */
static struct value *scope_of(struct iteration *run, const char *name)
{
    struct value *scope = run->frame.scope;
    while (scope->outer != NULL && value_find(run, scope, name) == NULL) {
        scope = scope->outer;
    }
    return scope;
}

static struct value *variable(struct iteration *run, const struct token *token)
{
    const char *name = token_text(run->arena, token);
    const struct member *member = value_find(run, scope_of(run, name), name);
    const struct range source = {token, token + 1};
    return member != NULL                      ? member->value
           : token_is(token, "this arguments") ? value_new(run, VALUE_FOREIGN, source)
                                               : value_text(run, VALUE_NAMED, name, source);
}

struct value *iteration_skip(struct iteration *run, struct range range)
{
    struct value *lost = value_new(run, VALUE_UNKNOWN, range);
    const struct token *doubt = iteration_suspect(run, range.begin);
    for (const struct token *at = range.begin; at < range.end; at++) {
        if (at->kind != TOKEN_WORD || (at > range.begin && token_is(at - 1, ". ?."))) {
            continue;
        }
        const char *name = token_text(run->arena, at);
        struct value *scope = scope_of(run, name);
        const struct member *member = value_find(run, scope, name);
        if (member != NULL && member->value->kind == VALUE_FOREIGN) {
            lost = iteration_call(run, member->value, lost, range);
        } else if (member != NULL) {
            value_forget(run, member->value);
            value_assign(run, scope, name, lost);
        }
    }
    run->frame.doubts[JUMP_NONE] = doubt;
    return lost;
}

/* ------------------------------------------------------------------------------------ literals */

/* The value of the code within `${}`. */
static struct value *substitute(struct iteration *run, const struct token *token, const char *code)
{
    struct vec tokens;
    vec_init(&tokens, sizeof(struct token), UINT32_MAX);
    const bool is_paired = token_split(code, &tokens) == 0;
    struct token *copy = arena_memdup(run->arena, tokens.items, tokens.count * sizeof(*copy));
    const struct range range = {copy, copy + tokens.count - TOKEN_LOOKAHEAD};
    for (uint32_t i = 0; i < tokens.count; i++) {
        copy[i].line = token->line;
        copy[i].column = token->column;
    }
    run->steps += tokens.count;
    vec_release(&tokens);
    return is_paired ? iteration_evaluate(run, range) : iteration_skip(run, range);
}

static struct value *template_of(struct iteration *run, const struct token *token)
{
    const struct range source = {token, token + 1};
    const char *end = token->text + token->length - 1;
    const char *at = token->text + 1;
    struct text text;
    text_init(&text);
    while (at < end) {
        const char *open = at;
        while (open < end && strncmp(open, "${", 2) != 0) {
            open += *open == '\\' && open + 1 < end ? 2 : 1;
        }
        const char *plain = token_unescape(run->arena, at, (size_t)(open - at));
        text_add(&text, plain != NULL ? plain : SCRIPT_UNKNOWN);
        at = open + 2;
        for (uint32_t depth = 0; at < end && (*at != '}' || depth > 0); at++) {
            depth += (uint32_t)(*at == '{') - (uint32_t)(*at == '}');
        }
        if (at < end) {
            const char *code = arena_strndup(run->arena, open + 2, (size_t)(at++ - open - 2));
            text_add(&text, value_string(run, substitute(run, token, code)));
        }
    }
    return value_text(run, VALUE_STRING, text_finish(&text, run->arena), source);
}

static struct value *literal(struct iteration *run, const struct token *token)
{
    const struct range source = {token, token + 1};
    if (token->kind == TOKEN_COMPUTED) {
        return *token->text == '`' ? template_of(run, token)
                                   : value_new(run, VALUE_UNKNOWN, source);
    }
    const char *text = token_text(run->arena, token);
    char *end = NULL;
    if (token->kind == TOKEN_NUMBER) {
        const double number = strtod(text, &end);
        return *end == '\0' ? value_number(run, number, source)
                            : value_new(run, VALUE_UNKNOWN, source);
    }
    if (token_is(token, "true false")) {
        struct value *value = value_new(run, VALUE_BOOLEAN, source);
        value->number = token_is(token, "true");
        return value;
    }
    return value_text(run, token->kind == TOKEN_STRING ? VALUE_STRING : VALUE_NULL,
                      text != NULL ? text : SCRIPT_UNKNOWN, source);
}

/* Adds the members of `from`. An unknown one makes the whole collection unknown. */
static void spread(struct iteration *run, struct value *to, struct value *from)
{
    if (from->kind != to->kind && from->kind != VALUE_NULL) {
        *to = *value_lose_both(run, to, from, to->source);
        return;
    }
    for (const struct member *member = from->first; member != NULL; member = member->next) {
        value_put(run, to, to->kind == VALUE_LIST ? NULL : member->key, member->value);
    }
}

static void add_member(struct iteration *run, struct value *to, struct value *key,
                       struct value *value)
{
    if ((to->kind == VALUE_LIST || to->kind == VALUE_OBJECT) &&
        (key == NULL || value_is_known(key))) {
        value_put(run, to, key == NULL ? NULL : value_string(run, key), value);
    } else {
        *to = *value_lose_both(run, to, value, to->source);
    }
}

/* The items of an array, or the arguments of a call. */
static struct value *list_of(struct iteration *run, const struct token *bracket)
{
    struct value *list = value_new(run, VALUE_LIST, (struct range){bracket, token_skip(bracket)});
    for (const struct token *at = bracket + 1; at < bracket + bracket->span;) {
        const struct range item = {at, token_until(at, bracket + bracket->span, ",")};
        if (token_is(at, "...")) {
            spread(run, list, iteration_evaluate(run, (struct range){at + 1, item.end}));
        } else {
            add_member(run, list, NULL, iteration_evaluate(run, item));
        }
        at = item.end + 1;
    }
    return list;
}

static struct value *function_of(struct iteration *run, struct range source)
{
    struct value *function = value_new(run, VALUE_FUNCTION, source);
    function->outer = run->frame.scope;
    return function;
}

struct value *iteration_object(struct iteration *run, const struct token *brace)
{
    const struct token *close = brace + brace->span;
    struct value *object = value_new(run, VALUE_OBJECT, (struct range){brace, close + 1});
    for (const struct token *at = brace + 1; at < close; at += token_is(at, ", ;") ? 1 : 0) {
        while (token_is(at, "async static public private") && at[1].kind == TOKEN_WORD) {
            at++;
        }
        const struct token *next = token_skip(at);
        struct range item = {at, token_until(at, close, ", ;")};
        if (at == item.end) {
            continue;
        }
        struct value *key = token_is(at, "[")          ? iteration_evaluate(run, token_inside(at))
                            : at->kind == TOKEN_STRING ? literal(run, at)
                                                       : word_of(run, at);
        if (token_is(at, "...")) {
            spread(run, object, iteration_evaluate(run, (struct range){next, item.end}));
        } else if (token_is(next, "(") && token_until(next, close, "{") < close) {
            item.end = token_skip(token_until(next, close, "{"));
            add_member(run, object, key, function_of(run, (struct range){next, item.end}));
        } else if (token_is(next, ": =") || next == item.end) {
            const struct range value = {next == item.end ? at : next + 1, item.end};
            add_member(run, object, key, iteration_evaluate(run, value));
        } else {
            spread(run, object, iteration_skip(run, item));
        }
        at = item.end;
    }
    return object;
}

/* NULL: the range is no function. */
static struct value *function_in(struct iteration *run, struct range range)
{
    const struct token *at = range.begin + (token_is(range.begin, "async") ? 1 : 0);
    if (token_is(at, "function")) {
        at = token_until(at, range.end, "(");
        const struct token *body = token_until(at, range.end, "{");
        return body < range.end && token_skip(body) == range.end
                   ? function_of(run, (struct range){at, range.end})
                   : NULL;
    }
    const struct token *next = token_skip(at);
    const bool has_arrow = next < range.end && token_is(next, token_is(at, "(") ? "=> :" : "=>") &&
                           token_until(next, range.end, "=>") < range.end;
    return has_arrow ? function_of(run, (struct range){at, range.end}) : NULL;
}

/* ---------------------------------------------------------------------------- members and calls */

static struct value *primary(struct iteration *run, const struct token *at)
{
    if (token_is(at, "(")) {
        return iteration_evaluate(run, token_inside(at));
    }
    if (token_is(at, "[ {")) {
        return token_is(at, "[") ? list_of(run, at) : iteration_object(run, at);
    }
    return at->kind == TOKEN_WORD && !token_is(at, "true false null undefined") ? variable(run, at)
                                                                                : literal(run, at);
}

/* A class is an object with its methods, so an instance starts as a copy. */
static struct value *construct(struct iteration *run, struct value *class, struct value *arguments,
                               struct range source)
{
    if (class->kind != VALUE_OBJECT) {
        struct value *result = iteration_call(run, class, arguments, source);
        return class->kind == VALUE_FUNCTION          ? value_new(run, VALUE_FOREIGN, source)
               : strstr(class->text, "/grpc") != NULL ? class
                                                      : result;
    }
    struct value *object = value_new(run, VALUE_OBJECT, source);
    spread(run, object, class);
    if (value_find(run, object, "constructor") != NULL) {
        iteration_method(run, object, value_text(run, VALUE_STRING, "constructor", source),
                         arguments, source);
    }
    return object;
}

/* a.b[c](d) */
static struct value *chain(struct iteration *run, struct range range)
{
    bool is_new = token_is(range.begin, "new");
    const struct token *at = range.begin + (is_new ? 1 : 0);
    if (at == range.end || (at->kind == TOKEN_SIGN && at->span == 0) ||
        token_is(at, "function class")) {
        return iteration_skip(run, range);
    }
    struct value *value = primary(run, at);
    for (at = token_skip(at); at < range.end; at = token_skip(at)) {
        struct value *key = NULL;
        if (token_is(at, ". ?.") && at[1].kind == TOKEN_WORD) {
            key = word_of(run, ++at);
        } else if (token_is(at, "[")) {
            key = iteration_evaluate(run, token_inside(at));
        }
        const bool is_method =
            key != NULL && !is_new && token_is(token_skip(at), "(") && token_skip(at) < range.end;
        at = is_method ? token_skip(at) : at;
        const struct range source = {range.begin, token_skip(at)};
        if (is_method) {
            value = iteration_method(run, value, key, list_of(run, at), source);
        } else if (key != NULL) {
            value = value_get(run, value, key, source);
        } else if (token_is(at, "(")) {
            value = (is_new ? construct : iteration_call)(run, value, list_of(run, at), source);
            is_new = false;
        } else if (*at->text == '`' && strcmp(value->text, "k6/http.url") == 0) {
            value = literal(run, at);
        } else if (!token_is(at, "! ?.")) {
            return iteration_skip(run, range);
        }
    }
    return value;
}

/* ----------------------------------------------------------------------------------- operators */

/* `right` is NULL for an increment or a decrement. */
static struct value *assign(struct iteration *run, struct range target, const struct token *sign,
                            struct value *right)
{
    const struct token *last = target.begin;
    while (last < target.end && token_skip(last) < target.end) {
        last = token_skip(last);
    }
    const bool is_variable = last == target.begin && last < target.end && last->kind == TOKEN_WORD;
    const bool is_index = last > target.begin && token_is(last, "[");
    if (!is_variable && !is_index && !(last > target.begin + 1 && token_is(last - 1, "."))) {
        struct value *lost = iteration_skip(run, target);
        return right == NULL ? lost : value_lose(run, right, target);
    }
    struct value *key = is_index ? iteration_evaluate(run, token_inside(last)) : word_of(run, last);
    struct value *object =
        is_variable
            ? scope_of(run, key->text)
            : iteration_evaluate(run, (struct range){target.begin, is_index ? last : last - 1});
    struct value *old = token_is(sign, "=") ? NULL : value_get(run, object, key, target);
    struct value *value =
        old == NULL ? right
                    : value_combine(run, sign, old,
                                    right != NULL ? right : value_number(run, 1, target), target);
    if (!value_is_known(key)) {
        value_forget(run, object);
    }
    value_assign(run, object, value_string(run, key), value);
    return right == NULL && sign == target.end ? old : value;
}

/* Does a scenario's option `env` set this variable? */
static bool is_set_by_scenario(struct iteration *run, const char *name)
{
    for (const struct token *at = run->tokens; at->kind != TOKEN_END; at++) {
        const bool is_env = token_is(at, "env 'env' \"env\"") && token_is(at + 1, ":");
        for (uint32_t i = 3; is_env && i < at[2].span + 2; i++) {
            const char *text = token_text(run->arena, &at[i]);
            if (text != NULL && strcmp(text, name) == 0) {
                return true;
            }
        }
        if (is_env && !token_is(at + 2, "{")) {
            return !token_is(at + 2, "__ENV") && at[2].kind == TOKEN_WORD;
        }
        run->steps += (at - run->tokens) % 64 == 0 ? 1 : 0;
    }
    return false;
}

/* `__ENV.NAME || DEFAULT` gives the default, as in k6 without the variable. */
static struct value *logical(struct iteration *run, struct range range, const struct token *sign)
{
    struct value *left = iteration_evaluate(run, (struct range){range.begin, sign});
    const struct range right = {sign + 1, range.end};
    const enum truth truth = value_truth(run, left);
    if (left->kind == VALUE_NAMED && !token_is(sign, "&&") && text_glob("__ENV.*", left->text) &&
        !is_set_by_scenario(run, left->text + strlen("__ENV."))) {
        return iteration_evaluate(run, right);
    }
    if (truth != TRUTH_UNKNOWN) {
        const bool needs_right = token_is(sign, "??")
                                     ? left->kind == VALUE_NULL
                                     : (truth == TRUTH_YES) == token_is(sign, "&&");
        return needs_right ? iteration_evaluate(run, right) : left;
    }
    const struct token *doubt = iteration_suspect(run, sign);
    struct value *value = value_lose_both(run, left, iteration_evaluate(run, right), range);
    run->frame.doubts[JUMP_NONE] = doubt;
    return value;
}

static struct value *choose(struct iteration *run, struct range range, const struct token *sign)
{
    const struct token *colon = sign;
    for (uint32_t open = 1; open > 0 && colon < range.end;) {
        colon = token_until(colon + 1, range.end, "? :");
        open = token_is(colon, "?") ? open + 1 : open - 1;
    }
    const struct range yes = {sign + 1, colon};
    const struct range no = {colon < range.end ? colon + 1 : colon, range.end};
    const enum truth truth =
        value_truth(run, iteration_evaluate(run, (struct range){range.begin, sign}));
    if (truth != TRUTH_UNKNOWN) {
        return iteration_evaluate(run, truth == TRUTH_YES ? yes : no);
    }
    const struct token *doubt = iteration_suspect(run, sign);
    struct value *first = iteration_evaluate(run, yes);
    struct value *value = value_lose_both(run, first, iteration_evaluate(run, no), range);
    run->frame.doubts[JUMP_NONE] = doubt;
    return value;
}

/* The last of the binary operators that bind least. NULL: there is none. */
static const struct token *weakest_sign(struct range range)
{
    static const char *const levels[] = {"|| ??",
                                         "&&",
                                         "| ^ &",
                                         "== != === !==",
                                         "< > <= >= in instanceof as satisfies",
                                         "<< >> >>>",
                                         "+ -",
                                         "* / %",
                                         "**"};
    const struct token *weakest = NULL;
    uint32_t lowest = ARRAY_COUNT(levels) - 1;
    for (const struct token *at = token_skip(range.begin); at < range.end && !token_is(at, "=>");
         at = token_skip(at)) {
        const bool follows_value = at[-1].kind != TOKEN_SIGN || token_is(at - 1, ") ] } ++ --");
        for (uint32_t level = 0; follows_value && level <= lowest; level++) {
            if (token_is(at, levels[level])) {
                weakest = at;
                lowest = level;
            }
        }
    }
    return weakest;
}

static struct value *unary(struct iteration *run, struct range range)
{
    const struct token *sign = range.begin;
    const struct range rest = {sign + 1, range.end};
    if (token_is(sign, "++ -- delete")) {
        return assign(run, rest, sign, NULL);
    }
    if (!token_is(sign, "! - + ~ await typeof void")) {
        return token_is(range.end - 1, "++ --")
                   ? assign(run, (struct range){sign, range.end - 1}, range.end - 1, NULL)
                   : chain(run, range);
    }
    struct value *value = iteration_evaluate(run, rest);
    const enum truth truth = value_truth(run, value);
    if (token_is(sign, "!") && truth != TRUTH_UNKNOWN) {
        value = value_new(run, VALUE_BOOLEAN, range);
        value->number = truth == TRUTH_NO;
        return value;
    }
    if (token_is(sign, "+ -") && value->kind == VALUE_NUMBER) {
        return value_combine(run, sign, value_number(run, 0, range), value, range);
    }
    return token_is(sign, "await") ? value : value_new(run, VALUE_UNKNOWN, range);
}

static struct value *operate(struct iteration *run, struct range range)
{
    const struct token *comma = token_until(range.begin, range.end, ",");
    if (comma < range.end) {
        iteration_evaluate(run, (struct range){range.begin, comma});
        return iteration_evaluate(run, (struct range){comma + 1, range.end});
    }
    struct value *function = function_in(run, range);
    if (function != NULL) {
        return function;
    }
    const struct token *question = token_until(range.begin, range.end, "? =>");
    const struct token *sign = token_until(range.begin, question, assignments);
    if (sign < question) {
        const struct token *doubt = run->frame.doubts[JUMP_NONE];
        if (token_is(sign, "||= &&= ?\?=")) {
            iteration_suspect(run, sign);
        }
        struct value *right = iteration_evaluate(run, (struct range){sign + 1, range.end});
        run->frame.doubts[JUMP_NONE] = doubt;
        return assign(run, (struct range){range.begin, sign}, sign, right);
    }
    if (question < range.end && token_is(question, "?")) {
        return choose(run, range, question);
    }
    sign = weakest_sign(range);
    if (sign == NULL) {
        return unary(run, range);
    }
    if (token_is(sign, "|| ?? &&")) {
        return logical(run, range, sign);
    }
    struct value *left = iteration_evaluate(run, (struct range){range.begin, sign});
    return token_is(sign, "as satisfies")
               ? left
               : value_combine(run, sign, left,
                               iteration_evaluate(run, (struct range){sign + 1, range.end}), range);
}

struct value *iteration_evaluate(struct iteration *run, struct range range)
{
    if (range.begin >= range.end || run->frame.jump != JUMP_NONE) {
        return value_text(run, VALUE_NULL, "undefined", range);
    }
    if (!iteration_descend(run, range.begin)) {
        return value_new(run, VALUE_UNKNOWN, range);
    }
    run->steps += (uint32_t)(range.end - range.begin) / 64;
    struct value *value = operate(run, range);
    run->depth--;
    return value;
}
