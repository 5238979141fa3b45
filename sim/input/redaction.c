/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A redacted text ends with a comment that holds the hash of the original. It does so even
 * without references, because the output of a repeated run may contain the value of a file. */
#include "sim/input/redaction.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/secrets.h"
#include "sim/base/url.h"
#include "sim/input/convert.h"
#include "sim/input/kubernetes/value.h"
#include "sim/spec/http_session.h"

#include <stdlib.h>
#include <string.h>

#define TRAILER  "\n# Secrets are redacted. Original: "
#define WORD_MIN 3 /* a shorter value is replaced only as a whole variable, file or password */

/* The options that take any text. Names, paths and numbers must stay valid. */
#define VALUE_KEYS "environment|files|volumeFiles|password"
#define TEXT_KEYS                                                                                  \
    VALUE_KEYS "|command|arguments|entrypoint|test|postStart|preStop|headers|commands|compare|"    \
               "roleCommand|body|contains|path"

#define ENCODED_BYTES_MAX 1024 /* a longer value is no part of a request */

struct rewriting {
    struct arena *arena;
    struct diag *diag; /* for unknown references; may be NULL */
    bool hides;
    bool keeps_paths; /* those of faults select files */
    const struct secret *secrets;
    uint32_t count;
};

bool redaction_takes_text(const char *key)
{
    return kubernetes_is_one_of(key, TEXT_KEYS);
}

void redaction_add(const char *name, const char *value, struct arena *arena)
{
    secrets_add(name, value);
    secrets_add(
        name, convert_literal(arena, yaml_scalar_new(arena, (struct spec_place){0}, value))->text);
    if (strlen(value) < SECRETS_MASKED_MIN || strlen(value) > ENCODED_BYTES_MAX) {
        return;
    }
    struct text form;
    text_init(&form);
    url_add_encoded(&form, value);
    if (strcmp(text_of(&form), value) != 0) {
        secrets_add(arena_printf(arena, "%s:url", name), text_of(&form));
    }
    text_clear(&form);
    text_add_json(&form, value);
    if (form.length > strlen(value) + 2) {
        secrets_add(arena_printf(arena, "%s:json", name),
                    arena_strndup(arena, form.data + 1, form.length - 2));
    }
    text_release(&form);
}

/* ------------------------------------------------------------------------------------- scalars */

/* The longest secret at this place of the text. */
static const struct secret *value_at(const struct rewriting *rewriting, const char *text,
                                     const char *at, bool is_value)
{
    const struct secret *found = NULL;
    for (uint32_t i = 0; i < rewriting->count; i++) {
        const struct secret *own = &rewriting->secrets[i];
        if (*at != *own->value || strncmp(at, own->value, own->length) != 0) {
            continue;
        }
        const bool is_whole = is_value && at == text && at[own->length] == '\0';
        const bool is_word = own->length >= WORD_MIN && secrets_is_word(text, at, own->length);
        if ((is_whole || is_word || own->length >= SECRETS_MASKED_MIN) &&
            secrets_is_better(own, found)) {
            found = own;
        }
    }
    return found;
}

/* Placeholders and the form of a health check are syntax. */
static void hide(const struct rewriting *rewriting, const char *text, const char *key,
                 struct text *out)
{
    const bool is_value = kubernetes_is_one_of(key, VALUE_KEYS);
    const bool is_request = kubernetes_is_one_of(key, "headers|body|contains");
    const bool is_form = strcmp(key, "test") == 0 && kubernetes_is_one_of(text, "CMD-SHELL|NONE");
    for (const char *at = text; *at != '\0';) {
        const struct secret *own = is_form ? NULL : value_at(rewriting, text, at, is_value);
        const bool opens = strncmp(at, "${{", 3) == 0 && (at == text || at[-1] != '$');
        const size_t length = own != NULL ? own->length
                              : opens || (is_request && spec_placeholder_length(at) > 0)
                                  ? strcspn(at, "}")
                                  : 1;
        text_add_bytes(out, own != NULL ? own->reference : at,
                       own != NULL ? strlen(own->reference) : length);
        at += length;
    }
}

static const struct secret *reference_at(const struct rewriting *rewriting, const char *at)
{
    for (uint32_t i = 0; i < rewriting->count; i++) {
        const struct secret *own = &rewriting->secrets[i];
        if (strncmp(at, own->reference, strlen(own->reference)) == 0) {
            return own;
        }
    }
    return NULL;
}

static void reveal(const struct rewriting *rewriting, const struct yaml_node *node,
                   struct text *out)
{
    const char *rest = node->text;
    for (const char *at = strstr(rest, SECRETS_PREFIX); at != NULL;
         at = strstr(rest, SECRETS_PREFIX)) {
        const struct secret *own = reference_at(rewriting, at);
        if (own == NULL && rewriting->diag != NULL && !node->is_converted) {
            diag_error(rewriting->diag, node->place, node->width, MISTAKE_UNKNOWN_VALUE,
                       "no Secret or env file of the system has a value for '%.*s>'. Add it there, "
                       "or write the value here",
                       (int)strcspn(at, ">"), at);
        }
        text_add_bytes(out, rest, (size_t)(at - rest));
        text_add(out, own != NULL ? own->value : SECRETS_PREFIX);
        rest = at + strlen(own != NULL ? own->reference : SECRETS_PREFIX);
    }
    text_add(out, rest);
}

