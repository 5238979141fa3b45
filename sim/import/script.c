/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/import/script.h"

#include "sim/import/iteration.h"
#include "sim/import/token.h"
#include "sim/input/convert.h"

#include <string.h>

#define STEPS_MAX 2000000

static const char options_key[] = "options"; /* its address identifies the tree of a script */

/* A top-level declaration. */
struct binding {
    const char *name; /* "default" for the default export */
    struct range value;
    bool is_exported;
    bool is_foreign; /* imported from another file of the user */
    bool is_changed; /* a later statement assigns to it, or to one of its members */
    bool is_open;    /* it is being evaluated */
    struct range change;
};

struct script {
    struct arena *arena;
    const char *path;
    struct vec tokens;
    struct vec bindings;
    uint32_t steps; /* limits the work on constants that refer to each other */
};

bool script_is_k6(const char *text)
{
    struct vec tokens;
    vec_init(&tokens, sizeof(struct token), UINT32_MAX);
    bool is_k6 = false;
    if (strstr(text, "export") != NULL) {
        (void)token_split(text, &tokens);
    }
    for (uint32_t i = 0; i + TOKEN_LOOKAHEAD < tokens.count && !is_k6; i++) {
        const struct token *at = vec_at(&tokens, i);
        is_k6 = (token_is(at, "export") && token_is(at + 2, "options function")) ||
                (token_is(at, "exports") && token_is(at + 2, "options")) ||
                (token_is(at, "from") && token_is(at + 1, "'k6' \"k6\" 'k6/http' \"k6/http\""));
    }
    vec_release(&tokens);
    return is_k6;
}

/* -------------------------------------------------------------------------------- declarations */

static const char *text_of_token(const struct script *script, const struct token *token)
{
    return arena_strndup(script->arena, token->text, token->length);
}

static struct binding *binding_named(const struct script *script, const char *name, size_t length)
{
    for (uint32_t i = 0; i < script->bindings.count; i++) {
        struct binding *binding = vec_at(&script->bindings, i);
        if (strncmp(binding->name, name, length) == 0 && binding->name[length] == '\0') {
            return binding;
        }
    }
    return NULL;
}

static struct binding *binding_of(const struct script *script, const struct token *token)
{
    return token->kind == TOKEN_WORD ? binding_named(script, token->text, token->length) : NULL;
}

static const struct token *bind(struct script *script, const char *name, const struct token *value,
                                bool is_exported)
{
    const struct binding binding = {
        .name = name, .value = {value, token_expression_end(value)}, .is_exported = is_exported};
    vec_append(&script->bindings, &binding);
    return binding.value.end;
}

/* import { a, b as c } from './file.js' */
static const struct token *read_import(struct script *script, const struct token *at)
{
    const struct token *file = at;
    while (file->kind != TOKEN_STRING && file->kind != TOKEN_END) {
        file++;
    }
    for (; at < file && file->kind == TOKEN_STRING && strchr("./", file->text[1]) != NULL; at++) {
        if (at->kind == TOKEN_WORD && !token_is(at, "as from type") && !token_is(at + 1, "as")) {
            const struct binding binding = {
                .name = text_of_token(script, at), .value = {at, at + 1}, .is_foreign = true};
            vec_append(&script->bindings, &binding);
        }
    }
    return file;
}

/* export { a, b as options } */
static void read_export_list(struct script *script, const struct token *brace)
{
    for (const struct token *at = brace + 1; at < brace + brace->span; at++) {
        struct binding *binding = binding_of(script, at);
        if (token_is(at + 1, "as")) {
            const struct binding alias = {
                .name = text_of_token(script, at + 2), .value = {at, at + 1}, .is_exported = true};
            vec_append(&script->bindings, &alias);
            at += 2;
        } else if (binding != NULL) {
            binding->is_exported = true;
        } else if (at->kind == TOKEN_WORD) {
            const struct binding other = {.name = text_of_token(script, at),
                                          .value = {at, at + 1},
                                          .is_exported = true,
                                          .is_foreign = true};
            vec_append(&script->bindings, &other);
        }
    }
}

/* const a = 1, b: Type = 2 */
static const struct token *read_variables(struct script *script, const struct token *at,
                                          bool is_exported)
{
    do {
        const struct token *name = at + 1;
        for (at = name;
             at->kind != TOKEN_END && at->line == name->line && !token_is(at, "= , ;");) {
            at = token_skip(at);
        }
        if (token_is(at, "=")) {
            at = bind(script, text_of_token(script, name), at + 1, is_exported);
        }
    } while (token_is(at, ","));
    return at;
}

