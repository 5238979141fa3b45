/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Corrections proposed by error messages. Every value of valid scenarios is respelled in a dozen
 * common ways. Each spelling must parse to the same value, or produce proposals. Every proposal
 * must be accepted when substituted, and one of them must be the intended value. */
#include "sim/input/plan.h"

#include "sim/base/lookalike.h"
#include "tests/unit/harness.h"
#include "tests/unit/input_catalog.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#define PROPOSALS_MAX 4
#define TEXT_BYTES    256

static const char *const scenarios[] = {
    "squall: 2\n"
    "name: fleet\n"
    "system: {model: raft, nodes: 3}\n"
    "load: {users: {rate: 50/s}, beats: {rate: 1500/s}}\n"
    "availability:\n"
    "  up: success_rate >= 50%\n"
    "  life: {mean: 1000h}\n"
    "  repair: {mean: 1h}\n"
    "  detector: {load: beats, failures: 3}\n"
    "  groups: [{name: rack, count: 3, life: {mean: 10000h}, repair: {mean: 2h}}]\n"
    "  services: [{name: any, needed: 1}, {name: majority, needed: majority, failover: 1s}]\n"
    "thresholds: {success: ['rate > 99%'], violations: ['rate < 5%'], latency: ['p(99) < 250ms']}\n"
    "seeds: 1..2000\n",

    "squall: 2\n"
    "name: run\n"
    "time: {warmup: 1s, limit: 60s, cpuLimit: 90s}\n"
    "system:\n"
    "  host: {cpu: {perMessage: 20us}, clock: {drift: 50ppm}}\n"
    "  groups:\n"
    "    - {name: front, model: echo, nodes: 2}\n"
    "    - {name: store, model: raft, nodes: 3,\n"
    "       options: {electionTimeout: 1.5s, pageSize: 4KiB, sampling: 25%, acks: all, durable: "
    "true}}\n"
    "network:\n"
    "  default: {latency: 1.5ms, jitter: 500us, distribution: uniform, loss: 0.5%, bandwidth: "
    "1gbit}\n"
    "disk: {default: {capacity: 20GiB, fsync: {median: 1ms, p99: 9ms}}}\n"
    "client: {timeout: 500ms, deadline: 2s}\n"
    "load:\n"
    "  users: {rate: 1500/s, target: front, client: {retry: {preset: aws-standard}}}\n"
    "  few: {rate: 30/s, target: front,\n"
    "        client: {retry: {maxAttempts: 3, retryOn: [timeout, temporarily-unavailable]}}}\n"
    "  ramp: {executor: ramping-arrival-rate, target: store,\n"
    "         stages: [{target: 9/s, duration: 9s}],\n"
    "         workload: {readProportion: 50%, recordCount: 1200, valueSize: 100B}}\n"
    "faults:\n"
    "  - {name: kill, kind: NodeChaos, action: power-loss, mode: one, at: 9s, duration: 1s,\n"
    "     selector: {group: store}}\n"
    "  - {name: spike, kind: LoadChaos, loads: [users], factor: 300%, at: 20s, duration: 1s}\n"
    "checks:\n"
    "  - always: {invariant: no-lost-acked-write}\n"
    "  - eventually: {name: recovers, predicate: goodput >= 0.5 * baseline, within: 9s}\n",
};

/* ------------------------------------------------------------------------------- spellings */

/* Each writes a text in another way, or gives false when it cannot. */
typedef bool (*respell)(const char *text, char *out);

static bool starts_with_digit(const char *text)
{
    return isdigit((unsigned char)text[0]);
}

static size_t number_length(const char *text)
{
    return strspn(text, "0123456789.");
}

/* "5ms" as "5 ms" */
static bool part(const char *text, char *out)
{
    const size_t length = number_length(text);
    snprintf(out, TEXT_BYTES, "%.*s %s", (int)length, text, text + length);
    return length > 0 && text[length] != '\0';
}

/* "5ms" as "5" */
static bool leave_out_unit(const char *text, char *out)
{
    const size_t length = number_length(text);
    snprintf(out, TEXT_BYTES, "%.*s", (int)length, text);
    return length > 0 && text[length] != '\0' && strstr(text, "..") == NULL;
}

static bool raise(const char *text, char *out)
{
    snprintf(out, TEXT_BYTES, "%s", text);
    for (char *at = out; *at != '\0'; at++) {
        *at = (char)toupper((unsigned char)*at);
    }
    return strcmp(text, out) != 0;
}

/* "power-loss" as "power_loss" */
static bool underscore(const char *text, char *out)
{
    snprintf(out, TEXT_BYTES, "%s", text);
    for (char *at = out; *at != '\0'; at++) {
        if (*at == '-') {
            *at = '_';
        }
    }
    return !starts_with_digit(text) && strcmp(text, out) != 0;
}