static const struct yaml_node *rewrite_scalar(const struct rewriting *rewriting,
                                              const struct yaml_node *node, const char *key)
{
    struct text text;
    text_init(&text);
    if (rewriting->keeps_paths && strcmp(key, "path") == 0) {
        text_add(&text, node->text);
    } else if (rewriting->hides && strcmp(key, "path") == 0) {
        secrets_add_referring(&text, node->text); /* as in the request's name (part.c) */
    } else if (rewriting->hides) {
        hide(rewriting, node->text, key, &text);
    } else {
        reveal(rewriting, node, &text);
    }
    if (strcmp(text_of(&text), node->text) == 0) {
        text_release(&text);
        return node;
    }
    struct yaml_node *copy = arena_memdup(rewriting->arena, node, sizeof(*node));
    copy->text = text_finish(&text, rewriting->arena);
    copy->is_plain = false;
    return copy;
}

/* --------------------------------------------------------------------------------------- trees */

/* `key` is the one of TEXT_KEYS above the node, or NULL. YAML_DEPTH_MAX limits the recursion. */
static const struct yaml_node *rewrite(const struct rewriting *rewriting,
                                       const struct yaml_node *node, const char *key)
{
    if (node->kind == YAML_SCALAR) {
        return key != NULL && !yaml_is_null(node) ? rewrite_scalar(rewriting, node, key) : node;
    }
    const struct yaml_node **items = NULL;
    for (uint32_t i = 0; i < node->count; i++) {
        const char *own = node->kind == YAML_MAPPING ? node->keys[i]->text : "-";
        const struct yaml_node *item = rewrite(
            rewriting, node->items[i], key == NULL && redaction_takes_text(own) ? own : key);
        if (item != node->items[i] && items == NULL) {
            items = (const struct yaml_node **)arena_memdup(
                rewriting->arena, (const void *)node->items,
                node->count * sizeof(const struct yaml_node *));
        }
        if (items != NULL) {
            items[i] = item;
        }
    }
    if (items == NULL) {
        return node;
    }
    struct yaml_node *copy = arena_memdup(rewriting->arena, node, sizeof(*node));
    copy->items = items;
    return copy;
}

static const struct yaml_node *rewrite_scenario(struct rewriting rewriting,
                                                const struct yaml_node *tree)
{
    rewriting.secrets = secrets_list(&rewriting.count);
    static const char *const keys[] = {"system", "load", "faults", "checks", "availability"};
    for (uint32_t i = 0; i < ARRAY_COUNT(keys); i++) {
        const struct yaml_node *old = yaml_find(tree, keys[i]);
        rewriting.keeps_paths = strcmp(keys[i], "faults") == 0;
        const struct yaml_node *node = old != NULL ? rewrite(&rewriting, old, NULL) : NULL;
        tree = node != old ? yaml_with(rewriting.arena, tree, yaml_find_key(tree, keys[i]), node)
                           : tree;
    }
    return tree;
}

static const char *print_tree(const struct yaml_node *tree, struct arena *arena)
{
    struct text text;
    text_init(&text);
    yaml_write(tree, &text);
    return text_finish(&text, arena);
}

static const char *trailer_of(const char *original, struct arena *arena)
{
    return arena_printf(arena, TRAILER "%.16s\n", sha256_of(original, strlen(original)).hex);
}

const char *redaction_apply(const char *file, const char *text, struct arena *arena)
{
    uint32_t count = 0;
    secrets_select(file);
    if (secrets_list(&count) == NULL || *text == '\0') {
        return text;
    }
    const struct yaml_node *tree = yaml_parse_own(text, arena);
    const struct yaml_node *hidden =
        rewrite_scenario((struct rewriting){.arena = arena, .hides = true}, tree);
    return arena_printf(arena, "%s%s", print_tree(hidden, arena),
                        trailer_of(print_tree(tree, arena), arena));
}

bool redaction_is_applied(const char *text)
{
    return strstr(text, TRAILER) != NULL;
}

/* The values of overrides are in no file. */
static void add_from_environment(const char *text, struct arena *arena)
{
    static const char start[] = SECRETS_PREFIX "$";
    for (const char *at = strstr(text, start); at != NULL; at = strstr(at + 1, start)) {
        const char *rest = at + strlen(SECRETS_PREFIX);
        const char *name = arena_strndup(arena, rest, strcspn(rest, ":#>"));
        const char *value = getenv(name + 1);
        if (value != NULL) {
            redaction_add(name, value, arena);
            secrets_mask_short(value);
        }
    }
}

const char *redaction_undo(const char *file, const char *text, struct arena *arena)
{
    if (!redaction_is_applied(text)) {
        return text;
    }
    struct diag unread;
    diag_init(&unread);
    secrets_select(file);
    add_from_environment(text, arena);
    const struct yaml_node *tree = yaml_parse(file, text, strlen(text), arena, &unread);
    diag_release(&unread);
    const char *original =
        tree != NULL ? print_tree(rewrite_scenario((struct rewriting){.arena = arena}, tree), arena)
                     : "";
    return strstr(text, trailer_of(original, arena)) != NULL ? original : NULL;
}

const struct yaml_node *redaction_resolve(const struct yaml_node *tree, struct arena *arena,
                                          struct diag *diag)
{
    const struct yaml_node *groups = convert_at(tree, "system.groups");
    for (uint32_t i = 0; groups != NULL && i < groups->count; i++) {
        secrets_publish(convert_text(groups->items[i], "name"));
        secrets_publish(convert_text(groups->items[i], "options.image"));
    }
    return rewrite_scenario((struct rewriting){.arena = arena, .diag = diag}, tree);
}

const char *redaction_reference(const char *value)
{
    uint32_t count = 0;
    const struct secret *secrets = secrets_list(&count);
    for (uint32_t i = 0; i < count; i++) {
        if (strcmp(secrets[i].value, value) == 0) {
            return secrets[i].reference;
        }
    }
    return NULL;
}