static void read_declarations(struct script *script)
{
    const struct token *at = script->tokens.items;
    while (at->kind != TOKEN_END) {
        const bool is_exported = token_is(at, "export");
        at += is_exported ? 1 : 0;
        at += token_is(at, "async") ? 1 : 0;
        if (token_is(at, "import")) {
            at = read_import(script, at + 1);
        } else if (token_is(at, "const let var")) {
            at = read_variables(script, at, is_exported);
        } else if (token_is(at, "function class") || (is_exported && token_is(at, "default"))) {
            const bool is_default = token_is(at, "default");
            at = bind(script, text_of_token(script, is_default ? at : at + 1),
                      at + (is_default ? 1 : 2), is_exported);
        } else if (token_is(at, "exports") && token_is(at + 1, ".") && token_is(at + 3, "=")) {
            at = bind(script, text_of_token(script, at + 2), at + 4, true);
        } else if (at->kind != TOKEN_END) {
            at = token_skip(at);
        }
    }
    for (at = script->tokens.items; at->kind != TOKEN_END; at = token_skip(at)) {
        if (token_is(at, "export") && token_is(at + 1, "{")) {
            read_export_list(script, at + 1);
        }
    }
}

/* Finds "name = ", "name.a[b] += ", "name++", "delete name.a" and "name.a.push(" outside the name's
 * declaration. */
static void find_changes(struct script *script)
{
    const struct token *first = script->tokens.items;
    for (const struct token *at = first; at->kind != TOKEN_END; at++) {
        struct binding *binding = binding_of(script, at);
        if (binding == NULL || (at > first && token_is(at - 1, ". const let var"))) {
            continue;
        }
        const struct token *next = at + 1;
        while (token_is(next, "[") || (token_is(next, ".") && !token_is(next + 2, "("))) {
            next = token_is(next, "[") ? token_skip(next) : next + 2;
        }
        const bool is_modified =
            token_is(next, "++ --") || (at > first && token_is(at - 1, "++ -- delete"));
        const bool is_assigned =
            token_is(next, "= += -= *= /= ||= ?\?=") && next + 1 != binding->value.begin;
        const bool is_merged = at >= first + 2 && token_is(at - 2, "assign");
        if (is_assigned || is_merged || is_modified ||
            (token_is(next, ".") && token_is(next + 1, "push"))) {
            binding->is_changed = true;
            binding->change = (struct range){at, token_expression_end(at)};
        }
    }
}

/* -------------------------------------------------------------------------------------- values */

static struct yaml_node *scalar_at(const struct script *script, const struct token *token,
                                   const char *text)
{
    const struct spec_place place = {script->path, token->line, token->column};
    struct yaml_node *node = yaml_scalar_new(script->arena, place, text);
    node->width = token->length;
    return node;
}

static const struct yaml_node *computed(const struct script *script, struct range range)
{
    return token_computed(script->arena, script->path, range);
}

static const struct yaml_node *literal(const struct script *script, const struct token *token)
{
    const bool is_string = token->kind == TOKEN_STRING;
    const char *text = token_text(script->arena, token);
    if (text == NULL) {
        return computed(script, (struct range){token, token + 1});
    }
    struct yaml_node *node = scalar_at(script, token, token_is(token, "undefined") ? "null" : text);
    node->is_plain = !is_string;
    return node;
}

static const struct yaml_node *value_of(struct script *script, struct range range, uint32_t depth);

static const struct yaml_node *with_member(struct script *script, const struct yaml_node *object,
                                           struct range member, uint32_t depth)
{
    const struct token *key = member.begin;
    if (token_is(key, "...")) {
        const struct yaml_node *spread =
            value_of(script, (struct range){key + 1, member.end}, depth);
        for (uint32_t i = 0; spread->kind == YAML_MAPPING && i < spread->count; i++) {
            object = yaml_with(script->arena, object, spread->keys[i], spread->items[i]);
        }
        script->steps += spread->count * object->count;
        if (spread->kind == YAML_MAPPING) {
            return object;
        }
    } else if (key->kind != TOKEN_SIGN && (key + 1 == member.end || token_is(key + 1, ":"))) {
        const struct range value = {key + 1 == member.end ? key : key + 2, member.end};
        return yaml_with(script->arena, object, literal(script, key),
                         value_of(script, value, depth));
    }
    const struct yaml_node *unknown = computed(script, member);
    return yaml_with(script->arena, object, unknown, unknown);
}

static const struct yaml_node *collection_of(struct script *script, const struct token *bracket,
                                             uint32_t depth)
{
    const struct spec_place place = {script->path, bracket->line, bracket->column};
    const struct yaml_node *node = token_is(bracket, "{")
                                       ? yaml_mapping_new(script->arena, place, NULL, NULL, 0)
                                       : yaml_sequence_new(script->arena, place, NULL, 0);
    for (const struct token *at = bracket + 1; at < bracket + bracket->span; at++) {
        const struct range part = {at, token_expression_end(at)};
        script->steps += node->count;
        if (script->steps > STEPS_MAX) {
            return computed(script, (struct range){bracket, token_skip(bracket)});
        }
        if (part.end > at && node->kind == YAML_MAPPING) {
            node = with_member(script, node, part, depth + 1);
        } else if (part.end > at) {
            node = convert_append(script->arena, node, value_of(script, part, depth + 1));
        }
        at = part.end;
    }
    return node;
}

