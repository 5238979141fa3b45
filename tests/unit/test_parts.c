/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table of a scenario's parts. tests/cli/verdicts/tested.sh tests their observations. */
#include "sim/input/schema.h"
#include "sim/spec/part.h"
#include "tests/unit/harness.h"

#include <string.h>

TEST(parts, every_top_level_key_is_accounted_for)
{
    for (uint32_t i = 0; i < schema_root()->key_count; i++) {
        CHECK(part_knows_key(schema_root()->keys[i].name));
    }
    CHECK(!part_knows_key("kubernetes"));
    CHECK(!part_knows_key("fault"));
}

TEST(parts, requests_have_distinct_names)
{
    char path[2 * PART_NAME_SIZE] = {0};
    memset(path, 'a', sizeof(path) - 1);
    const struct spec_http_request requests[] = {{.method = "GET", .path = "/"},
                                                 {.method = "GET", .path = "/"},
                                                 {.method = "GET", .path = "/", .name = "home"},
                                                 {.method = "GET", .path = path},
                                                 {.method = "GET", .path = path + 1}};
    const struct spec_load load = {.name = "users", .requests = requests, .request_count = 5};
    char names[5][PART_NAME_SIZE];
    for (uint32_t i = 0; i < part_request_count(&load); i++) {
        part_request_name(&load, i, names[i]);
        for (uint32_t k = 0; k < i; k++) {
            CHECK(strcmp(names[i], names[k]) != 0);
        }
    }
    CHECK(strcmp(names[0], "users/GET /") == 0);
    CHECK(strcmp(names[2], "users/home") == 0);
}