/* "1.5s" as "1,5s" */
static bool decimal_comma(const char *text, char *out)
{
    snprintf(out, TEXT_BYTES, "%s", text);
    char *point = strchr(out, '.');
    if (point == NULL || !starts_with_digit(text) || point[1] == '.') {
        return false;
    }
    *point = ',';
    return true;
}

/* "1500/s" as "1,500/s" */
static bool group(const char *text, char *out)
{
    const size_t length = strspn(text, "0123456789");
    snprintf(out, TEXT_BYTES, "%.1s,%s", text, text + 1);
    return length == 4 && strstr(text, "..") == NULL;
}

/* "50%" as "0.5" */
static bool as_fraction(const char *text, char *out)
{
    const size_t length = number_length(text);
    char *end = NULL;
    const double number = strtod(text, &end);
    if (length == 0 || strcmp(text + length, "%") != 0 || end != text + length) {
        return false;
    }
    snprintf(out, TEXT_BYTES, "%g", number / 100);
    return true;
}

/* "latency" as "latnecy" */
static bool swap(const char *text, char *out)
{
    const size_t length = strlen(text);
    snprintf(out, TEXT_BYTES, "%s", text);
    if (length < 5 || strspn(text, "abcdefghijklmnopqrstuvwxyz-") != length) {
        return false;
    }
    out[3] = text[4];
    out[4] = text[3];
    return strcmp(text, out) != 0;
}

/* "5ms" as "5.ms" */
static bool end_in_point(const char *text, char *out)
{
    const size_t length = strspn(text, "0123456789");
    snprintf(out, TEXT_BYTES, "%.*s.%s", (int)length, text, text + length);
    return length > 0 && text[length] != '.';
}

static bool quote(const char *text, char *out)
{
    snprintf(out, TEXT_BYTES, "\xe2\x80\x9c%s\xe2\x80\x9d", text);
    return true;
}

static const respell respellings[] = {part,  leave_out_unit, raise, underscore,   decimal_comma,
                                      group, as_fraction,    swap,  end_in_point, quote};

/* ------------------------------------------------------------------------------- values */

struct changing {
    struct arena *arena;
    uint32_t before;  /* values to leave alone, in the order of the text */
    const char *text; /* to be put there; NULL: only to be found */
    const char *old;
    const char *key;
};

/* A copy of the tree with one scalar changed. Recursive over a tree that the parser has bounded. */
static const struct yaml_node *change(struct changing *changing, const struct yaml_node *node,
                                      const char *key)
{
    if (node->kind == YAML_SCALAR) {
        if (changing->before-- > 0) {
            return node;
        }
        changing->old = node->text;
        changing->key = key;
        return yaml_scalar_new(changing->arena, node->place,
                               changing->text == NULL ? node->text : changing->text);
    }
    for (uint32_t i = 0; i < node->count && changing->old == NULL; i++) {
        const struct yaml_node *own = node->kind == YAML_MAPPING ? node->keys[i] : NULL;
        const struct yaml_node *item =
            change(changing, node->items[i], own == NULL ? key : own->text);
        if (changing->old != NULL) {
            return own == NULL ? yaml_with_item(changing->arena, node, i, item)
                               : yaml_with(changing->arena, node, own, item);
        }
    }
    return node;
}

/* What a tree means does not depend on quotes and cases. */
static const char *normalise(struct arena *arena, const char *text)
{
    char *result = arena_strdup(arena, text);
    char *end = result;
    lookalike_fold(text, result, strlen(text) + 1);
    for (const char *at = result; *at != '\0'; at++) {
        if (*at != '"') {
            *end++ = (char)tolower((unsigned char)*at);
        }
    }
    *end = '\0';
    return result;
}

struct refusal {
    const char *text;
    const char *suggestion; /* NULL: there is none, or the text has several */
};

/* What the tree means, or NULL and an error. */
static const char *read_tree(struct arena *arena, const struct yaml_node *tree,
                             struct refusal *error)
{
    struct diag diag;
    struct text text;
    struct plan plan;
    const char *canonical = NULL;
    diag_init(&diag);
    text_init(&text);
    yaml_write(tree, &text);
    struct scenario *scenario =
        scenario_parse("t.yaml", text_of(&text), text.length, &test_catalog, &diag);
    if (scenario != NULL && plan_build(&plan, scenario, &(struct plan_options){0}, &diag)) {
        canonical = arena_printf(arena, "%sseeds: %llu", normalise(arena, plan.canonical),
                                 (unsigned long long)plan.seed_count);
        plan_release(&plan);
    }
    const char *suggestion = diag.kept > 0 ? diag.entries[0].kind.suggestion : NULL;
    error->text = arena_strdup(arena, diag.kept > 0 ? diag.entries[0].text : "");
    error->suggestion = suggestion != NULL ? arena_strdup(arena, suggestion) : NULL;
    scenario_free(scenario);
    text_release(&text);
    diag_release(&diag);
    return canonical;
}

/* ------------------------------------------------------------------------------- proposals */

