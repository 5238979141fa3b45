/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * File system state after a power loss: after a failed sync, a rename, a new name, and some time
 * without a sync. Sources are in sim/input/filesystem.c. Outcomes are a file's first bytes after
 * many power losses: '-' is no file, '0' an empty file, and '.' a NUL. */
#include "tests/unit/disk_lab.h"

#include "sim/base/units.h"
#include "sim/input/filesystem.h"

#define HISTORIES 300
#define PAGES     5

enum { POSIX, EXT4, XFS, BTRFS };

static struct fixture fixture_on(uint32_t filesystem)
{
    struct fixture fixture = fixture_new(SPEC_DIRECTORY_STRICT);
    filesystem_apply(filesystem, &fixture.spec);
    return fixture;
}

/* The outcomes of the history on each file system; `wanted` in the order of the enum. */
static void check_outcomes(void (*prepare)(struct fixture *fixture), const char *name,
                           const char *const *wanted)
{
    for (uint32_t filesystem = POSIX; filesystem <= BTRFS; filesystem++) {
        struct fixture fixture = fixture_on(filesystem);
        char seen[8];
        see(&fixture, prepare, name, seen);
        CHECK_TEXT(seen, wanted[filesystem]);
        disk_free(fixture.disk);
    }
}

static sq_file settled(struct fixture *fixture, const char *name, char value, size_t size)
{
    sq_file file = opened(fixture, name);
    CHECK_EQUAL(filled(fixture, file, value, size, 0), SQ_OK);
    CHECK_EQUAL(synced(fixture, file), SQ_OK);
    CHECK_EQUAL(synced_dir(fixture), SQ_OK);
    return file;
}

static void fail_sync(struct fixture *fixture, sq_file file)
{
    struct fault fault = fault_of(SPEC_IO_SYNC);
    fault.status = SQ_E_IO;
    disk_filter_add(fixture->disk, &fault.filter);
    CHECK_EQUAL(synced(fixture, file), SQ_E_IO);
    disk_filter_remove(fixture->disk, &fault.filter);
}

/* ------------------------------------------------------------------------------------------------
 * failed syncs */

static void prepare_failed_sync(struct fixture *fixture)
{
    sq_file file = settled(fixture, "a", 'o', 100);
    filled(fixture, file, 'n', 100, 0);
    fail_sync(fixture, file);
    CHECK_EQUAL(synced(fixture, file), SQ_OK);
}

TEST(disk_filesystem, a_failed_sync_loses_the_data_and_the_next_one_says_ok)
{
    check_outcomes(prepare_failed_sync, "a", (const char *const[]){"o", "o", "o", "o"});
    for (uint32_t filesystem = POSIX; filesystem <= BTRFS; filesystem++) {
        struct fixture fixture = fixture_on(filesystem);
        fixture_reset(&fixture, 1);
        prepare_failed_sync(&fixture);
        disk_crash(fixture.disk); /* the page cache outlives the process */
        CHECK_EQUAL(content_of(&fixture, "a"), filesystem == BTRFS ? 'o' : 'n');
        disk_free(fixture.disk);
    }
}

static void prepare_write_after_failure(struct fixture *fixture)
{
    sq_file file = settled(fixture, "a", 'o', 2 * PAGE);
    filled(fixture, file, 'n', 2 * PAGE, 0);
    fail_sync(fixture, file);
    filled(fixture, file, 'x', 1, PAGE - 1);
    CHECK_EQUAL(synced(fixture, file), SQ_OK);
}

TEST(disk_filesystem, a_later_write_takes_its_whole_page_to_the_disk_and_no_other)
{
    struct fixture fixture = fixture_on(EXT4);
    char data[2 * PAGE];
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        fixture_reset(&fixture, seed);
        prepare_write_after_failure(&fixture);
        disk_power_loss(fixture.disk, fixture.now_ns);
        CHECK_EQUAL(got(&fixture, opened(&fixture, "a"), data, sizeof(data), 0), sizeof(data));
        CHECK(is_all(data, 'n', PAGE - 1));
        CHECK_EQUAL(data[PAGE - 1], 'x');
        CHECK(is_all(data + PAGE, 'o', PAGE));
    }
    disk_free(fixture.disk);
}

TEST(disk_filesystem, the_size_arrives_although_the_data_do_not)
{
    struct fixture fixture = fixture_on(EXT4);
    char data[PAGE];
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        fixture_reset(&fixture, seed);
        sq_file file = settled(&fixture, "a", 'o', PAGE);
        CHECK_EQUAL(truncated(&fixture, file, 10), SQ_OK);
        filled(&fixture, file, 'n', 100, 500);
        fail_sync(&fixture, file);
        CHECK_EQUAL(synced(&fixture, file), SQ_OK);
        disk_power_loss(fixture.disk, fixture.now_ns);
        CHECK_EQUAL(got(&fixture, opened(&fixture, "a"), data, sizeof(data), 0), 600);
        CHECK(is_all(data, 'o', 10));
        CHECK(is_all(data + 10, 0, 590));
    }
    disk_free(fixture.disk);
}

