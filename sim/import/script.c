/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/import/script.h"

#include "sim/import/token.h"
#include "sim/input/convert.h"

#include <string.h>

#define CALL_DEPTH_MAX   6
#define EXPRESSION_BYTES 80 /* shown of a computed value */
#define STEPS_MAX        2000000

static const char methods[] = "get post put patch del head options request asyncRequest batch";
static const char options_key[] = "options"; /* its address identifies the tree of a script */

struct range {
    const struct token *begin;
    const struct token *end;
};

/* A top-level declaration. */
struct binding {
    const char *name; /* "default" for the default export */
    struct range value;
    bool is_exported;
    bool is_foreign; /* imported from another file of the user */
    bool is_changed; /* a later statement assigns to it, or to one of its members */
    bool is_open;    /* it is being evaluated or scanned */
    struct range change;
};

struct script {
    struct arena *arena;
    const char *path;
    struct vec tokens;
    struct vec bindings;
    /* The names under which the script imports parts of k6, separated by spaces. */
    const char *sleeps;
    const char *modules; /* k6/http */
    const char *senders; /* functions of k6/http */
    uint32_t steps;      /* limits the work on constants and functions that refer to each other */
    bool has_requests;
    bool is_in_url; /* the string that is being read is one */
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

/* A statement may end without a semicolon, where a line begins with a word. */
static const struct token *expression_end(const struct token *at)
{
    const struct token *begin = at;
    while (at->kind != TOKEN_END && !token_is(at, ", ; ) ] }")) {
        const bool follows_value =
            at > begin && (at[-1].kind != TOKEN_SIGN || token_is(at - 1, ") ] }"));
        if (follows_value && at->kind == TOKEN_WORD &&
            (at->line > at[-1].line || token_is(at, "export"))) {
            break;
        }
        at = token_skip(at);
    }
    return at;
}

static const struct token *bind(struct script *script, const char *name, const struct token *value,
                                bool is_exported)
{
    const struct binding binding = {
        .name = name, .value = {value, expression_end(value)}, .is_exported = is_exported};
    vec_append(&script->bindings, &binding);
    return binding.value.end;
}

/* import h, { get, sleep as pause } from 'k6...' */
static void read_k6_names(struct script *script, const struct token *at, const struct token *file)
{
    const bool is_http = token_is(file, "'k6/http' \"k6/http\"");
    bool is_listed = false;
    for (; at < file; at++) {
        const struct token *name = token_is(at + 1, "as") ? at + 2 : at;
        const char **names = NULL;
        is_listed = is_listed || token_is(at, "{");
        if (token_is(at, "sleep")) {
            names = &script->sleeps;
        } else if (is_http && is_listed && token_is(at, methods)) {
            names = &script->senders;
        } else if (is_http && !is_listed && name->kind == TOKEN_WORD && !token_is(name, "from")) {
            names = &script->modules;
        }
        if (names != NULL) {
            *names = arena_printf(script->arena, "%s %s", text_of_token(script, name), *names);
        }
        at = name;
    }
}

/* import { a, b as c } from './file.js' */
static const struct token *read_import(struct script *script, const struct token *at)
{
    const struct token *file = at;
    while (file->kind != TOKEN_STRING && file->kind != TOKEN_END) {
        file++;
    }
    if (file->kind == TOKEN_STRING && strncmp(file->text + 1, "k6", 2) == 0) {
        read_k6_names(script, at, file);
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

static bool is_increment(const struct token *at)
{
    return token_is(at, "+ -") && at->text[1] == at->text[0];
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
        const bool is_modified = is_increment(next) || (at >= first + 2 && is_increment(at - 2)) ||
                                 (at > first && token_is(at - 1, "delete"));
        next += token_is(next, "+ - * /") && token_is(next + 1, "=") ? 1 : 0;
        const bool is_assigned = token_is(next, "=") && next + 1 != binding->value.begin;
        const bool is_merged = at >= first + 2 && token_is(at - 2, "assign");
        if (is_assigned || is_merged || is_modified ||
            (token_is(next, ".") && token_is(next + 1, "push"))) {
            binding->is_changed = true;
            binding->change = (struct range){at, expression_end(at)};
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
    const struct token *last = range.end > range.begin ? range.end - 1 : range.begin;
    const size_t length = (size_t)(last->text + last->length - range.begin->text);
    const bool is_long = length > EXPRESSION_BYTES;
    struct yaml_node *node =
        scalar_at(script, range.begin,
                  arena_printf(script->arena, "%.*s%s", is_long ? EXPRESSION_BYTES : (int)length,
                               range.begin->text, is_long ? "..." : ""));
    node->is_bad = true;
    return node;
}

static const struct yaml_node *literal(const struct script *script, const struct token *token)
{
    const bool is_string = token->kind == TOKEN_STRING;
    char *text = arena_alloc(script->arena, token->length + 1);
    char *to = text;
    for (uint32_t i = is_string ? 1 : 0; i + (is_string ? 1 : 0) < token->length; i++) {
        if (is_string && token->text[i] == '\\') {
            const char letter = token->text[++i];
            if (letter == 'u' || letter == 'x') {
                return computed(script, (struct range){token, token + 1});
            }
            *to++ = (char)(letter == 'n'   ? '\n'
                           : letter == 't' ? '\t'
                           : letter == 'r' ? '\r'
                                           : letter);
        } else if (token->kind != TOKEN_NUMBER || token->text[i] != '_') {
            *to++ = token->text[i];
        }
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
        const struct range part = {at, expression_end(at)};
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

/* ----------------------------------------------------------------------------------- functions */

static const struct yaml_node *with_entry(struct script *script, const struct yaml_node *mapping,
                                          const char *key, const struct yaml_node *item)
{
    const struct yaml_node *list = convert_append(script->arena, yaml_find(mapping, key), item);
    script->steps += list->count;
    return yaml_with(script->arena, mapping, yaml_scalar_new(script->arena, item->place, key),
                     list);
}

/* Does the code have a parameter or a variable with this name? */
static bool declares(struct script *script, struct range code, const struct token *name)
{
    const struct token *parameters_end = code.begin;
    for (const struct token *at = code.begin; at < code.end && ++script->steps < STEPS_MAX; at++) {
        const bool has_body = token_is(at, "(") && token_is(token_skip(at), "{ => :") &&
                              !token_is(at - 1, "if while for switch");
        if (has_body || (token_is(at, "{ [") && token_is(at - 1, "const let var"))) {
            parameters_end = token_skip(at);
        }
        if (at->length == name->length && strncmp(at->text, name->text, at->length) == 0 &&
            (at < parameters_end || token_is(at - 1, "const let var") || token_is(at + 1, "=>"))) {
            return true;
        }
    }
    return false;
}

/* A value within a function, where a local name hides the constant with the same name. */
static const struct yaml_node *local_value(struct script *script, struct range code,
                                           struct range value)
{
    return binding_of(script, value.begin) != NULL && declares(script, code, value.begin)
               ? computed(script, value)
               : value_of(script, value, 0);
}

/* Is this the definition of a method that the script never mentions after a dot? */
static bool is_unused_method(struct script *script, const struct token *name)
{
    if (name->kind != TOKEN_WORD || !token_is(name + 1, "(") ||
        !token_is(token_skip(name + 1), "{") || !token_is(name - 1, "{ } , ; async static") ||
        token_is(name, "if for while switch catch function constructor")) {
        return false;
    }
    const char *text = text_of_token(script, name);
    for (const struct token *at = script->tokens.items; at->kind != TOKEN_END; at++) {
        if (++script->steps >= STEPS_MAX || (token_is(at, ". [") && token_is(at + 1, text)) ||
            (token_is(at, "]") && token_is(at + 1, "("))) { /* a computed name may be any */
            return false;
        }
    }
    return true;
}

/* The token after the loop that begins here. NULL: no loop begins here. */
static const struct token *loop_end(const struct token *at)
{
    if (token_is(at, "do") && token_is(at + 1, "{")) {
        return token_skip(at + 1);
    }
    if (!token_is(at, "for while forEach map") || !token_is(at + 1, "(")) {
        return NULL;
    }
    const struct token *body = token_skip(at + 1);
    if (token_is(at, "forEach map")) {
        return body;
    }
    return token_is(body, "{") ? token_skip(body) : expression_end(body);
}

static const struct yaml_node *with_key(struct script *script, const struct yaml_node *mapping,
                                        const char *key, const struct yaml_node *value)
{
    return value == NULL ? mapping
                         : yaml_with(script->arena, mapping,
                                     yaml_scalar_new(script->arena, value->place, key), value);
}

/* ------------------------------------------------------------------------------------ requests */

/* The expression that a name stands for at the token `use`: that of a constant of the function, or
 * else of the file. An empty range: it is unknown. */
static struct range definition_of(struct script *script, struct range code,
                                  const struct token *name, const struct token *use)
{
    struct range found = {use, use};
    for (const struct token *at = code.begin;
         at < use && at < code.end && ++script->steps < STEPS_MAX; at++) {
        if (at->length != name->length || strncmp(at->text, name->text, at->length) != 0) {
            continue;
        }
        if (token_is(at - 1, "const") && token_is(at + 1, "=")) {
            found = (struct range){at + 2, expression_end(at + 2)};
        } else if (token_is(at + 1, ". [")) { /* it may change a member */
            found = (struct range){use, use};
        }
    }
    const struct binding *binding = binding_of(script, name);
    const bool is_global = binding != NULL && !binding->is_foreign && !binding->is_changed &&
                           !declares(script, code, name);
    return is_global ? binding->value : found;
}

static struct range resolved(struct script *script, struct range code, struct range range)
{
    const struct range found = range.begin + 1 == range.end && range.begin->kind == TOKEN_WORD
                                   ? definition_of(script, code, range.begin, range.begin)
                                   : range;
    return found.begin < found.end ? found : range;
}

static void add_string(struct script *script, struct range code, struct range range, uint32_t depth,
                       struct text *out);

/* `${NAME}` is replaced if NAME is a constant. */
static void add_template(struct script *script, struct range code, const struct token *token,
                         uint32_t depth, struct text *out)
{
    const char *at = arena_strndup(script->arena, token->text + 1, token->length - 2);
    for (const char *open = strstr(at, "${"); open != NULL; open = strstr(at, "${")) {
        const struct token name = {
            .kind = TOKEN_WORD, .text = open + 2, .length = (uint32_t)strcspn(open + 2, "}")};
        text_add_bytes(out, at, (size_t)(open - at));
        add_string(script, code, definition_of(script, code, &name, token), depth + 1, out);
        at = name.text + name.length + (name.text[name.length] == '}' ? 1 : 0);
    }
    text_add(out, at);
}

/* The default of `__ENV.NAME || DEFAULT` or `__ENV.NAME ?? DEFAULT`, which k6 uses unless its
 * command line sets the variable. Any other expression stays, without its parentheses. */
static struct range default_of(struct range range)
{
    while (range.begin < range.end && token_is(range.begin, "(") &&
           token_skip(range.begin) == range.end) {
        range = (struct range){range.begin + 1, range.end - 1};
    }
    while (range.end - range.begin > 5 && token_is(range.begin, "__ENV")) {
        const struct token *sign =
            token_is(range.begin + 1, ".") ? range.begin + 3 : token_skip(range.begin + 1);
        if (sign + 2 >= range.end || !token_is(sign, "| ?") || sign[1].kind != TOKEN_SIGN ||
            *sign[1].text != *sign->text) {
            break;
        }
        range.begin = sign + 2;
    }
    return range;
}

/* Appends a concatenation of strings, templates and constants. */
static void add_string(struct script *script, struct range code, struct range range, uint32_t depth,
                       struct text *out)
{
    range = script->is_in_url ? default_of(range) : range;
    bool is_known = range.begin < range.end && depth < CALL_DEPTH_MAX;
    for (const struct token *at = range.begin; at < range.end; at = token_skip(at)) {
        is_known = is_known && !token_is(at, "? | &") && ++script->steps < STEPS_MAX;
    }
    text_add(out, is_known ? "" : SCRIPT_UNKNOWN);
    for (struct range part = {range.begin, range.begin}; is_known && part.begin < range.end;
         part.begin = ++part.end) {
        while (part.end < range.end && !token_is(part.end, "+")) {
            part.end = token_skip(part.end);
        }
        const struct range meant = resolved(script, code, part);
        const struct token *first = part.begin;
        const bool is_enclosed =
            script->is_in_url && token_is(first, "(") && token_skip(first) == part.end;
        if (meant.begin != first || is_enclosed) {
            add_string(script, code, meant, depth + 1, out);
        } else if (first + 1 == part.end && first->kind == TOKEN_COMPUTED && *first->text == '`' &&
                   first->length > 1 && memchr(first->text, '\\', first->length) == NULL) {
            add_template(script, code, first, depth, out);
        } else {
            const struct yaml_node *node = local_value(script, code, part);
            text_add(out, node->kind == YAML_SCALAR && !node->is_bad ? node->text : SCRIPT_UNKNOWN);
        }
    }
}

/* False: a part of the value is computed. */
static bool add_json(const struct yaml_node *node, struct text *out)
{
    bool is_known = !node->is_bad;
    if (node->kind == YAML_SCALAR) {
        (node->is_plain ? text_add : text_add_json)(out, node->text);
        return is_known;
    }
    text_add(out, node->kind == YAML_MAPPING ? "{" : "[");
    for (uint32_t i = 0; i < node->count && is_known; i++) {
        text_add(out, i > 0 ? "," : "");
        if (node->kind == YAML_MAPPING) {
            text_add_json(out, node->keys[i]->text);
            text_add(out, ":");
        }
        is_known = add_json(node->items[i], out);
    }
    text_add(out, node->kind == YAML_MAPPING ? "}" : "]");
    return is_known;
}

/* A string, or JSON.stringify of a literal. Only a URL may be partly computed. */
static const struct yaml_node *string_of(struct script *script, struct range code,
                                         struct range range, bool is_url)
{
    const struct range meant = resolved(script, code, range);
    const struct token *at = meant.begin;
    struct text text;
    bool is_known = true;
    text_init(&text);
    if (token_is(at, "JSON") && token_is(at + 2, "stringify") && token_skip(at + 3) == meant.end) {
        const struct range value = resolved(script, code, (struct range){at + 4, meant.end - 1});
        is_known = add_json(local_value(script, code, value), &text);
    } else {
        script->is_in_url = is_url;
        add_string(script, code, meant, 0, &text);
        is_known = is_url || strstr(text_of(&text), SCRIPT_UNKNOWN) == NULL;
    }
    const struct yaml_node *node =
        is_known ? scalar_at(script, range.begin, arena_strdup(script->arena, text_of(&text)))
                 : computed(script, meant);
    text_release(&text);
    return node;
}

static struct range next_argument(const struct token **at)
{
    const struct range argument = {*at, expression_end(*at)};
    *at = argument.end + (token_is(argument.end, ",") ? 1 : 0);
    return argument;
}

/* `call` ends with the name of a function of k6/http. */
static const struct yaml_node *request_of(struct script *script, struct range code,
                                          struct range call)
{
    const struct token *name = call.end - 1;
    if (!token_is(name, methods) || token_is(name, "batch") || !token_is(call.end, "(")) {
        return computed(script, call);
    }
    const struct token *at = call.end + 1;
    const struct yaml_node *method =
        token_is(name, "request asyncRequest")
            ? string_of(script, code, next_argument(&at), false)
            : scalar_at(script, name,
                        token_is(name, "del") ? "delete" : text_of_token(script, name));
    const struct yaml_node *request = with_key(script, NULL, "method", method);
    request = with_key(script, request, "url", string_of(script, code, next_argument(&at), true));
    const struct range body =
        token_is(name, "get head") ? (struct range){at, at} : next_argument(&at);
    if (body.begin < body.end && !token_is(body.begin, "null undefined")) {
        request = with_key(script, request, "body", string_of(script, code, body, false));
    }
    const struct range params = next_argument(&at);
    return params.begin == params.end
               ? request
               : with_key(script, request, "params",
                          local_value(script, code, resolved(script, code, params)));
}

/* ------------------------------------------------------------------------------------- actions */

/* Adds the sleep, request or timeout that begins at this token. */
static const struct yaml_node *with_action(struct script *script, struct range code,
                                           const struct token *at, const struct yaml_node *actions)
{
    const bool is_member = token_is(at - 1, ".");
    const bool is_qualified =
        token_is(at, script->modules) && token_is(at + 1, ".") && token_is(at + 2, methods);
    if (token_is(at, script->sleeps) && token_is(at + 1, "(")) {
        const struct range argument = {at + 2, at + 1 + at[1].span};
        return with_entry(script, actions, "sleep", local_value(script, code, argument));
    }
    if (is_qualified ||
        (token_is(at, is_member ? "invoke" : script->senders) && token_is(at + 1, "("))) {
        const struct range call = {at, at + (is_qualified ? 3 : 1)};
        if (token_is(call.end - 1, "batch")) {
            actions = with_entry(script, actions, "repetition", computed(script, call));
        }
        if (script->has_requests) {
            actions = with_entry(script, actions, "http", request_of(script, code, call));
        }
        return with_entry(script, actions, "request", computed(script, call));
    }
    if (token_is(at, "timeout 'timeout' \"timeout\"") && token_is(at + 1, ":")) {
        const struct range value = {at + 2, expression_end(at + 2)};
        return with_entry(script, actions, "timeout", local_value(script, code, value));
    }
    if (token_is(at, "timeout") && token_is(at - 1, "{ ,") && token_is(at + 1, "} ,")) {
        return with_entry(script, actions, "timeout",
                          local_value(script, code, (struct range){at, at + 1}));
    }
    return actions;
}

/* Adds what the code of a binding does to `actions`, which may be NULL. A declaration precedes the
 * code, so each of its tokens has a predecessor. */
static const struct yaml_node *scan(struct script *script, struct binding *binding,
                                    const struct yaml_node *actions, uint32_t depth)
{
    const struct range code = binding->value;
    struct range loop = {code.begin, code.begin}; /* the outermost one, until it is listed */
    binding->is_open = true;
    for (const struct token *at = code.begin; at < code.end && ++script->steps < STEPS_MAX; at++) {
        struct binding *other = token_is(at - 1, ".") ? NULL : binding_of(script, at);
        const struct yaml_node *earlier = actions;
        if (at >= loop.end && loop_end(at) != NULL) {
            loop = (struct range){at, loop_end(at)};
        }
        actions = with_action(script, code, at, actions);
        if (is_unused_method(script, at)) {
            at = token_skip(token_skip(at + 1)) - 1;
        } else if (other != NULL && other->is_foreign &&
                   (token_is(at + (token_is(at + 1, ".") ? 3 : 1), "(") ||
                    code.end == code.begin + 1)) {
            actions =
                with_entry(script, actions, "call", computed(script, (struct range){at, at + 1}));
        } else if (other != NULL && !other->is_foreign && !other->is_open &&
                   !token_is(at, "options default") && depth < CALL_DEPTH_MAX) {
            actions = scan(script, other, actions, depth + 1);
        }
        if (actions != earlier && at < loop.end) {
            loop.end = loop.begin + 1;
            actions = with_entry(script, actions, "repetition", computed(script, loop));
        }
    }
    binding->is_open = false;
    return actions;
}

bool script_is_tree(const struct yaml_node *document)
{
    return document->kind == YAML_MAPPING && document->count > 0 &&
           document->keys[0]->text == options_key;
}

static const struct yaml_node *read_script(struct script *script, struct diag *diag)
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
    const struct yaml_node *functions = NULL;
    for (uint32_t i = 0; i < script->bindings.count; i++) {
        struct binding *binding = vec_at(&script->bindings, i);
        if (binding->is_exported && binding != options) {
            functions = with_key(script, functions, binding->name, scan(script, binding, NULL, 0));
        }
    }
    if (options->is_changed) {
        root = with_key(script, root, "assignment", computed(script, options->change));
    }
    return with_key(script, root, "functions", functions);
}

const struct yaml_node *script_parse(const char *path, const char *text, bool has_requests,
                                     struct arena *arena, struct diag *diag)
{
    struct script script = {.arena = arena,
                            .path = path,
                            .sleeps = "sleep",
                            .modules = "http",
                            .senders = "",
                            .has_requests = has_requests};
    vec_init(&script.tokens, sizeof(struct token), UINT32_MAX);
    vec_init(&script.bindings, sizeof(struct binding), UINT32_MAX);
    const uint32_t line = token_split(text, &script.tokens);
    const struct yaml_node *root = line == 0 ? read_script(&script, diag) : NULL;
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
