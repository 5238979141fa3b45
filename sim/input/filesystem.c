/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table of file systems, with default mount options and sysctls. Only the guarantees that a
 * source states are simulated, even where a kernel happens to do better: a sync on XFS writes more
 * of the log than the names of its file. */
#include "sim/input/filesystem.h"

#include "sim/base/base.h"
#include "sim/base/mistakes.h"
#include "sim/base/text.h"
#include "sim/base/units.h"

struct filesystem {
    const char *name;
    /* Descriptions of the data that stays on the disk, with their sources. */
    const char *failed_sync;
    const char *rename;
    const char *new_name;
    const char *old_data;
    /* The same behavior as fields of struct spec_disk. */
    enum spec_directory directory;
    enum spec_failed_sync when_failed;
    bool is_replaced_whole;
    bool writes_in_place; /* btrfs copies, and POSIX permits either */
    int64_t data_age_ns;
    int64_t name_age_ns;
};

#define REBELLO "(Rebello et al., Can Applications Recover from fsync Failures?, USENIX ATC 2020)"
#define GUARANTEES                                                                                 \
    "(Mohan, Documenting the crash-recovery guarantees of Linux file systems, linux-fsdevel 2019)"
#define KEPT_FOR_READERS                                                                           \
    "the old data. Readers see the new data until the power loss, and the next fsync succeeds "    \
    "without writing it " REBELLO
#define AFTER_30_S                                                                                 \
    "data that was dirty for 30 s at the last writeback pass, which runs every 5 s (kernel, "      \
    "sysctl/vm.rst: dirty_expire_centisecs, dirty_writeback_centisecs)"

static const struct filesystem filesystems[] = {
    {.name = "posix",
     .failed_sync = "the old data, because POSIX gives no guarantee (IEEE 1003.1, fsync: "
                    "outstanding operations are not guaranteed to have been completed)",
     .rename = "the old name or the new one, and the new file may be empty (IEEE 1003.1, rename: "
               "atomic for other processes, with no guarantee about the disk)",
     .new_name = "nothing until an fsync of the directory " GUARANTEES,
     .old_data = "only data covered by an fsync (IEEE 1003.1 specifies no writeback)",
     .directory = SPEC_DIRECTORY_STRICT},
    {.name = "ext4",
     .failed_sync = KEPT_FOR_READERS,
     .rename = "when it replaces a file, either the complete old or the complete new content "
               "(kernel, ext4.rst: auto_da_alloc, data=ordered)",
     .new_name =
         "the name after 5 s, and its data possibly later (kernel, ext4.rst: commit, delalloc). An "
         "fsync of any file commits the journal and makes the name durable immediately",
     .old_data = AFTER_30_S,
     .directory = SPEC_DIRECTORY_ORDERED,
     .is_replaced_whole = true,
     .writes_in_place = true,
     .data_age_ns = 30 * NS_PER_S,
     .name_age_ns = 5 * NS_PER_S},
    {.name = "xfs",
     .failed_sync = KEPT_FOR_READERS,
     .rename = "when it replaces a file, the new file may be empty, because its data may be "
               "written after the name (kernel, xfs_rename has no equivalent of auto_da_alloc)",
     .new_name = "the name after 30 s (kernel, xfs.rst: xfssyncd_centisecs). An fsync of the file "
                 "immediately makes it durable, with the names that it depends on " GUARANTEES,
     .old_data = AFTER_30_S,
     .directory = SPEC_DIRECTORY_OWN,
     .writes_in_place = true,
     .data_age_ns = 30 * NS_PER_S,
     .name_age_ns = 30 * NS_PER_S},
    {.name = "btrfs",
     .failed_sync = "the old data, which readers also see again immediately " REBELLO,
     .rename =
         "when it replaces a file, either the complete old or the complete new content, because "
         "the data is flushed first (kernel, commit 8d875f95da43: best effort, like ext4)",
     .new_name = "the name after 30 s (btrfs(5): commit). An fsync of the file immediately makes "
                 "it durable, with the names that it depends on " GUARANTEES,
     .old_data = AFTER_30_S,
     .directory = SPEC_DIRECTORY_OWN,
     .when_failed = SPEC_FAILED_REVERTED,
     .is_replaced_whole = true,
     .data_age_ns = 30 * NS_PER_S,
     .name_age_ns = 30 * NS_PER_S},
};

void filesystem_apply(uint32_t index, struct spec_disk *disk)
{
    ASSERT(index < ARRAY_COUNT(filesystems));
    const struct filesystem *filesystem = &filesystems[index];
    disk->filesystem = filesystem->name;
    disk->directory = filesystem->directory;
    disk->failed_sync = filesystem->when_failed;
    disk->is_replaced_whole = filesystem->is_replaced_whole;
    disk->writes_in_place = filesystem->writes_in_place;
    disk->data_age_ns = filesystem->data_age_ns;
    disk->name_age_ns = filesystem->name_age_ns;
}

bool filesystem_explain(const char *name, FILE *out, struct err *err)
{
    bool is_known = false;
    for (uint32_t index = 0; index < ARRAY_COUNT(filesystems); index++) {
        const struct filesystem *it = &filesystems[index];
        if (name == NULL || text_is_same_word(it->name, name)) {
            is_known = true;
            fprintf(out,
                    "filesystem.%s: disk contents after a power loss\n    failed fsync: %s\n    "
                    "rename: %s\n    new name: %s\n    after 30 s: %s\n",
                    it->name, it->failed_sync, it->rename, it->new_name, it->old_data);
        }
    }
    return is_known || err_input(err, MISTAKE_UNKNOWN_VALUE,
                                 "unknown file system '%s': use posix, ext4, xfs or btrfs", name);
}

void filesystem_page(FILE *out)
{
    fputs(
        "\n## File systems\n\nThe table shows what each `filesystem` keeps after a power loss.\n\n"
        "| File system | Failed fsync | Rename | New name | After 30 s |\n|---|---|---|---|---|\n",
        out);
    for (uint32_t index = 0; index < ARRAY_COUNT(filesystems); index++) {
        const struct filesystem *it = &filesystems[index];
        fprintf(out, "| `%s` | %s | %s | %s | %s |\n", it->name, it->failed_sync, it->rename,
                it->new_name, it->old_data);
    }
}
