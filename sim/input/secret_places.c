/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A value is secret if it is a password, follows an option for one, stands in the login of a URL or
 * in an authorization header, or belongs to a variable with a name such as DB_PASSWORD. A boolean,
 * a short number and a file's path are not. Nor is a word that the scenario also uses openly.
 *
 * Example: `POSTGRES_PASSWORD: hunter2` is secret. `POSTGRES_PASSWORD: postgres` is not, if that is
 * also the image, the protocol or the user. */
#include "sim/input/secret_places.h"

#include "sim/base/base.h"
#include "sim/base/secrets.h"
#include "sim/base/vec.h"
#include "sim/input/kubernetes/value.h"
#include "sim/input/redaction.h"
#include "sim/input/yaml_text.h"

#include <ctype.h>
#include <regex.h>
#include <string.h>

#define VARIABLE_KEYS "environment|variables|headers"
#define SECRET_NAME   "(password|passwd|secret|token|authorization|[_.-](key|pass|pwd))"
#define SECRET_OPTION "(--[a-z-]*password|requirepass|masterauth)"
#define VALUE         "([^][:space:]'\"&;,]+)"

enum pattern { NAME, OPEN_NAME, OPTION, HARMLESS, URL, ARGUMENT, HEADER, PATTERN_COUNT };

/* The value is the last group of a pattern that has one. */
static const regex_t *pattern_of(enum pattern pattern)
{
    static const char *const texts[PATTERN_COUNT] = {
        [NAME] = SECRET_NAME ">?$", /* or its reference */
        [OPEN_NAME] = "(user|name|db|database|host)$",
        [OPTION] = SECRET_OPTION "$",
        [HARMLESS] = "^(true|false|yes|no|on|off|null|none|[0-9]{0,7}|\\.?/.*\\..*|\\$[a-z_({].*)$|"
                     "^\\{[a-z]|<secret:",
        [URL] = "://[^/:@[:space:]]*:([^/@[:space:]]+)@",
        [ARGUMENT] = "(" SECRET_OPTION "[= ] *|password=|_(secret|token|key)=)['\"]?" VALUE,
        [HEADER] = "authorization: *([a-z]+ +)?" VALUE};
    static regex_t compiled[PATTERN_COUNT];
    static bool is_compiled[PATTERN_COUNT];
    if (!is_compiled[pattern]) {
        is_compiled[pattern] =
            regcomp(&compiled[pattern], texts[pattern], REG_EXTENDED | REG_ICASE) == 0;
        ASSERT(is_compiled[pattern]);
    }
    return &compiled[pattern];
}

static bool matches(enum pattern pattern, const char *text)
{
    return regexec(pattern_of(pattern), text, 0, nullptr, 0) == 0;
}

struct found {
    const char *name;
    const char *value;
};

struct search {
    struct arena *arena;
    struct vec found; /* struct found */
    struct text open; /* all that the scenario shows openly, on separate lines */
};

/* Where a node stands. */
struct place {
    const char *group; /* with a slash; "": outside of the groups */
    const char *key;
    bool is_text;     /* below an option that takes any text */
    bool is_variable; /* the key is the name of a variable or header */
};

static void add(struct search *search, const char *name, const char *value)
{
    if (!matches(HARMLESS, value)) {
        vec_append(&search->found, &(struct found){name, value});
    }
}

static void search_text(struct search *search, struct place place, const char *text)
{
    const char *name = arena_printf(search->arena, "%s%s", place.group, place.key);
    const uint32_t earlier = search->found.count;
    if (place.is_variable ? matches(NAME, place.key) : strcmp(place.key, "password") == 0) {
        const char *scheme_end =
            strcasestr(place.key, "authorization") ? strchr(text, ' ') : nullptr;
        add(search, name, scheme_end != nullptr ? scheme_end + 1 : text);
    }
    for (enum pattern pattern = URL; pattern < PATTERN_COUNT && strpbrk(text, " =@"); pattern++) {
        regmatch_t groups[8];
        const regex_t *regex = pattern_of(pattern);
        ASSERT(regex->re_nsub < ARRAY_COUNT(groups));
        for (const char *at = text; regexec(regex, at, ARRAY_COUNT(groups), groups, 0) == 0;
             at += groups[0].rm_eo) {
            const regmatch_t value = groups[regex->re_nsub];
            add(search, arena_printf(search->arena, "%s.password", name),
                arena_strndup(search->arena, at + value.rm_so,
                              (size_t)(value.rm_eo - value.rm_so)));
        }
    }
    if (search->found.count == earlier &&
        (!place.is_text || (place.is_variable && matches(OPEN_NAME, place.key)))) {
        text_printf(&search->open, "%s\n", text);
    }
}

