/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Validation of model options against the system that uses them. */
#include "sim/input/option.h"

#include "models/models.h"
#include "sim/input/scenario.h"
#include "tests/unit/harness.h"
#include "tests/unit/input_catalog.h"
#include "tests/unit/mistake.h"

#include <stdio.h>

static const struct sq_option options[] = {
    {"copies", SQ_OPTION_COUNT, "1", "1..4|..nodes", "nodes that have a key"},
    {"quorum", SQ_OPTION_COUNT, "1", "1..copies", ""},
    {"timeout", SQ_OPTION_DURATION, "1s", "1ms..", ""},
    {"interval", SQ_OPTION_DURATION, "100ms", "..<timeout", ""},
    {"block", SQ_OPTION_SIZE, "4KiB", "512B..64KiB", ""},
    {"target", SQ_OPTION_GROUP, "", NULL, ""},
    {"answers", SQ_OPTION_COUNT, "0", "..target", ""},
};
static const struct sq_model model = {.abi_version = SQ_ABI_VERSION,
                                      .size = sizeof(struct sq_model),
                                      .name = "store",
                                      .version = "1",
                                      .description = "a test model",
                                      .options = options,
                                      .option_count = ARRAY_COUNT(options),
                                      .roles = 1 << SQ_ROLE_NONE};

static const struct sq_model *find_model(void *, const char *name, const char *, struct err *)
{
    return strcmp(name, "server") == 0 ? &model_server : &model;
}

static const char *const model_names[] = {"store", NULL};
static const struct catalog catalog = {
    .find_model = find_model, .model_names = model_names, .check_names = catalog_checks};

/* Expects that error, or none if `text` is "". */
static void check_demand(const char *groups, const char *text)
{
    struct arena arena;
    struct diag diag;
    arena_init(&arena);
    diag_init(&diag);
    const char *file = arena_printf(
        &arena, "squall: 2\nname: t\nsystem: {groups: [%s]}\nload: {a: {rate: 1/s, target: a}}\n",
        groups);
    struct scenario *scenario = scenario_parse("t", file, strlen(file), &catalog, &diag);
    CHECK((scenario == NULL) == (*text != '\0'));
    CHECK_EQUAL(diag.count + diag.warning_count, *text != '\0');
    if (*text != '\0') {
        CHECK_ERROR(&diag, text);
    }
    scenario_free(scenario);
    diag_release(&diag);
    arena_release(&arena);
}

#define GROUP(options_) "{name: a, model: store, nodes: 3, options: {" options_ "}}"

TEST(option, ranges_end_at_values_options_and_nodes)
{
    check_demand(GROUP(""), "");
    check_demand(GROUP("copies: 3, quorum: 3, interval: 999ms, block: 512B"), "");
    check_demand(GROUP("copies: 0"), "invalid-option 3:71 | '0' | '1'");
    check_demand(GROUP("copies: 4"), "invalid-option 3:71 | '4' | '3'");
    check_demand(GROUP("copies: 2, quorum: 3"), "invalid-option 3:82 | '3' | 'copies' | '2'");
    check_demand(GROUP("interval: 1s"), "invalid-option 3:73 | '1s' | 'timeout' | '500ms'");
    check_demand(GROUP("timeout: 999us, interval: 0"), "invalid-option 3:72 | '999us' | '1ms'");
    check_demand(GROUP("block: 1MB"), "invalid-option 3:70 | '1MB' | '64KiB'");
}

#define CALLER(options_, client_)                                                                  \
    "{name: a, model: store, nodes: 1, options: {" options_ "}, client: {target: " client_ "}}, "  \
    "{name: back, model: store, nodes: 2}, "                                                       \
    "{name: other, model: store, nodes: 1, options: {target: back}, client: {target: back}}"

TEST(option, a_group_to_call_needs_a_client)
{
    check_demand(CALLER("target: back", "back"), "");
    check_demand(CALLER("target: back, answers: 2", "back"), "");
    check_demand(CALLER("target: back, answers: 3", "back"),
                 "invalid-option 3:86 | '3' | 'back' | '2'");
    check_demand(CALLER("target: bakc", "back"), "missing-client 3:71 -> back | 'a' | 'bakc'");
    check_demand(CALLER("target: other", "back"), "missing-client 3:71 -> back | 'a' | 'other'");
    check_demand(CALLER("", "back"),
                 "uncalled-group 3:62 | 'a' | 'back' | 'options: {target: back}'");
    check_demand(GROUP("target: back"), "missing-client 3:71 | 'a' | 'back'");
}

#define SERVER(options_, host_)                                                                    \
    "{name: a, model: server, nodes: 1, options: {servers: 2" options_ "}, host: {" host_ "}}"
#define NO_QUEUE " | {cores: 3} | 'uses: time'"

