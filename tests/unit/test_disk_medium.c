/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The durable contents that a disk reports must equal the worst case of a power loss. */
#include "tests/unit/disk_lab.h"

static bool is_safe(struct fixture *fixture, uint64_t mark)
{
    return disk_is_safe(fixture->disk, fixture->now_ns, mark);
}

static uint64_t mark_of(struct fixture *fixture, const char *name)
{
    return disk_unsafe(fixture->disk, fixture->now_ns, name);
}

/* How many of up to 16 bytes somebody finds who looks on. */
static size_t seen_of(const struct fixture *fixture, const char *name, uint64_t offset, char *data)
{
    struct disk_glance glance = {.offset = offset, .data = data, .size = 16};
    return disk_glance(fixture->disk, name, &glance) ? glance.got : 0;
}

TEST(disk_medium, a_file_is_safe_when_its_content_and_its_name_are_synced)
{
    struct fixture fixture = fixture_new(SPEC_DIRECTORY_STRICT);
    fixture_reset(&fixture, 1);
    sq_file file = opened(&fixture, "log");
    CHECK_EQUAL(filled(&fixture, file, 'a', 10, 0), SQ_OK);
    const uint64_t first = mark_of(&fixture, "log");
    CHECK(first != 0);
    CHECK(!is_safe(&fixture, first));
    CHECK_EQUAL(synced(&fixture, file), SQ_OK);
    CHECK(!is_safe(&fixture, first));
    CHECK_EQUAL(synced_dir(&fixture), SQ_OK);
    CHECK(is_safe(&fixture, first));
    CHECK_EQUAL(mark_of(&fixture, "log"), 0);
    disk_free(fixture.disk);
}

TEST(disk_medium, a_mark_means_what_was_written_before_it)
{
    struct fixture fixture = fixture_new(SPEC_DIRECTORY_ORDERED);
    fixture_reset(&fixture, 1);
    sq_file file = opened(&fixture, "log");
    CHECK_EQUAL(filled(&fixture, file, 'a', 10, 0), SQ_OK);
    const uint64_t first = mark_of(&fixture, "log");
    CHECK_EQUAL(synced(&fixture, file), SQ_OK);
    CHECK_EQUAL(synced_dir(&fixture), SQ_OK);
    CHECK_EQUAL(filled(&fixture, file, 'b', 10, 10), SQ_OK);
    CHECK(is_safe(&fixture, first));
    CHECK(!is_safe(&fixture, mark_of(&fixture, "log")));
    disk_free(fixture.disk);
}

TEST(disk_medium, what_a_power_loss_took_is_not_safe)
{
    struct fixture fixture = fixture_new(SPEC_DIRECTORY_ORDERED);
    uint32_t kept = 0;
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        fixture_reset(&fixture, seed);
        sq_file file = opened(&fixture, "log");
        CHECK_EQUAL(synced_dir(&fixture), SQ_OK);
        CHECK_EQUAL(filled(&fixture, file, 'a', 10, 0), SQ_OK);
        const uint64_t mark = mark_of(&fixture, "log");
        disk_power_loss(fixture.disk, fixture.now_ns);
        if (is_safe(&fixture, mark)) {
            CHECK_EQUAL(content_of(&fixture, "log"), 'a');
            kept++;
        }
    }
    CHECK(kept > 0 && kept < SEEDS);
    disk_free(fixture.disk);
}

TEST(disk_medium, a_failed_sync_leaves_holes_that_the_next_one_does_not_fill)
{
    struct fixture fixture = fixture_new(SPEC_DIRECTORY_ORDERED);
    fixture_reset(&fixture, 1);
    sq_file file = opened(&fixture, "log");
    CHECK_EQUAL(synced_dir(&fixture), SQ_OK);
    CHECK_EQUAL(filled(&fixture, file, 'a', 10, 0), SQ_OK);
    struct fault fault = fault_of(SPEC_IO_SYNC);
    fault.status = SQ_E_IO;
    disk_filter_add(fixture.disk, &fault.filter);
    CHECK_EQUAL(synced(&fixture, file), SQ_E_IO);
    disk_filter_remove(fixture.disk, &fault.filter);
    CHECK_EQUAL(synced(&fixture, file), SQ_OK);
    CHECK(!is_safe(&fixture, mark_of(&fixture, "log")));
    disk_free(fixture.disk);
}

TEST(disk_medium, a_peek_sees_what_was_written_and_after_a_power_loss_what_is_left)
{
    struct fixture fixture = fixture_new(SPEC_DIRECTORY_ORDERED);
    char data[8] = "";
    fixture_reset(&fixture, 1);
    sq_file file = opened(&fixture, "log");
    CHECK_EQUAL(filled(&fixture, file, 'a', 4, 0), SQ_OK);
    CHECK_EQUAL(synced(&fixture, file), SQ_OK);
    CHECK_EQUAL(filled(&fixture, file, 'b', 4, 4), SQ_OK);
    CHECK_EQUAL(seen_of(&fixture, "log", 2, data), 6);
    CHECK(memcmp(data, "aabbbb", 6) == 0);
    CHECK_EQUAL(seen_of(&fixture, "other", 0, data), 0);
    disk_power_loss_of(fixture.disk, fixture.now_ns, SPEC_SURVIVAL_NOTHING, 0);
    CHECK_EQUAL(seen_of(&fixture, "log", 2, data), 2);
    disk_free(fixture.disk);
}

TEST(disk_medium, what_is_old_enough_has_been_written_back)
{
    struct fixture fixture = fixture_new(SPEC_DIRECTORY_ORDERED);
    fixture.spec.data_age_ns = 30000 * MS;
    fixture.spec.name_age_ns = 5000 * MS;
    fixture_reset(&fixture, 1);
    sq_file file = opened(&fixture, "log");
    CHECK_EQUAL(filled(&fixture, file, 'a', 10, 0), SQ_OK);
    const uint64_t mark = mark_of(&fixture, "log");
    CHECK(!is_safe(&fixture, mark));
    fixture.now_ns = 40000 * MS;
    CHECK(is_safe(&fixture, mark));
    disk_free(fixture.disk);
}
