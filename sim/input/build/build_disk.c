/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the default disk, and the rules for the disks of selected hosts. */
#include "sim/input/build/build.h"

#include "sim/input/filesystem.h"
#include "sim/input/language.h"

#include <inttypes.h>
#include <string.h>

#define DISK_RULES_MAX 4096

/* ------------------------------------------------------------------------------- the words */

#define DEVICE_KEYS                                                                                \
    {.name = "read",                                                                               \
     .form = SCHEMA_EITHER,                                                                        \
     .type = SCHEMA_DURATION,                                                                      \
     .object = &law_object,                                                                        \
     .initial = "100us",                                                                           \
     .max = DAY,                                                                                   \
     .example = "100us",                                                                           \
     .description = "Latency of a read that misses the page cache. Give a fixed duration or a "    \
                    "probability distribution, such as {median: 100us, p99: 1ms}"},                \
        {.name = "write",                                                                          \
         .form = SCHEMA_EITHER,                                                                    \
         .type = SCHEMA_DURATION,                                                                  \
         .object = &law_object,                                                                    \
         .initial = "2us",                                                                         \
         .max = DAY,                                                                               \
         .example = "2us",                                                                         \
         .description = "Latency of a write to the page cache. Give a fixed duration or a "        \
                        "probability distribution, such as {median: 2us, p99: 10us}"},             \
        {.name = "fsync",                                                                          \
         .form = SCHEMA_EITHER,                                                                    \
         .type = SCHEMA_DURATION,                                                                  \
         .object = &law_object,                                                                    \
         .initial = "{median: 800us, p99: 6ms}",                                                   \
         .max = DAY,                                                                               \
         .example = "{latency: 800us, p99: 6ms}",                                                  \
         .description = "Latency of an fsync, excluding the time to transfer the data to the "     \
                        "disk"},                                                                   \
        {.name = "readBandwidth",                                                                  \
         .type = SCHEMA_BANDWIDTH,                                                                 \
         .word = "unlimited",                                                                      \
         .initial = "2GB/s",                                                                       \
         .min = 1,                                                                                 \
         .max = INT64_MAX - 1,                                                                     \
         .description = "Read bandwidth of the device",                                            \
         .example = "500MB/s"},                                                                    \
        {.name = "writeBandwidth",                                                                 \
         .type = SCHEMA_BANDWIDTH,                                                                 \
         .word = "unlimited",                                                                      \
         .initial = "1GB/s",                                                                       \
         .min = 1,                                                                                 \
         .max = INT64_MAX - 1,                                                                     \
         .description = "Rate at which the device writes cached data to the disk",                 \
         .example = "200MB/s"},                                                                    \
        {.name = "iops",                                                                           \
         .type = SCHEMA_COUNT,                                                                     \
         .word = "unlimited",                                                                      \
         .initial = "unlimited",                                                                   \
         .min = 1,                                                                                 \
         .max = 1000000000,                                                                        \
         .description = "Maximum device operations per second",                                    \
         .example = "3000"},                                                                       \
        {.name = "capacity",                                                                       \
         .type = SCHEMA_SIZE,                                                                      \
         .word = "unlimited",                                                                      \
         .initial = "unlimited",                                                                   \
         .min = 1,                                                                                 \
         .max = INT64_MAX - 1,                                                                     \
         .description = "Disk capacity. A write that does not fit fails with ENOSPC",              \
         .example = "1GiB"},                                                                       \
        {.name = "filesystem",                                                                     \
         .type = SCHEMA_CHOICE,                                                                    \
         .choices = FILESYSTEMS,                                                                   \
         .initial = "ext4",                                                                        \
         .description =                                                                            \
             "Simulated file system, which determines the data that survives a power loss. The "   \
             "file systems differ in how they treat a failed fsync, a rename, a new file, and "    \
             "data that stays unsynced. See 'squall explain filesystem'",                          \
         .example = "xfs"},                                                                        \
        {.name = "directory",                                                                      \
         .type = SCHEMA_CHOICE,                                                                    \
         .choices = "filesystem|strict|ordered",                                                   \
         .initial = "filesystem",                                                                  \
         .description =                                                                            \
             "Durability of directory entries. With 'filesystem', a new or changed file name "     \
             "becomes durable by the rules of the disk's file system, such as ext4.\n      With "  \
             "'strict', a file name is durable after an fsync of its directory, as POSIX "         \
             "specifies.\n      With 'ordered', a file name is durable after the next fsync of "   \
             "any file, which is more than ext4 promises",                                         \
         .example = "strict"},                                                                     \
        {.name = "failedSync",                                                                     \
         .type = SCHEMA_CHOICE,                                                                    \
         .choices = "clean|dirty",                                                                 \
         .initial = "clean",                                                                       \
         .description =                                                                            \
             "State of the unwritten pages in the page cache after a failed fsync. With 'clean', " \
             "the pages are marked clean, so their data is lost, as on Linux.\n      With "        \
             "'dirty', the pages stay dirty and the next fsync writes them, as on FreeBSD",        \
         .example = "dirty"},                                                                      \
        {.name = "sector",                                                                         \
         .type = SCHEMA_SIZE,                                                                      \
         .initial = "512B",                                                                        \
         .min = 512,                                                                               \
         .max = 4096,                                                                              \
         .description =                                                                            \
             "Sector size, 512B or 4KiB. A write that a power loss interrupts keeps or "           \
             "loses whole sectors",                                                                \
         .example = "4KiB"}

static const struct schema_key device_keys[] = {DEVICE_KEYS};
static const struct schema_object device_object = OBJECT("device", device_keys);

