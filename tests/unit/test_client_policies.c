/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The client policy list (sim/input/build/build_client.c), the scenario format and the presets
 * agree: each policy is a block, each block is a policy, and presets set nothing else. */
#include "sim/input/build/build.h"
#include "sim/input/preset.h"
#include "tests/unit/harness.h"

#include <stdio.h>
#include <string.h>

static const struct schema_object *client_object(void)
{
    return schema_key_of(schema_root(), "client")->object;
}

static bool is_policy(const char *key)
{
    bool is_policy = false;
    for (uint32_t i = 0; build_policies[i] != NULL && !is_policy; i++) {
        is_policy = strcmp(build_policies[i], key) == 0;
    }
    return is_policy;
}

TEST(client_policies, each_is_a_block_of_the_language_that_is_off_until_it_is_asked_for)
{
    uint32_t count = 0;
    for (; build_policies[count] != NULL; count++) {
        const struct schema_key *key = schema_key_of(client_object(), build_policies[count]);
        CHECK_EQUAL(key->form, SCHEMA_OBJECT);
        CHECK_TEXT(key->initial, "{}");
        CHECK(key->description != NULL);
    }
    CHECK(count >= 4);
}

TEST(client_policies, each_block_of_the_language_is_one)
{
    const struct schema_object *client = client_object();
    for (uint32_t i = 0; i < client->key_count; i++) {
        const char *name = client->keys[i].name;
        bool is_other = strcmp(name, "retry") == 0 || strcmp(name, "queue") == 0 ||
                        strcmp(name, "outlierDetection") == 0 || /* it belongs to the route */
                        strcmp(name, "connection") == 0;         /* and this to the network */
        bool is_block = client->keys[i].form == SCHEMA_OBJECT && !is_other;
        CHECK_EQUAL(is_policy(name), is_block);
    }
}

static bool is_wait(const char *key)
{
    uint32_t index = 0;
    while (build_waits[index] != NULL && strcmp(build_waits[index], key) != 0) {
        index++;
    }
    return build_waits[index] != NULL;
}

TEST(client_policies, presets_write_retries_policies_and_how_long_a_client_waits)
{
    struct arena arena;
    arena_init(&arena);
    uint32_t count = 0;
    for (; preset_at(count) != NULL; count++) {
        const struct yaml_node *keys = yaml_parse_own(preset_at(count)->keys, &arena);
        for (uint32_t i = 0; i < keys->count; i++) {
            const char *name = keys->keys[i]->text;
            CHECK(strcmp(name, "retry") == 0 || is_policy(name) || is_wait(name));
        }
    }
    CHECK(count >= 10);
    arena_release(&arena);
}

/* Does the list of a sweep have the name? */
static bool is_listed(const char *list, const char *name)
{
    const size_t length = strlen(name);
    for (const char *at = strstr(list, name); at != NULL; at = strstr(at + 1, name)) {
        if (strchr("[ ", at[-1]) != NULL && strchr(",]", at[length]) != NULL) {
            return true;
        }
    }
    return false;
}

TEST(client_policies, each_preset_is_in_the_shipped_table_or_equal_to_one_that_is)
{
    char text[16384] = "";
    FILE *file = fopen("scenarios/metastable/policies-by-store.yaml", "re");
    REQUIRE(file != NULL);
    CHECK(fread(text, 1, sizeof(text) - 1, file) > 0);
    CHECK_EQUAL(fclose(file), 0);
    const char *list = strstr(text, "client.retry.preset: [");
    REQUIRE(list != NULL);
    for (uint32_t i = 0; preset_at(i) != NULL; i++) {
        bool is_there = false;
        for (uint32_t other = 0; preset_at(other) != NULL; other++) {
            is_there |= strcmp(preset_at(i)->keys, preset_at(other)->keys) == 0 &&
                        is_listed(list, preset_at(other)->name);
        }
        CHECK_TEXT(is_there ? "" : preset_at(i)->name, "");
    }
}
