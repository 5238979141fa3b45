/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Syncs of a range, as by O_DSYNC and msync. */
#include "tests/unit/disk_lab.h"

#define PAGES 6

static void sync_range(struct fixture *fixture, sq_file file, uint64_t offset, size_t size)
{
    struct disk_call call = {.method = DISK_SYNC, .file = file, .offset = offset, .size = size};
    CHECK_EQUAL(perform(fixture, &call), SQ_OK);
}

static sq_file start(struct fixture *fixture)
{
    const sq_file file = opened(fixture, "a");
    CHECK_EQUAL(filled(fixture, file, 'a', 2 * PAGE, 0), SQ_OK);
    CHECK_EQUAL(synced(fixture, file), SQ_OK);
    CHECK_EQUAL(synced_dir(fixture), SQ_OK);
    return file;
}

static void write_then_sync_other_page(struct fixture *fixture)
{
    const sq_file file = start(fixture);
    CHECK_EQUAL(filled(fixture, file, 'b', 1, 0), SQ_OK);
    CHECK_EQUAL(filled(fixture, file, 'c', 1, PAGE), SQ_OK);
    sync_range(fixture, file, PAGE, 1);
}

TEST(disk_range, writes_to_other_pages_stay_unsynced)
{
    char seen[8];
    see_outcomes(SPEC_DIRECTORY_STRICT, write_then_sync_other_page, "a", seen);
    CHECK_TEXT(seen, "ab");
}

TEST(disk_range, an_earlier_truncation_is_synced)
{
    struct fixture fixture = fixture_new(SPEC_DIRECTORY_STRICT);
    fixture_reset(&fixture, 1);
    const sq_file file = start(&fixture);
    CHECK_EQUAL(truncated(&fixture, file, 0), SQ_OK);
    CHECK_EQUAL(filled(&fixture, file, 'b', 10, 0), SQ_OK);
    sync_range(&fixture, file, 0, 10);
    disk_power_loss_of(fixture.disk, fixture.now_ns, SPEC_SURVIVAL_NOTHING, 0);
    CHECK_EQUAL(size_of(&fixture, opened(&fixture, "a")), 10);
    disk_free(fixture.disk);
}

/* The reference: what the page cache has, and what must be on the medium. */
struct images {
    char cached[PAGES * PAGE];
    char durable[PAGES * PAGE];
    size_t cached_size;
    size_t durable_size;
};

static void write_randomly(struct fixture *fixture, sq_file file, char value, struct rng *rng,
                           struct images *images)
{
    const size_t offset = rng_below(rng, (PAGES - 1) * PAGE);
    const size_t size = 1 + rng_below(rng, PAGE);
    CHECK_EQUAL(filled(fixture, file, value, size, offset), SQ_OK);
    memset(images->cached + offset, value, size);
    images->cached_size = offset + size > images->cached_size ? offset + size : images->cached_size;
    if (rng_below(rng, 2) == 0) {
        const size_t first = offset / PAGE * PAGE;
        size_t end = (offset + size + PAGE - 1) / PAGE * PAGE;
        end = end < images->cached_size ? end : images->cached_size;
        sync_range(fixture, file, offset, size);
        memcpy(images->durable + first, images->cached + first, end - first);
        images->durable_size = end > images->durable_size ? end : images->durable_size;
    }
}

TEST(disk_range, exactly_the_synced_pages_are_durable)
{
    static struct images images;
    static char data[PAGES * PAGE];
    struct fixture fixture = fixture_new(SPEC_DIRECTORY_STRICT);
    for (uint64_t seed = 0; seed < 300; seed++) {
        struct rng rng = rng_stream(seed, "test", 0, "writes");
        fixture_reset(&fixture, seed);
        const sq_file file = start(&fixture);
        images = (struct images){.cached_size = 2 * PAGE, .durable_size = 2 * PAGE};
        memset(images.cached, 'a', 2 * PAGE);
        memset(images.durable, 'a', 2 * PAGE);
        for (uint64_t i = 0; i <= seed % 8; i++) {
            write_randomly(&fixture, file, (char)('b' + i), &rng, &images);
        }
        struct disk_glance glance = {.is_durable = true, .data = data, .size = sizeof(data)};
        CHECK(disk_glance(fixture.disk, "a", &glance));
        CHECK_EQUAL(glance.got, images.durable_size);
        CHECK(memcmp(data, images.durable, images.durable_size) == 0);
        const bool keeps_nothing = seed % 3 == 0;
        disk_power_loss_of(fixture.disk, fixture.now_ns,
                           keeps_nothing ? SPEC_SURVIVAL_NOTHING : SPEC_SURVIVAL_SUBSET, 0);
        const size_t size = got(&fixture, opened(&fixture, "a"), data, sizeof(data), 0);
        CHECK(keeps_nothing ? size == images.durable_size : size >= images.durable_size);
        bool is_legal = true;
        for (size_t at = 0; at < images.durable_size; at += PAGE) {
            const size_t rest = images.durable_size - at < PAGE ? images.durable_size - at : PAGE;
            const bool is_clean = memcmp(images.cached + at, images.durable + at, rest) == 0;
            is_legal &=
                !(keeps_nothing || is_clean) || memcmp(data + at, images.durable + at, rest) == 0;
        }
        CHECK(is_legal);
    }
    disk_free(fixture.disk);
}

TEST(disk_range, a_later_failed_sync_does_not_undo_it)
{
    for (uint32_t failed = SPEC_FAILED_CLEAN; failed <= SPEC_FAILED_DIRTY; failed++) {
        struct fixture fixture = fixture_new(SPEC_DIRECTORY_STRICT);
        struct fault fault = fault_of(SPEC_IO_SYNC);
        char value = 0;
        fixture.spec.failed_sync = (enum spec_failed_sync)failed;
        fixture_reset(&fixture, 1);
        const sq_file file = start(&fixture);
        CHECK_EQUAL(filled(&fixture, file, 'b', 1, 0), SQ_OK);
        CHECK_EQUAL(filled(&fixture, file, 'c', 1, PAGE), SQ_OK);
        sync_range(&fixture, file, PAGE, 1);
        fault.status = SQ_E_IO;
        disk_filter_add(fixture.disk, &fault.filter);
        CHECK_EQUAL(synced(&fixture, file), SQ_E_IO);
        disk_filter_remove(fixture.disk, &fault.filter);
        disk_power_loss_of(fixture.disk, fixture.now_ns, SPEC_SURVIVAL_NOTHING, 0);
        CHECK_EQUAL(got(&fixture, opened(&fixture, "a"), &value, 1, PAGE), 1);
        CHECK_EQUAL(value, 'c');
        disk_free(fixture.disk);
    }
}
