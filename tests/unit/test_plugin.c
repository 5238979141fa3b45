/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Which tables of plug-ins squall takes, and that nothing is added to squall.h without a sign. */
#include "sim/host/plugin/plugin.h"

#include "sim/migrate/plugin.h"
#include "tests/unit/harness.h"
#include "tests/unit/snapshot.h"

#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

static enum sq_status boot(struct sq_env *env)
{
    (void)env;
    return SQ_OK;
}

static struct sq_model model_of_version(uint32_t version)
{
    const size_t size = version < 4    ? 96
                        : version < 9  ? 128
                        : version < 14 ? 136
                        : version < 18 ? 168
                                       : sizeof(struct sq_model);
    return (struct sq_model){
        .abi_version = version, .size = (uint32_t)size, .name = "m", .boot = boot};
}

static bool plugin_check(const struct sq_model *model, const char *path, struct err *err)
{
    struct arena arena;
    arena_init(&arena);
    const bool is_taken = plugin_copy(model, path, &arena, err) != NULL;
    arena_release(&arena);
    return is_taken;
}

TEST(plugin, of_a_newer_or_too_old_header_is_refused)
{
    for (uint32_t version = 0; version <= SQ_ABI_VERSION + 2; version++) {
        const struct sq_model model = model_of_version(version);
        const bool is_known = version >= 18 && version <= SQ_ABI_VERSION;
        struct err err = {0};
        CHECK_EQUAL(plugin_check(&model, "m.so", &err), is_known);
        if (!is_known) {
            char text[128];
            snprintf(text, sizeof(text), "%u ... %u", version, SQ_ABI_VERSION);
            CHECK_EQUAL(err.code, ERR_INPUT);
            CHECK_MENTIONS(err.text, "m.so", text);
        }
    }
}

TEST(plugin, without_a_name_or_of_another_size_is_refused)
{
    struct sq_model model = model_of_version(SQ_ABI_VERSION);
    struct err err = {0};
    model.size -= 8;
    CHECK(!plugin_check(&model, "m.so", &err));
    CHECK_MENTIONS(err.text, "sq_model");
    model = model_of_version(SQ_ABI_VERSION);
    model.name = NULL;
    CHECK(!plugin_check(&model, "m.so", &err));
    CHECK_SNAPSHOT(err.text);
    CHECK(!plugin_check(NULL, "m.so", &err));
}

/* Behind it is nothing that may be read. */
TEST(plugin, the_table_of_an_older_one_is_read_up_to_its_end)
{
    const size_t page = (size_t)sysconf(_SC_PAGESIZE);
    const size_t size = offsetof(struct sq_model, signals);
    uint8_t *pages =
        mmap(NULL, 2 * page, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    REQUIRE(pages != MAP_FAILED);
    REQUIRE(mprotect(pages + page, page, PROT_NONE) == 0);
    const struct sq_model whole = model_of_version(3);
    const struct sq_model *model = (const struct sq_model *)(pages + page - size);
    memcpy(pages + page - size, &whole, size);
    struct arena arena;
    arena_init(&arena);
    const struct sq_model *copy = migrate_model(model, &arena);
    REQUIRE(copy != NULL);
    CHECK(copy->boot == boot && copy->signal_count == 0 && copy->fault_model == NULL);
    CHECK(!migrate_has_priority(copy));
    arena_release(&arena);
    munmap(pages, 2 * page);
}

TEST(plugin, with_a_signal_that_has_no_name_is_refused)
{
    static const struct sq_signal signals[] = {{.name = "flush"}, {.description = "forgets"}};
    struct sq_model model = model_of_version(SQ_ABI_VERSION);
    struct err err = {0};
    model.signals = signals;
    model.signal_count = 1;
    CHECK(plugin_check(&model, "m.so", &err));
    model.signal_count = 2;
    CHECK(!plugin_check(&model, "m.so", &err));
    CHECK_SNAPSHOT(err.text, "2");
}

TEST(plugin, with_a_name_that_is_no_name_is_refused)
{
    static const struct sq_name names[] = {{SQ_NAME_GAUGE, "queue", NULL},
                                           {SQ_NAME_PROBE, NULL, "it was full"}};
    struct sq_model model = model_of_version(SQ_ABI_VERSION);
    struct err err = {0};
    model.names = names;
    model.name_count = 1;
    CHECK(plugin_check(&model, "m.so", &err));
    model.name_count = 2;
    CHECK(!plugin_check(&model, "m.so", &err));
    CHECK_SNAPSHOT(err.text, "2");
}

/* Another size here is another version: squall.h says what came with which. */
TEST(plugin, version_16_has_tables_of_these_sizes)
{
    static const size_t pointer = sizeof(void *);
    CHECK_EQUAL(SQ_ABI_VERSION, 21);
    CHECK_EQUAL(SQ_SEE_COUNT, 24);
    CHECK_EQUAL(sizeof(struct sq_clock_ops), 7 * pointer);
    CHECK_EQUAL(sizeof(struct sq_net_ops), pointer);
    CHECK_EQUAL(sizeof(struct sq_disk_ops), 13 * pointer);
    CHECK_EQUAL(sizeof(struct sq_cpu_ops), 3 * pointer);
    CHECK_EQUAL(sizeof(struct sq_fiber_ops), 8 * pointer);
    CHECK_EQUAL(sizeof(struct sq_rand_ops), 3 * pointer);
    CHECK_EQUAL(sizeof(struct sq_mem_ops), 7 * pointer);
    CHECK_EQUAL(sizeof(struct sq_call_ops), 6 * pointer);
    CHECK_EQUAL(sizeof(struct sq_trace_ops), 11 * pointer);
    CHECK_EQUAL(sizeof(struct sq_request), 48);
    CHECK_EQUAL(sizeof(struct sq_call_options), 72);
    CHECK_EQUAL(sizeof(struct sq_reply_options), 64);
    CHECK_EQUAL(sizeof(struct sq_env), 120);
    CHECK_EQUAL(sizeof(struct sq_signal), 4 * pointer);
    CHECK_EQUAL(sizeof(struct sq_model), 176);
    CHECK_EQUAL(offsetof(struct sq_model, signals), 96); /* all that versions 2 and 3 have */
}