static struct place below(struct place place, const char *key)
{
    return (struct place){place.group, key,
                          place.is_text || redaction_takes_text(key) ||
                              kubernetes_is_one_of(key, VARIABLE_KEYS),
                          kubernetes_is_one_of(place.key, VARIABLE_KEYS)};
}

/* YAML_DEPTH_MAX limits the recursion. */
static void search_node(struct search *search, struct place place, const struct yaml_node *node)
{
    if (node->kind == YAML_SCALAR && !yaml_is_null(node)) {
        search_text(search, place, node->text);
    }
    for (uint32_t i = 0; node->kind != YAML_SCALAR && i < node->count; i++) {
        const struct yaml_node *item = node->items[i];
        struct place own = place;
        if (node->kind == YAML_MAPPING) {
            own = below(place, node->keys[i]->text);
            text_printf(&search->open, "%s\n", own.key);
        } else if (place.is_text && item->kind == YAML_SCALAR && i == 0) {
            const bool is_program = strcmp(place.key, "command") == 0 && !strchr(item->text, ' ');
            text_printf(&search->open, "%s\n", is_program ? item->text : "");
        } else if (place.is_text && item->kind == YAML_SCALAR &&
                   node->items[i - 1]->kind == YAML_SCALAR &&
                   matches(OPTION, node->items[i - 1]->text)) {
            own = below(place, "password");
        }
        if (strcmp(place.key, "groups") == 0) {
            own.group =
                arena_printf(search->arena, "%s/",
                             node->kind == YAML_MAPPING ? own.key : yaml_text_at(item, "name"));
        }
        search_node(search, own, item);
    }
}

/* The stored results cannot read an override again, so it gets the name of a shell variable. */
static void search_setting(struct search *search, const struct scenario_setting *setting)
{
    struct place place = {.group = "", .key = ""};
    char *path = arena_strdup(search->arena, setting->path);
    for (const char *key = strsep(&path, "."); key != nullptr; key = strsep(&path, ".")) {
        place = below(place, key);
    }
    const uint32_t first = search->found.count;
    search_node(search, place, setting->value);
    for (uint32_t i = first; i < search->found.count; i++) {
        struct found *found = vec_at(&search->found, i);
        char *name = arena_printf(search->arena, "$%s", found->name);
        for (char *at = name + 1; *at != '\0'; at++) {
            *at = isalnum((unsigned char)*at) ? (char)toupper((unsigned char)*at) : '_';
        }
        found->name = name;
        for (uint32_t k = 0; k < i; k++) {
            const struct found *other = vec_at(&search->found, k);
            if (strcmp(other->name, name) == 0 && strcmp(other->value, found->value) != 0) {
                found->name = arena_printf(search->arena, "%s_%u", name, i + 1);
            }
        }
    }
}

static bool is_open(const char *open, const char *value)
{
    const size_t length = strlen(value);
    for (const char *at = strcasestr(open, value); at != nullptr; at = strcasestr(at + 1, value)) {
        if (secrets_is_word(open, at, length)) {
            return true;
        }
    }
    return false;
}

static bool are_ignored;

void secret_places_ignore(void)
{
    are_ignored = true;
}

void secret_places_add(const struct yaml_node *written, const struct yaml_node *expanded,
                       const struct scenario_setting *settings, uint32_t count, struct arena *arena)
{
    if (are_ignored) {
        return;
    }
    struct search search = {.arena = arena};
    vec_init(&search.found, sizeof(struct found), UINT32_MAX);
    text_init(&search.open);
    for (uint32_t i = 0; i < count; i++) {
        if (text_glob("--set *", settings[i].place.file != nullptr ? settings[i].place.file : "")) {
            search_setting(&search, &settings[i]);
        }
    }
    const struct yaml_node *compose = yaml_find(yaml_find(written, "system"), "compose");
    if (compose != nullptr) {
        search_node(&search, (struct place){.group = "", .key = "compose"}, compose);
    }
    search_node(&search, (struct place){.group = "", .key = ""}, expanded);
    for (uint32_t i = 0; i < search.found.count; i++) {
        const struct found *found = vec_at(&search.found, i);
        if (!is_open(text_of(&search.open), found->value)) {
            redaction_add(found->name, found->value, arena);
            secrets_mask_short(found->value);
        }
    }
    uint32_t secret_count = 0;
    const struct secret *secrets = secrets_list(&secret_count);
    for (uint32_t i = 0; i < secret_count; i++) { /* those of env files and Secrets */
        const char *value = secrets[i].value;
        if (secrets[i].length < SECRETS_MASKED_MIN && matches(NAME, secrets[i].reference) &&
            !matches(HARMLESS, value) && !is_open(text_of(&search.open), value)) {
            secrets_mask_short(value);
        }
    }
    text_release(&search.open);
    vec_release(&search.found);
}
