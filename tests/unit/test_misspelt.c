/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Scenarios with one mistake: each key of a valid scenario is misspelt or loses its value, and the
 * rest is still parsed to the end. No reader may rely on a key that the schema has reported
 * missing. */
#include "sim/input/scenario.h"
#include "tests/unit/harness.h"
#include "tests/unit/input_catalog.h"

#include <stdio.h>

/* Between them they use each branch of the language, and the names of one branch in others. */
static const char *const texts[] = {
    "squall: 2\n"
    "name: placement\n"
    "system: {model: raft, nodes: 3}\n"
    "availability: {placement: {policy: random, nodes: 100, lost: 5%, trials: 10}}\n"
    "thresholds: {'loss{service:random}': ['value < 99%']}\n",

    "squall: 2\n"
    "name: fleet\n"
    "system: {model: raft, nodes: 3}\n"
    "load: {users: {rate: 50/s}, beats: {rate: 5/s}}\n"
    "availability:\n"
    "  up: success_rate >= 50%\n"
    "  life: {mean: 1000h}\n"
    "  repair: {mean: 1h}\n"
    "  detector: {load: beats, failures: 3}\n"
    "  groups: [{name: rack, count: 3, life: {mean: 10000h}, repair: {mean: 2h}}]\n"
    "  services: [{name: any, needed: 1}, {name: majority, needed: majority, failover: 1s}]\n"
    "thresholds: {'unavailability{service:majority}': ['value < 0.5']}\n"
    "sweep: {availability.repair.mean: [1h, 2h], system.nodes: [3, 5]}\n"
    "zip: {both: [availability.repair.mean, system.nodes]}\n",

    "squall: 2\n"
    "name: run\n"
    "labels: {class: test}\n"
    "time: {warmup: 1s, limit: 60s}\n"
    "system:\n"
    "  groups:\n"
    "    - {name: front, model: echo, nodes: 2}\n"
    "    - {name: store, model: raft, nodes: 3}\n"
    "  zones: [{name: a, nodes: 2}, {name: b, nodes: 3}]\n"
    "network:\n"
    "  default: {latency: 1ms, jitter: 1ms, distribution: uniform}\n"
    "  links: [{between: [zone=a, zone=b], latency: 5ms}]\n"
    "disk: {default: {fsync: {median: 1ms, p99: 9ms}}}\n"
    "load:\n"
    "  users: {rate: 50/s, target: front, client: {retry: {preset: aws-standard}}}\n"
    "  ramp: {executor: ramping-arrival-rate, target: store,\n"
    "         stages: [{target: 9/s, duration: 9s}], workload: {readProportion: 50%}}\n"
    "faults:\n"
    "  - {name: cut, kind: NetworkChaos, action: partition, at: 9s, duration: 1s,\n"
    "     selector: {group: store}, target: {zone: a}}\n"
    "  - {name: spike, kind: LoadChaos, loads: [users], factor: 300%, at: 20s, duration: 1s}\n"
    "  - {name: calm, kind: ClientChaos, loads: [users], client: {retry: {preset: none}},\n"
    "     at: 30s, duration: 1s}\n"
    "checks:\n"
    "  - always: {invariant: no-lost-acked-write}\n"
    "  - sometimes: {probe: fault.struck}\n"
    "  - eventually: {name: recovers, predicate: goodput >= 0.5 * baseline, within: 9s}\n"
    "thresholds: {latency: ['p(99) < 9s']}\n"
    "metastability: {probe: {kind: shed, to: 10%}, trigger: [spike]}\n"
    "expect: {verdicts: {stable: all}}\n",
};

enum mistake {
    MISSPELT, /* "rate" becomes "ratex" */
    EMPTY,    /* its value is gone */
};

struct spoiler {
    struct arena *arena;
    enum mistake mistake;
    uint32_t keys_before; /* to leave alone, in the order of the text */
    bool is_done;
};

/* A copy of the tree with one key spoilt. Recursive over a tree that the parser has bounded. */
static const struct yaml_node *spoil(struct spoiler *spoiler, const struct yaml_node *node)
{
    for (uint32_t i = 0; node->kind != YAML_SCALAR && i < node->count && !spoiler->is_done; i++) {
        const struct yaml_node *key = node->kind == YAML_MAPPING ? node->keys[i] : NULL;
        if (key == NULL || spoiler->keys_before-- > 0) {
            const struct yaml_node *item = spoil(spoiler, node->items[i]);
            if (spoiler->is_done) {
                return key == NULL ? yaml_with_item(spoiler->arena, node, i, item)
                                   : yaml_with(spoiler->arena, node, key, item);
            }
            continue;
        }
        spoiler->is_done = true;
        if (spoiler->mistake == EMPTY) {
            struct yaml_node *nothing = yaml_scalar_new(spoiler->arena, key->place, "~");
            return yaml_with(spoiler->arena, node, key, nothing);
        }
        const struct yaml_node *without = yaml_with(spoiler->arena, node, key, NULL);
        const char *name = arena_printf(spoiler->arena, "%sx", key->text);
        return yaml_with(spoiler->arena, without, yaml_scalar_new(spoiler->arena, key->place, name),
                         node->items[i]);
    }
    return node;
}

/* Reads the text with one mistake; false when it has no more keys. */
static bool read_spoilt(const struct yaml_node *tree, enum mistake mistake, uint32_t key)
{
    struct arena arena;
    struct diag diag;
    struct text text;
    arena_init(&arena);
    diag_init(&diag);
    text_init(&text);
    struct spoiler spoiler = {.arena = &arena, .mistake = mistake, .keys_before = key};
    yaml_write(spoil(&spoiler, tree), &text);
    if (spoiler.is_done) {
        struct scenario *scenario =
            scenario_parse("t.yaml", text_of(&text), text.length, &test_catalog, &diag);
        CHECK((scenario == NULL) == (diag.count > 0));
        scenario_free(scenario);
    }
    text_release(&text);
    diag_release(&diag);
    arena_release(&arena);
    return spoiler.is_done;
}

/* Makes the mistake in each key of the text, which is sound without it. */
static void spoil_all(const char *text, enum mistake mistake)
{
    struct arena arena;
    struct diag diag;
    arena_init(&arena);
    diag_init(&diag);
    struct scenario *sound = scenario_parse("t.yaml", text, strlen(text), &test_catalog, &diag);
    diag_print(&diag, stdout);
    CHECK(sound != NULL);
    scenario_free(sound);
    const struct yaml_node *tree = yaml_parse("t.yaml", text, strlen(text), &arena, &diag);
    REQUIRE(tree != NULL);
    uint32_t key = 0;
    while (read_spoilt(tree, mistake, key)) {
        key++;
    }
    CHECK(key >= 10);
    diag_release(&diag);
    arena_release(&arena);
}

TEST(misspelt, keys_are_reported_and_the_rest_is_read)
{
    for (uint32_t i = 0; i < ARRAY_COUNT(texts); i++) {
        spoil_all(texts[i], MISSPELT);
    }
}

TEST(misspelt, keys_without_a_value_are_reported_and_the_rest_is_read)
{
    for (uint32_t i = 0; i < ARRAY_COUNT(texts); i++) {
        spoil_all(texts[i], EMPTY);
    }
}