TEST(disk_filesystem, a_sync_under_way_keeps_its_promise_when_another_one_fails)
{
    for (uint32_t filesystem = POSIX; filesystem <= BTRFS; filesystem++) {
        struct fixture fixture = fixture_on(filesystem);
        char data[2 * PAGE];
        for (uint64_t seed = 0; seed < SEEDS; seed++) {
            fixture_reset(&fixture, seed);
            sq_file file = settled(&fixture, "a", 'o', 2 * PAGE);
            filled(&fixture, file, 'f', PAGE, 0);
            struct disk_call first = {.method = DISK_SYNC, .file = file};
            disk_begin(fixture.disk, fixture.now_ns, &first);
            filled(&fixture, file, 's', PAGE, PAGE);
            fail_sync(&fixture, file);
            disk_end(fixture.disk, &first);
            CHECK_EQUAL(first.status, SQ_OK);
            CHECK_EQUAL(synced(&fixture, file), SQ_OK);
            disk_power_loss(fixture.disk, fixture.now_ns);
            CHECK_EQUAL(got(&fixture, opened(&fixture, "a"), data, sizeof(data), 0), sizeof(data));
            CHECK(is_all(data, 'f', PAGE));
            CHECK(is_all(data + PAGE, 'o', PAGE));
        }
        disk_free(fixture.disk);
    }
}

/* What a page may hold after a power loss: what is on the medium, or anything since. */
struct page_reference {
    char medium;
    char since[64];
    uint32_t count; /* 0: the page is clean */
    char cached;
};

static void do_something(struct fixture *fixture, sq_file file, struct page_reference *pages,
                         struct rng *rng)
{
    struct page_reference *page = &pages[rng_below(rng, PAGES)];
    uint64_t action = rng_below(rng, 8);
    if (action < 6) {
        page->cached = (char)('a' + rng_below(rng, 26));
        page->since[page->count++] = page->cached;
        filled(fixture, file, page->cached, PAGE, (uint64_t)(page - pages) * PAGE);
        return;
    }
    bool is_failed = action == 6;
    if (is_failed) {
        fail_sync(fixture, file);
    } else {
        CHECK_EQUAL(synced(fixture, file), SQ_OK);
    }
    for (uint32_t i = 0; i < PAGES; i++) {
        if (pages[i].count > 0 && !is_failed) {
            pages[i].medium = pages[i].cached;
        }
        pages[i].count = 0;
    }
}

TEST(disk_filesystem, random_histories_with_failed_syncs_leave_what_they_may)
{
    struct fixture fixture = fixture_on(EXT4);
    struct rng rng = rng_stream(1, "histories", 0, "test");
    uint32_t stale_count = 0;
    for (uint64_t seed = 0; seed < HISTORIES; seed++) {
        struct page_reference pages[PAGES];
        fixture_reset(&fixture, seed);
        sq_file file = settled(&fixture, "a", 'A', PAGES * PAGE);
        for (uint32_t i = 0; i < PAGES; i++) {
            pages[i] = (struct page_reference){.medium = 'A', .cached = 'A'};
        }
        for (uint64_t left = rng_below(&rng, 60); left > 0; left--) {
            do_something(&fixture, file, pages, &rng);
        }
        disk_power_loss(fixture.disk, fixture.now_ns);
        file = opened(&fixture, "a");
        for (uint32_t i = 0; i < PAGES; i++) {
            char data[PAGE];
            CHECK_EQUAL(got(&fixture, file, data, PAGE, (uint64_t)i * PAGE), PAGE);
            for (uint32_t at = 0; at < PAGE; at += 512) {
                bool is_since = memchr(pages[i].since, data[at], pages[i].count) != NULL;
                CHECK(data[at] == pages[i].medium || is_since);
                CHECK(is_all(data + at, data[at], 512));
            }
            stale_count += pages[i].count == 0 && pages[i].medium != pages[i].cached;
        }
    }
    CHECK(stale_count > HISTORIES / 10);
    disk_free(fixture.disk);
}

/* ------------------------------------------------------------------------------------------------
 * names */

static void prepare_replacement(struct fixture *fixture)
{
    settled(fixture, "a", 'o', 100);
    filled(fixture, opened(fixture, "a.new"), 'n', 100, 0);
    CHECK_EQUAL(renamed(fixture, "a.new", "a"), SQ_OK);
}