/* NAME or NAME.a.b, where NAME is a constant of this file. NULL: it is something else. */
static const struct yaml_node *reference_of(struct script *script, struct range range,
                                            uint32_t depth)
{
    struct binding *binding = binding_of(script, range.begin);
    if (binding == NULL || binding->is_foreign || binding->is_changed || binding->is_open) {
        return NULL;
    }
    binding->is_open = true;
    const struct yaml_node *node = value_of(script, binding->value, depth + 1);
    binding->is_open = false;
    const struct token *at = range.begin + 1;
    for (; at + 1 < range.end && token_is(at, "."); at += 2) {
        node = yaml_find(node, text_of_token(script, at + 1));
    }
    return at == range.end ? node : NULL;
}

static const struct yaml_node *value_of(struct script *script, struct range range, uint32_t depth)
{
    const struct token *first = range.begin;
    if (range.end - first > 2 && token_is(range.end - 2, "as satisfies")) {
        range.end -= 2;
    }
    const bool is_one = token_skip(first) == range.end;
    const struct yaml_node *node = NULL;
    if (depth > YAML_DEPTH_MAX || ++script->steps > STEPS_MAX) {
        return computed(script, range);
    }
    if (is_one && token_is(first, "{ [")) {
        node = collection_of(script, first, depth);
    } else if (is_one && token_is(first, "(")) {
        node = value_of(script, (struct range){first + 1, range.end - 1}, depth + 1);
    } else if (is_one && (first->kind == TOKEN_STRING || first->kind == TOKEN_NUMBER ||
                          token_is(first, "true false null undefined"))) {
        node = literal(script, first);
    } else if (first < range.end) {
        node = reference_of(script, range, depth);
    }
    return node != NULL ? node : computed(script, range);
}

static const struct yaml_node *with_key(struct script *script, const struct yaml_node *mapping,
                                        const char *key, const struct yaml_node *value)
{
    return value == NULL ? mapping
                         : yaml_with(script->arena, mapping,
                                     yaml_scalar_new(script->arena, value->place, key), value);
}

bool script_is_tree(const struct yaml_node *document)
{
    return document->kind == YAML_MAPPING && document->count > 0 &&
           document->keys[0]->text == options_key;
}

static const struct yaml_node *read_script(struct script *script, bool has_requests,
                                           struct diag *diag)
{
    read_declarations(script);
    find_changes(script);
    const struct binding *options = binding_named(script, "options", strlen("options"));
    if (options == NULL || !options->is_exported) {
        diag_error(diag, (struct spec_place){script->path, 0, 0}, 1, MISTAKE_NOTHING_TO_IMPORT,
                   "the script has no 'export const options = {...}', so it does not define a "
                   "load. Add the options that you pass to k6 on the command line");
        return NULL;
    }
    const struct yaml_node *value = value_of(script, options->value, 0);
    if (value->kind != YAML_MAPPING) {
        diag_error(diag, value->place, 1, MISTAKE_COMPUTED_OPTIONS,
                   "the options are computed, or come from another file. Import the output of `k6 "
                   "inspect SCRIPT` instead");
        return NULL;
    }
    const struct yaml_node *root = with_key(script, NULL, options_key, value);
    if (options->is_changed) {
        root = with_key(script, root, "assignment", computed(script, options->change));
    }
    return with_key(
        script, root, "functions",
        iteration_read(script->path, script->tokens.items, has_requests, script->arena));
}

const struct yaml_node *script_parse(const char *path, const char *text, bool has_requests,
                                     struct arena *arena, struct diag *diag)
{
    struct script script = {.arena = arena, .path = path};
    vec_init(&script.tokens, sizeof(struct token), UINT32_MAX);
    vec_init(&script.bindings, sizeof(struct binding), UINT32_MAX);
    const uint32_t line = token_split(text, &script.tokens);
    const struct yaml_node *root = line == 0 ? read_script(&script, has_requests, diag) : NULL;
    if (line > 0) {
        diag_error(diag, (struct spec_place){path, line, 1}, 1, MISTAKE_INVALID_SCRIPT,
                   "a bracket in this line has no partner: correct the script, or import the "
                   "output of `k6 inspect SCRIPT`");
    }
    if (root != NULL && script.steps >= STEPS_MAX) {
        diag_error(diag, (struct spec_place){path, 0, 0}, 1, MISTAKE_FILE_TOO_LARGE,
                   "the script is too large to analyze: import the output of `k6 inspect SCRIPT`");
        root = NULL;
    }
    vec_release(&script.bindings);
    vec_release(&script.tokens);
    return root;
}