static const struct schema_key rule_keys[] = {
    {.name = "hosts",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .is_required = true,
     .description = "Hosts that the rule applies to, as node=NAME, zone=NAME or group=NAME",
     .example = "node=n3"},
    DEVICE_KEYS,
};
static const struct schema_object rule_object = OBJECT("diskRule", rule_keys);

static const struct schema_key disk_keys[] = {
    {.name = "default",
     .form = SCHEMA_OBJECT,
     .object = &device_object,
     .initial = "{}",
     .description = "Default disk of every host"},
    {.name = "rules",
     .form = SCHEMA_LIST,
     .object = &rule_object,
     .is_inherited = true,
     .description = "Disk settings for specific hosts, which override the default disk settings. "
                    "The last matching rule wins",
     .example = "[{hosts: node=n3, capacity: 1GiB}]"},
    {.name = "varyFilesystem",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_CHOICE,
     .choices = FILESYSTEMS,
     .description = "File systems to test. Consecutive seeds take turns with them, and each run "
                    "uses one file system on all disks. --details gives the failures for each",
     .example = "[ext4, xfs, btrfs, posix]"},
};
const struct schema_object disk_object = OBJECT("disk", disk_keys);

/* ------------------------------------------------------------------------------- the reader */

/* Applies the file system's rules, and then the keys that override them. */
static void build_filesystem(struct view view, int64_t index, struct spec_disk *disk)
{
    const int64_t directory = view_number(view, "directory", 0);
    filesystem_apply((uint32_t)index, disk);
    if (directory == 1) { /* no journal: directory entries are written back like data */
        disk->directory = SPEC_DIRECTORY_STRICT;
        disk->journal = (struct spec_journal){0};
        disk->name_age_ns = disk->data_age_ns;
    } else if (directory == 2) {
        disk->directory = SPEC_DIRECTORY_ORDERED;
    }
    if (view_number(view, "failedSync", 0) == 1) {
        disk->failed_sync = SPEC_FAILED_DIRTY;
    }
}

static void build_variants(struct build *build, struct view view, struct spec_disk *disk)
{
    const struct view all = view_at(build->root, "disk");
    const uint32_t count = build->spec->filesystem_count;
    if (count == 0) {
        return;
    }
    if (strcmp(disk->filesystem, schema_key_of(view.object, "filesystem")->initial) != 0) {
        build_complain(build, view, "filesystem", MISTAKE_CONFLICTING_KEYS,
                       "'filesystem' and 'disk.varyFilesystem' cannot be combined: to test only "
                       "%s, write 'varyFilesystem: %s'",
                       disk->filesystem, disk->filesystem);
    }
    struct spec_disk *variants = arena_alloc_array(build->arena, count, sizeof(*variants));
    for (uint32_t i = 0; i < count; i++) {
        variants[i] = *disk;
        build_filesystem(view, view_item_number(all, "varyFilesystem", i), &variants[i]);
    }
    disk->variants = variants;
}

static void build_device(struct build *build, struct view view, struct spec_disk *disk)
{
    int64_t read = view_number(view, "readBandwidth", SCHEMA_WORD);
    int64_t write = view_number(view, "writeBandwidth", SCHEMA_WORD);
    int64_t iops = view_number(view, "iops", SCHEMA_WORD);
    int64_t sector = view_number(view, "sector", 512);
    *disk = (struct spec_disk){
        .read_bandwidth = read == SCHEMA_WORD ? 0 : read,
        .write_bandwidth = write == SCHEMA_WORD ? 0 : write,
        .iops = iops == SCHEMA_WORD ? 0 : (uint32_t)iops,
        .capacity_bytes = view_number(view, "capacity", INT64_MAX),
        .sector_bytes = (uint32_t)sector,
    };
    if (sector != 512 && sector != 4096) {
        build_complain(build, view, "sector", MISTAKE_OUT_OF_RANGE,
                       "the sector size must be 512B or 4KiB, not %" PRId64 "B", sector);
    }
    build_filesystem(view, view_number(view, "filesystem", 0), disk);
    build_law(build, view, "read", 0, &disk->read);
    build_law(build, view, "write", 0, &disk->write);
    build_law(build, view, "fsync", 0, &disk->sync);
    dist_prepare(&disk->read);
    dist_prepare(&disk->write);
    dist_prepare(&disk->sync);
    build_variants(build, view, disk);
}

void build_disk(struct build *build)
{
    struct run_spec *spec = build->spec;
    struct view disk = view_at(build->root, "disk");
    spec->filesystem_count = view_count(disk, "varyFilesystem");
    build_device(build, view_at(disk, "default"), &spec->disk);
    uint32_t count = view_count(disk, "rules");
    if (count > DISK_RULES_MAX) {
        build_complain(build, disk, "rules", MISTAKE_TOO_MANY, "more than %d disk rules",
                       DISK_RULES_MAX);
        return;
    }
    spec->disk_rules = arena_alloc_array(build->arena, count + 1, sizeof(*spec->disk_rules));
    spec->disk_rule_count = count;
    for (uint32_t index = 0; index < count; index++) {
        struct view view = view_item(disk, "rules", index);
        struct spec_disk_rule *rule = &spec->disk_rules[index];
        build_device(build, view, &rule->disk);
        for (uint32_t host = 0; host < view_count(view, "hosts"); host++) {
            const struct node_set nodes =
                build_nodes(build, view, "hosts", view_item_text(view, "hosts", host));
            node_set_join(&rule->nodes, &nodes);
        }
    }
}