static void prepare_older_replacement(struct fixture *fixture)
{
    prepare_replacement(fixture);
    fixture->now_ns += NS_PER_S;
    synced_dir(fixture);
}

/* An outcome with zeros is not listed, so tests/disk covers those of ext4. */
TEST(disk_filesystem, a_rename_over_a_file_starts_its_write_on_ext4_and_btrfs)
{
    check_outcomes(prepare_replacement, "a", (const char *const[]){"0no", "no", "0no", "0no"});
    check_outcomes(prepare_older_replacement, "a", (const char *const[]){"0n", "n", "0n", "n"});
}

static void prepare_own_name(struct fixture *fixture)
{
    sq_file file = opened(fixture, "a");
    filled(fixture, file, 'a', 100, 0);
    synced(fixture, file);
}

static void prepare_other_name(struct fixture *fixture)
{
    opened(fixture, "b");
    prepare_own_name(fixture);
}

/* As xfstests generic/342: the sync of a new file finds its name taken by a rename. */
static void prepare_name_in_the_way(struct fixture *fixture)
{
    settled(fixture, "a", 'o', 100);
    CHECK_EQUAL(renamed(fixture, "a", "b"), SQ_OK);
    prepare_own_name(fixture);
}

TEST(disk_filesystem, a_sync_takes_the_name_of_the_file_along_and_what_it_depends_on)
{
    check_outcomes(prepare_own_name, "a", (const char *const[]){"-a", "a", "a", "a"});
    check_outcomes(prepare_other_name, "b", (const char *const[]){"-0", "0", "0", "-0"});
    check_outcomes(prepare_name_in_the_way, "b", (const char *const[]){"-o", "o", "o", "o"});
    check_outcomes(prepare_name_in_the_way, "a", (const char *const[]){"-ao", "a", "a", "a"});
}

/* ------------------------------------------------------------------------------------------------
 * time */

static int64_t age_ns;

static void prepare_old_file(struct fixture *fixture)
{
    fixture->now_ns = 3 * NS_PER_S;
    filled(fixture, opened(fixture, "a"), 'a', 100, 0);
    fixture->now_ns += age_ns;
}

TEST(disk_filesystem, names_and_data_are_written_back_when_they_are_old_enough)
{
    age_ns = 5 * NS_PER_S - 1;
    check_outcomes(prepare_old_file, "a", (const char *const[]){"-0a", "-0a", "-0a", "-0a"});
    age_ns = 5 * NS_PER_S;
    check_outcomes(prepare_old_file, "a", (const char *const[]){"-0a", "0a", "-0a", "-0a"});
    age_ns = 30 * NS_PER_S; /* old enough, but nobody looks before 35 s */
    check_outcomes(prepare_old_file, "a", (const char *const[]){"-0a", "0a", "0a", "0a"});
    age_ns = 32 * NS_PER_S; /* written, but not committed */
    check_outcomes(prepare_old_file, "a", (const char *const[]){"-0a", "0a", "0a", "0a"});
    age_ns = 37 * NS_PER_S;
    check_outcomes(prepare_old_file, "a", (const char *const[]){"-0a", "a", "0a", "0a"});
    age_ns = 62 * NS_PER_S;
    check_outcomes(prepare_old_file, "a", (const char *const[]){"-0a", "a", "a", "a"});
}

TEST(disk_filesystem, a_sync_moves_only_what_has_not_been_written_back)
{
    struct fixture fixture = fixture_on(EXT4);
    fixture.spec.write_bandwidth = PAGE;
    fixture_reset(&fixture, 1);
    sq_file file = opened(&fixture, "a");
    filled(&fixture, file, 'a', 10 * PAGE, 0);
    fixture.now_ns = 20 * NS_PER_S;
    filled(&fixture, file, 'b', 2 * PAGE, 0);
    fixture.now_ns = 40 * NS_PER_S;
    CHECK_EQUAL(synced(&fixture, file), SQ_OK);
    CHECK_EQUAL(fixture.now_ns, 42 * NS_PER_S);
    disk_free(fixture.disk);
}

TEST(disk_filesystem, a_rewritten_header_does_not_become_the_size_of_a_new_file)
{
    for (uint32_t seed = 0; seed < 3 * SEEDS; seed++) {
        struct fixture fixture = fixture_on(EXT4 + seed % 3);
        fixture_reset(&fixture, seed);
        const sq_file file = settled(&fixture, "a", 'o', 0);
        filled(&fixture, file, 'a', 1000, 0);
        filled(&fixture, file, 'h', 16, 0);
        disk_power_loss_of(fixture.disk, fixture.now_ns, SPEC_SURVIVAL_SUBSET, 0);
        CHECK_EQUAL(disk_file_size(fixture.disk, "a") % 1000, 0);
        disk_free(fixture.disk);
    }
}
