/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Short writes, as write(2) allows: a caller that continues loses nothing, and one that does not
 * must be able to detect it. */
#include "tests/unit/scripted_model.h"

#include "sim/fault/fault.h"
#include "tests/unit/planned.h"

#ifdef HAVE_RAFT
#include "models/raft/library.h"
#endif

#include <stdio.h>

#define SIZE 1000
#define PAGE INT64_C(4096)

static void check_content(struct sq_env *env, sq_file file, size_t expected)
{
    static const char written[SIZE] = {[0] = 'a', [SIZE - 1] = 'z'};
    char content[SIZE];
    size_t got = 0;
    CHECK_EQUAL(env->disk->read(env, file, content, SIZE, 0, &got), SQ_OK);
    CHECK_EQUAL(got, expected);
    CHECK(memcmp(content, written, got) == 0);
}

static enum sq_status boot_writes(struct sq_env *env)
{
    static const char data[SIZE] = {[0] = 'a', [SIZE - 1] = 'z'};
    sq_file files[2];
    size_t wrote = 0;
    env->clock->sleep(env, 200 * NS_PER_MS);
    CHECK_EQUAL(env->disk->open(env, "some", SQ_OPEN_CREATE, &files[0]), SQ_OK);
    CHECK_EQUAL(env->disk->open(env, "all", SQ_OPEN_CREATE, &files[1]), SQ_OK);
    CHECK_EQUAL(env->disk->write_some(env, files[0], data, SIZE, 0, &wrote), SQ_OK);
    CHECK(wrote > 0);
    CHECK(wrote < SIZE);
    check_content(env, files[0], wrote);
    CHECK_EQUAL(env->disk->write(env, files[1], data, SIZE, 0), SQ_OK);
    check_content(env, files[1], SIZE);
    note(env, wrote);
    return SQ_OK;
}

TEST(short_write, a_write_is_cut_and_a_loop_of_them_is_not)
{
    struct spec_fault fault = fault_of(SPEC_IO_CHAOS, SPEC_ACTION_SHORT_WRITE, 1, 100, 800);
    struct world_fixture fixture;
    struct world *world = begin(&fixture, 1, (struct script){.boot = boot_writes});
    fixture.spec.faults = &fault;
    fixture.spec.fault_count = 1;
    run(world, &fixture, 1, NS_PER_S);
    CHECK_EQUAL(note_count, 1);
    world_free(world);
}

/* Three pages are free. */
static enum sq_status boot_fills(struct sq_env *env)
{
    static const char data[5 * PAGE] = {0};
    sq_file file;
    size_t wrote = 0;
    CHECK_EQUAL(env->disk->open(env, "file", SQ_OPEN_CREATE, &file), SQ_OK);
    CHECK_EQUAL(env->disk->write_some(env, file, data, sizeof(data), 0, &wrote), SQ_OK);
    CHECK_EQUAL(wrote, 3 * PAGE);
    CHECK_EQUAL(env->disk->write_some(env, file, data, PAGE, 3 * PAGE, &wrote), SQ_E_NOSPC);
    CHECK_EQUAL(wrote, 0);
    note(env, 1);
    return SQ_OK;
}

TEST(short_write, a_full_disk_says_so_when_nothing_fits)
{
    struct world_fixture fixture;
    struct world *world = begin(&fixture, 1, (struct script){.boot = boot_fills});
    fixture.spec.disk.capacity_bytes = 3 * PAGE;
    run(world, &fixture, 1, NS_PER_S);
    CHECK_EQUAL(note_count, 1);
    world_free(world);
}

/* Operations after the fault that were answered, out of a hundred. */
static uint32_t answered_after(const char *system)
{
    char text[1024];
    snprintf(
        text, sizeof(text),
        "squall: 2\nname: t\ntime: {limit: 16s}\nsystem: {model: %s}\n"
        "load: {a: {rate: 100/s, workload: {updateProportion: 100%%}}}\n"
        "faults: [{name: f, kind: IOChaos, action: shortWrite, mode: all, between: [5s, 6s]}]\n",
        system);
    struct planned planned;
    if (!planned_open(&planned, text, NULL, &planned_catalog)) {
        return UINT32_MAX;
    }
    struct world *world = world_new();
    world_reset(world, &planned.plan.cells[0].spec, 1, NULL);
    world_run(world, INT64_MAX, UINT64_MAX);
    uint32_t count = 0;
    for (uint32_t i = 0; i < world->history.operations.count; i++) {
        const struct sq_operation *operation = vec_at(&world->history.operations, i);
        const bool is_meant = operation->load == 0 && operation->intended >= 14 * NS_PER_S &&
                              operation->intended < 15 * NS_PER_S;
        count += is_meant && operation->outcome == SQ_OUTCOME_OK;
    }
    world_free(world);
    planned_close(&planned);
    return count;
}

/* SQLite's unix VFS goes on with the rest. libraft takes the disk for full (uv_writer.c: "short
 * write", RAFT_NOSPACE), and writes nothing more until it is started again. From 0.22 on,
 * it repeats the write after 5 s. */
TEST(short_write, sqlite_goes_on_and_libraft_does_not)
{
    CHECK_EQUAL(answered_after("sqlite-single, nodes: 1"), 100);
    CHECK_EQUAL(answered_after("quorum, nodes: 3"), 100);
#ifdef HAVE_RAFT
    const uint32_t answered = answered_after("raft, nodes: 3");
    CHECK(LIBRARY_HAS_STEPS ? answered > 90 : answered == 0);
#endif
}