TEST(option, a_server_whose_services_take_all_processors_has_no_queue_to_limit)
{
    check_demand(SERVER(", queueLimit: 9", "cores: 2"), "too-few-cores | queueLimit" NO_QUEUE);
    check_demand(SERVER(", shedFrom: 9, shedUntil: 20", ""), "too-few-cores | shedFrom" NO_QUEUE);
    check_demand(SERVER(", limiter: vegas", ""), "too-few-cores | limiter" NO_QUEUE);
    check_demand(SERVER(", queueLimit: 9", "cores: 3"), "");
    check_demand(SERVER(", queueLimit: 9, uses: time", ""), "");
    check_demand(SERVER(", queueLimit: 9", "cpu: {perMessage: 0s, perByte: 0ns}"), "");
    check_demand(SERVER(", queueLimit: 1", ""), "");
}

TEST(option, what_belongs_to_a_switch_needs_it)
{
    check_demand(SERVER(", burst: 9", ""), "no-effect 3:83 | 'burst' | 'rate: 100/s'");
    check_demand(SERVER(", shedFrom: 9", ""), "no-effect 3:86 | 'shedFrom' | 'shedUntil: 200'");
    check_demand(SERVER(", burst: 9, rate: 5/s", ""), "");
    check_demand(SERVER(", burst: 0, shedLaw: cubic", ""), "");
}

/* An end that is misspelt would limit nothing. */
TEST(option, ends_of_all_ranges_have_a_value)
{
    uint32_t range_count = 0;
    for (uint32_t i = 0; models_builtin[i] != NULL; i++) {
        const struct sq_model *own = models_builtin[i];
        for (uint32_t j = 0; j < own->option_count; j++) {
            const struct schema_key key = option_key(&own->options[j]);
            char ranges[128];
            snprintf(ranges, sizeof(ranges), "%s", key.choices != NULL ? key.choices : "");
            const bool has_ranges = key.type != SCHEMA_CHOICE && ranges[0] != '\0';
            CHECK(!has_ranges || strstr(ranges, "..") != NULL);
            for (char *end = strtok(ranges, ".<|"); has_ranges && end != NULL;
                 end = strtok(NULL, ".<|")) {
                int64_t number = 0;
                bool is_known = strcmp(end, "nodes") == 0 || schema_read(&key, end, &number, NULL);
                for (uint32_t k = 0; k < own->option_count; k++) {
                    is_known = is_known || strcmp(own->options[k].name, end) == 0;
                }
                CHECK(is_known);
                range_count++;
            }
        }
    }
    CHECK(range_count > 20);
}

TEST(option, lists_and_maps_are_texts_one_behind_the_other)
{
    static const struct sq_option list = {"words", SQ_OPTION_LIST, "[]", NULL, ""};
    static const struct sq_option map = {"more", SQ_OPTION_MAP, "{}", NULL, ""};
    static const char pairs[] = "n1\0a\0n1\0\0n2\0c";
    struct arena arena;
    struct sq_value value;
    arena_init(&arena);
    CHECK(option_read(&list, yaml_parse_own("[a, '', b c]", &arena), ".", &arena, &value));
    CHECK_EQUAL(value.number, 3);
    CHECK(memcmp(value.text, "a\0\0b c", 7) == 0);
    CHECK(option_read(&map, yaml_parse_own("{n1: [a, ''], n2: c}", &arena), ".", &arena, &value));
    CHECK_EQUAL(value.number, 6);
    CHECK(memcmp(value.text, pairs, sizeof(pairs)) == 0);
    arena_release(&arena);
}

/* A stored scenario spells out the defaults. Replay and reuse find its runs only if it reads back
 * as the same text. */
static void check_defaults_read_back(const struct sq_model *subject)
{
    struct arena arena;
    struct diag diag;
    arena_init(&arena);
    diag_init(&diag);
    const struct schema_object object = option_object(subject, &arena);
    const struct yaml_node *stored =
        schema_complete(&object, NULL, "", SCHEMA_FILL_ALL, &arena, &diag);
    const struct yaml_node *read =
        schema_complete(&object, stored, "", SCHEMA_FILL_ALL, &arena, &diag);
    CHECK_EQUAL(read->count, stored->count);
    for (uint32_t i = 0; i < stored->count && i < read->count; i++) {
        if (stored->items[i]->kind == YAML_SCALAR) {
            CHECK_TEXT(stored->items[i]->text, read->items[i]->text);
        }
    }
    diag_release(&diag);
    arena_release(&arena);
}

TEST(option, defaults_of_all_models_read_back_unchanged)
{
    static const struct sq_option unusual[] = {{"idle", SQ_OPTION_DURATION, "120000ms", NULL, ""},
                                               {"mask", SQ_OPTION_COUNT, "0x10", NULL, ""},
                                               {"mode", SQ_OPTION_CHOICE, "Fast", "fast|slow", ""}};
    check_defaults_read_back(&(struct sq_model){
        .name = "plugin", .options = unusual, .option_count = ARRAY_COUNT(unusual)});
    for (uint32_t i = 0; models_builtin[i] != NULL; i++) {
        check_defaults_read_back(models_builtin[i]);
    }
}
