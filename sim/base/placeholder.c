/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Parses and expands placeholders. */
#include "sim/base/placeholder.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/node_address.h"
#include "sim/base/placeholder_pod.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define WORD_SIZE 128
#define SPACES    " \t\r\n"
#define LETTERS   "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

/* The kinds before KIND_SIZE are properties of one node, which a pattern may use too. */
enum kind { KIND_NAME, KIND_INDEX, KIND_ADDRESS, KIND_SIZE, KIND_NODES, KIND_OTHERS, KIND_COUNT };

static const char *const kind_names[KIND_COUNT] = {"name", "index", "address",
                                                   "size", "nodes", "others"};

struct span {
    const char *text;
    size_t length;
};

struct placeholder {
    enum kind kind;
    const struct placeholder_group *group;
    struct span pattern;
    struct span separator;
};

struct expansion {
    const struct placeholder_scope *scope;
    struct text *out;
    struct placeholder_report *report;
    const struct placeholder_pod *pod; /* or NULL */
};

__attribute__((format(printf, 2, 3))) static void describe(char message[256], const char *format,
                                                           ...)
{
    if (message[0] == '\0') {
        va_list arguments;
        va_start(arguments, format);
        (void)vsnprintf(message, 256, format, arguments);
        va_end(arguments);
    }
}

/* Copies the word at `at`, and returns the text after it and its trailing spaces. */
static const char *read_word(const char *at, char word[WORD_SIZE])
{
    const size_t length = strcspn(at, SPACES "{}\"'");
    (void)snprintf(word, WORD_SIZE, "%.*s", (int)length, at);
    return at + length + strspn(at + length, SPACES);
}

/* KIND_COUNT: the word names no placeholder. */
static enum kind kind_of(const char *word)
{
    uint32_t kind = 0;
    while (kind < KIND_COUNT && strcmp(word, kind_names[kind]) != 0) {
        kind++;
    }
    return (enum kind)kind;
}

static struct placeholder_node state_of(const struct placeholder_scope *scope,
                                        const struct placeholder_group *group, uint32_t member)
{
    const uint32_t node = group->first + member;
    return scope->nodes != NULL
               ? scope->nodes[node]
               : (struct placeholder_node){node_address(node, 0),
                                           member < group->count - group->spare_count};
}

static uint32_t count_members(const struct placeholder_scope *scope,
                              const struct placeholder_group *group)
{
    uint32_t count = 0;
    for (uint32_t member = 0; member < group->count; member++) {
        count += state_of(scope, group, member).is_member ? 1 : 0;
    }
    return count;
}

static const struct placeholder_group *part_of(const struct placeholder_group *group, uint32_t node)
{
    const struct placeholder_group *part = group;
    for (uint32_t i = 0; i < group->part_count && group->parts[i].first <= node; i++) {
        part = &group->parts[i];
    }
    return part;
}

static void add_property(const struct expansion *expansion, enum kind kind,
                         const struct placeholder_group *group, uint32_t member)
{
    const uint32_t address = state_of(expansion->scope, group, member).address;
    ASSERT(kind < KIND_SIZE);
    if (kind == KIND_ADDRESS) {
        text_printf(expansion->out, "%" PRIu32 ".%" PRIu32 ".%" PRIu32 ".%" PRIu32, address >> 24,
                    address >> 16 & 0xff, address >> 8 & 0xff, address & 0xff);
    } else if (kind == KIND_INDEX) {
        text_printf(expansion->out, "%" PRIu32, member + 1);
    } else if (expansion->scope->group_count == 1 && expansion->scope->groups->part_count == 0 &&
               !group->counts_from_zero) {
        text_printf(expansion->out, "n%" PRIu32, member + 1);
    } else {
        const uint32_t node = group->first + member;
        const struct placeholder_group *part = part_of(group, node);
        text_printf(expansion->out, "%s-%" PRIu32, part->name,
                    node - part->first + (part->counts_from_zero ? 0 : 1));
    }
}