/* Copies what stands in quotes at `at` and moves behind it. */
static bool take_quoted(const char **at, char *out)
{
    const char *start = strchr(*at, '\'');
    const char *end = start == NULL ? NULL : strchr(start + 1, '\'');
    if (end == NULL || end - start > TEXT_BYTES) {
        return false;
    }
    memcpy(out, start + 1, (size_t)(end - start - 1));
    out[end - start - 1] = '\0';
    *at = end + 1;
    return true;
}

/* What is wrong, and what to write instead. */
static uint32_t read_message(const struct refusal *error, char *wrong, char proposals[][TEXT_BYTES])
{
    const char *at = error->text;
    if (!take_quoted(&at, wrong)) {
        return 0;
    }
    if (error->suggestion != NULL) {
        snprintf(proposals[0], TEXT_BYTES, "%s", error->suggestion);
        CHECK(strstr(at, proposals[0]) != NULL);
        return 1;
    }
    uint32_t count = 0;
    while (count < PROPOSALS_MAX && take_quoted(&at, proposals[count])) {
        /* A message may also quote the wrong part of the value, or another key. */
        const bool is_part = strstr(wrong, proposals[count]) != NULL && strchr(at, '\'') != NULL;
        count += !is_part && strchr(proposals[count], ':') == NULL;
    }
    return count;
}

/* The value with one proposal in the place of what is wrong. */
static const char *paste(struct arena *arena, const char *text, const char *wrong,
                         const char *proposal)
{
    const char *at = strstr(text, wrong);
    return at == NULL ? proposal
                      : arena_printf(arena, "%.*s%s%s", (int)(at - text), text, proposal,
                                     at + strlen(wrong));
}

/* Text is free, and a bare number has a meaning of its own in some places. A group's name may have
 * capitals, as a Compose service's may. */
static bool is_free(const char *key, const char *old, respell how)
{
    if (strcmp(key, "name") == 0 && how == raise) {
        return strcmp(old, "front") == 0 || strcmp(old, "store") == 0;
    }
    const bool is_name = strcmp(key, "name") == 0 || strcmp(key, "target") == 0;
    return strcmp(key, "needed") == 0 ? how == end_in_point : is_name && how == swap;
}

/* Writes one value in another way; false when the scenario has no more. */
static bool try_value(const struct yaml_node *tree, const char *meant, uint32_t index, respell how,
                      uint32_t *pasted_count)
{
    struct arena arena;
    arena_init(&arena);
    char text[TEXT_BYTES];
    char wrong[TEXT_BYTES];
    char proposals[PROPOSALS_MAX][TEXT_BYTES];
    struct refusal error = {0};
    struct changing changing = {.arena = &arena, .before = index};
    change(&changing, tree, "");
    const bool is_there = changing.old != NULL;
    if (is_there && !is_free(changing.key, changing.old, how) && how(changing.old, text)) {
        struct changing written = {.arena = &arena, .before = index, .text = text};
        const char *read = read_tree(&arena, change(&written, tree, ""), &error);
        const uint32_t count = read != NULL ? 0 : read_message(&error, wrong, proposals);
        bool is_meant = read != NULL && strcmp(read, meant) == 0;
        for (uint32_t i = 0; i < count; i++) {
            struct changing again = {.arena = &arena, .before = index};
            again.text = paste(&arena, text, wrong, proposals[i]);
            read = read_tree(&arena, change(&again, tree, ""), &error);
            if (read == NULL) {
                CHECK_TEXT(error.text, again.text);
            }
            is_meant = is_meant || (read != NULL && strcmp(read, meant) == 0);
            (*pasted_count)++;
        }
        if (!is_meant) {
            printf("%s: %s for %s\n", changing.key, text, changing.old);
            CHECK_TEXT(error.text, "the value that was meant");
        }
    }
    arena_release(&arena);
    return is_there;
}

TEST(corrections, every_proposal_is_taken_and_one_is_what_was_meant)
{
    uint32_t pasted_count = 0;
    for (uint32_t i = 0; i < ARRAY_COUNT(scenarios); i++) {
        struct arena arena;
        struct diag diag;
        struct refusal error = {0};
        arena_init(&arena);
        diag_init(&diag);
        const struct yaml_node *tree =
            yaml_parse("t.yaml", scenarios[i], strlen(scenarios[i]), &arena, &diag);
        REQUIRE(tree != NULL);
        const char *meant = read_tree(&arena, tree, &error);
        CHECK_TEXT(error.text, "");
        REQUIRE(meant != NULL);
        for (uint32_t how = 0; how < ARRAY_COUNT(respellings); how++) {
            uint32_t index = 0;
            while (try_value(tree, meant, index, respellings[how], &pasted_count)) {
                index++;
            }
            CHECK(index > 20);
        }
        diag_release(&diag);
        arena_release(&arena);
    }
    CHECK(pasted_count > 50);
}