/* Adds a pattern for one node, or a separator if `group` is NULL. */
static void add_pattern(const struct expansion *expansion, struct span pattern,
                        const struct placeholder_group *group, uint32_t member)
{
    const char *end = pattern.text + pattern.length;
    for (const char *at = pattern.text; at < end;) {
        const size_t length = *at == '{' && group != NULL ? strspn(at + 1, LETTERS) : 0;
        if (length > 0 && at[1 + length] == '}') {
            char word[WORD_SIZE];
            read_word(at + 1, word);
            if (kind_of(word) < KIND_SIZE) {
                add_property(expansion, kind_of(word), group, member);
            } else {
                describe(expansion->report->error,
                         "a pattern cannot contain {%s}; use {name}, {index} or {address}", word);
            }
            at += length + 2;
        } else if (at[0] == '\\' && at + 1 < end && at[1] == 'n') {
            text_add(expansion->out, "\n");
            at += 2;
        } else {
            text_add_bytes(expansion->out, at++, 1);
        }
    }
}

static void add_placeholder(const struct expansion *expansion, const struct placeholder *parsed)
{
    const struct placeholder_scope *scope = expansion->scope;
    const struct placeholder_group *group = parsed->group;
    const struct placeholder_group *own = &scope->groups[scope->group];
    const bool skips_self = parsed->kind == KIND_OTHERS && group->first - own->first < own->count;
    bool is_first = true;
    expansion->report->depends_on_node |= parsed->kind < KIND_SIZE || skips_self;
    if (parsed->kind < KIND_SIZE) {
        add_property(expansion, parsed->kind, group, scope->member);
        return;
    }
    if (parsed->kind == KIND_SIZE) {
        text_printf(expansion->out, "%" PRIu32, count_members(scope, group));
        return;
    }
    for (uint32_t member = 0; member < group->count; member++) {
        if ((skips_self && group->first + member == own->first + scope->member) ||
            !state_of(scope, group, member).is_member) {
            continue;
        }
        if (!is_first) {
            add_pattern(expansion, parsed->separator, NULL, 0);
        }
        add_pattern(expansion, parsed->pattern, group, member);
        is_first = false;
    }
}

/* False: the word names no property of a pod, or the node is in none. */
static bool add_pod_property(const struct expansion *expansion, const char *word)
{
    const struct placeholder_group *group = &expansion->scope->groups[expansion->scope->group];
    const uint32_t node = group->first + expansion->scope->member;
    const struct placeholder_group *part = part_of(group, node);
    char name[WORD_SIZE];
    (void)snprintf(name, sizeof(name), "%s-%" PRIu32, part->name, node - part->first);
    const struct placeholder_pod pod =
        expansion->pod != NULL ? *expansion->pod : (struct placeholder_pod){name, 1, node + 1};
    const uint64_t uid = hash_mix(hash_text(pod.name), pod.generation);
    if (!part->counts_from_zero) {
        return false;
    }
    if (strcmp(word, "pod") == 0) {
        text_add(expansion->out, pod.name);
    } else if (strcmp(word, "podUid") == 0) {
        text_printf(expansion->out, "%08" PRIx64 "-0000-4000-8000-%012" PRIx64, uid >> 32,
                    uid & UINT32_MAX);
    } else if (strcmp(word, "ordinal") == 0) {
        text_printf(expansion->out, "%" PRIu32, node - part->first);
    } else if (strcmp(word, "machine") == 0) {
        text_printf(expansion->out, "machine-%" PRIu32, pod.machine);
    } else {
        return false;
    }
    expansion->report->depends_on_node = true;
    return true;
}

/* Reads a quoted string if there is one. */
static const char *read_quoted(const char *at, struct span *span)
{
    const char *end = *at == '"' || *at == '\'' ? strchr(at + 1, *at) : NULL;
    if (end == NULL) {
        return at;
    }
    *span = (struct span){at + 1, (size_t)(end - at - 1)};
    return end + 1 + strspn(end + 1, SPACES);
}

/* Reads a group name if there is one. NULL: the group is unknown. */
static const char *read_group(const struct expansion *expansion, const char *at,
                              struct placeholder *parsed)
{
    const struct placeholder_scope *scope = expansion->scope;
    char word[WORD_SIZE];
    const char *rest = read_word(at, word);
    if (word[0] == '\0') {
        return at;
    }
    struct text names;
    text_init(&names);
    for (uint32_t i = 0; i < scope->group_count; i++) {
        const struct placeholder_group *group = &scope->groups[i];
        for (uint32_t part = 0; part <= group->part_count; part++) {
            parsed->group = part == 0 ? group : &group->parts[part - 1];
            if (strcmp(parsed->group->name, word) == 0) {
                text_release(&names);
                return rest;
            }
            text_printf(&names, "%s%s", names.length > 0 ? ", " : "", parsed->group->name);
        }
    }
    describe(expansion->report->error, "${{%s}} names the unknown group '%s'; the groups are %s",
             kind_names[parsed->kind], word, text_of(&names));
    text_release(&names);
    return NULL;
}

/* Expands the placeholder whose opening braces end at `at`. Returns the text after it, or NULL if
 * there is no valid placeholder. */
static const char *expand_one(const struct expansion *expansion, const char *at)
{
    char word[WORD_SIZE];
    at = read_word(at + strspn(at, SPACES), word);
    struct placeholder parsed = {
        kind_of(word), &expansion->scope->groups[expansion->scope->group], {"{name}", 6}, {",", 1}};
    if (parsed.kind == KIND_COUNT && strncmp(at, "}}", 2) == 0 &&
        add_pod_property(expansion, word)) {
        return at + 2;
    }
    if (parsed.kind == KIND_COUNT) {
        const char *nearest = text_nearest(word, kind_names, KIND_COUNT);
        describe(expansion->report->warning,
                 "${{%s}} is not a placeholder and stays unchanged; %s%s%s", word,
                 nearest != NULL ? "did you mean ${{" : "use name, index, address, size, ",
                 nearest != NULL ? nearest : "nodes or others", nearest != NULL ? "}}?" : "");
        return NULL;
    }
    at = parsed.kind >= KIND_SIZE ? read_group(expansion, at, &parsed) : at;
    if (at != NULL && parsed.kind > KIND_SIZE) {
        at = read_quoted(read_quoted(at, &parsed.pattern), &parsed.separator);
    }
    if (at == NULL || strncmp(at, "}}", 2) != 0) {
        describe(expansion->report->error, "the placeholder '%s' is malformed; write ${{%s%s}}",
                 word, word,
                 parsed.kind > KIND_SIZE    ? " GROUP \"PATTERN\" \"SEPARATOR\""
                 : parsed.kind == KIND_SIZE ? " GROUP"
                                            : "");
        return NULL;
    }
    add_placeholder(expansion, &parsed);
    return at + 2;
}

/* Warns about {{name}} and the like. `at` follows the opening braces. */
static void check_missing_dollar(struct placeholder_report *report, const char *at)
{
    char word[WORD_SIZE];
    const char *rest = read_word(at + strspn(at, SPACES), word);
    const enum kind kind = kind_of(word);
    const bool is_list = kind == KIND_NODES || kind == KIND_OTHERS;
    if (kind != KIND_COUNT && (is_list || strncmp(rest, "}}", 2) == 0)) {
        describe(report->warning, "{{%s}} stays unchanged; for the placeholder, write ${{%s}}",
                 word, word);
    }
}

void placeholder_expand(const char *text, const struct placeholder_scope *scope, struct text *out,
                        struct placeholder_report *report)
{
    placeholder_expand_in_pod(text, scope, NULL, out, report);
}

void placeholder_expand_in_pod(const char *text, const struct placeholder_scope *scope,
                               const struct placeholder_pod *pod, struct text *out,
                               struct placeholder_report *report)
{
    const struct expansion expansion = {scope, out, report, pod};
    ASSERT(scope->group < scope->group_count);
    for (const char *at = text;;) {
        const char *braces = strstr(at, "{{");
        if (braces == NULL) {
            text_add(out, at);
            return;
        }
        const bool has_dollar = braces > at && braces[-1] == '$';
        const bool is_escaped = has_dollar && braces - 1 > at && braces[-2] == '$';
        const char *rest = NULL;
        text_add_bytes(out, at, (size_t)(braces - at) - (has_dollar ? 1 : 0));
        if (!has_dollar) {
            check_missing_dollar(report, braces + 2);
        } else if (!is_escaped) {
            rest = expand_one(&expansion, braces + 2);
        }
        if (rest == NULL) {
            text_add(out, has_dollar && !is_escaped ? "${{" : "{{");
        }
        at = rest != NULL ? rest : braces + 2;
    }
}
