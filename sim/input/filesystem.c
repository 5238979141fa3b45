/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table of file systems, with the default mount options and sysctls of Linux 6.1. Each trait
 * names its source. tests/disk compares the resulting states with those of a real kernel. `posix`
 * can leave every state that the others can. */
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
    const char *write;
    const char *truncation;
    const char *old_data;
    /* The same behavior as fields of struct spec_disk. */
    enum spec_directory directory;
    enum spec_failed_sync when_failed;
    struct spec_journal journal;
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
#define WRITEBACK                                                                                  \
    ". A pass every 5 s writes what has been dirty for 30 s, and the next commit saves it "        \
    "(kernel, sysctl/vm.rst: dirty_expire_centisecs, dirty_writeback_centisecs)"
#define SAVED_BY_COMMIT                                                                            \
    "A sync that commits the journal saves all earlier names. An fdatasync, O_DSYNC or msync of "  \
    "overwritten blocks does not commit it"
#define IN_ORDER "the old or the new size, in order with changes of names and later appends"

static const struct filesystem filesystems[] = {
    {.name = "posix",
     .failed_sync = "the old data, because POSIX gives no guarantee (IEEE 1003.1, fsync: "
                    "outstanding operations are not guaranteed to have been completed)",
     .rename = "the old name or the new one, and the new file may be empty (IEEE 1003.1, rename: "
               "atomic for other processes, with no guarantee about the disk)",
     .new_name = "nothing until an fsync of the directory " GUARANTEES,
     .write = "any of its sectors, with or without the new size",
     .truncation = "the old or the new size, whatever else survives. A rewritten file can have a "
                   "new head and its old tail",
     .old_data = "only data covered by an fsync (IEEE 1003.1 specifies no writeback)",
     .directory = SPEC_DIRECTORY_STRICT},
    {.name = "ext4",
     .failed_sync = KEPT_FOR_READERS,
     .rename = "when it replaces a file, the new file may hold zeros for up to 5 s, because the "
               "rename only starts the write. It does not even start it for preallocated blocks "
               "(kernel, ext4_alloc_da_blocks, dioread_nolock)",
     .new_name = "the name after 5 s (kernel, ext4.rst: commit). " SAVED_BY_COMMIT
                 ", even if the file itself was renamed (kernel, ext4_fsync_journal)",
     .write = "any overwritten sectors, and new pages wholly or not at all. An append can leave "
              "zeros, because the size may precede the data (kernel, ext4_da_write_end, "
              "mpage_map_and_submit_extent)",
     .truncation = IN_ORDER,
     .old_data = "the data after at most 40 s" WRITEBACK,
     .directory = SPEC_DIRECTORY_JOURNAL,
     .journal = {.exists = true, .replacement = SPEC_REPLACEMENT_UNALLOCATED},
     .writes_in_place = true,
     .data_age_ns = 30 * NS_PER_S,
     .name_age_ns = 5 * NS_PER_S},
    {.name = "xfs",
     .failed_sync = KEPT_FOR_READERS,
     .rename = "when it replaces a file, the new file may be empty, because its data may be "
               "written after the name (kernel, xfs_rename has no equivalent of auto_da_alloc)",
     .new_name = "the name after 30 s (kernel, xfs.rst: xfssyncd_centisecs). " SAVED_BY_COMMIT
                 ", unless the file itself was renamed (kernel, xfs_fsync_seq)",
     .write =
         "any overwritten sectors, and new pages wholly or not at all. The size follows the data, "
         "so an append leaves zeros only if a later page has overtaken it (kernel, xfs_end_ioend)",
     .truncation = IN_ORDER,
     .old_data = "the data after at most 65 s" WRITEBACK,
     .directory = SPEC_DIRECTORY_JOURNAL,
     .journal = {.exists = true,
                 .syncs_name_with_data = true,
                 .growth = SPEC_GROWTH_AFTER_ITS_DATA},
     .writes_in_place = true,
     .data_age_ns = 30 * NS_PER_S,
     .name_age_ns = 30 * NS_PER_S},
    {.name = "btrfs",
     .failed_sync = "the old data, which readers also see again immediately " REBELLO,
     .rename = "when it replaces a file, the new file may be empty for up to 30 s, because the "
               "rename only starts the write (kernel, btrfs_rename)",
     .new_name = "the name after 30 s (btrfs(5): commit). An fsync of the file immediately makes "
                 "it durable, with the names that it depends on " GUARANTEES,
     .write = "each page wholly or not at all. An append can leave zeros if another write of the "
              "file has completed (kernel, btrfs_inode_safe_disk_i_size_write)",
     .truncation = IN_ORDER ", unless those are synced",
     .old_data = "the data after at most 65 s" WRITEBACK,
     .directory = SPEC_DIRECTORY_OWN,
     .when_failed = SPEC_FAILED_REVERTED,
     .journal = {.exists = true,
                 .growth = SPEC_GROWTH_AFTER_SOME_DATA,
                 .replacement = SPEC_REPLACEMENT_ALL},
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
    disk->journal = filesystem->journal;
    disk->writes_in_place = filesystem->writes_in_place;
    disk->data_age_ns = filesystem->data_age_ns;
    disk->name_age_ns = filesystem->name_age_ns;
}

static void print_traits(const struct filesystem *it, bool is_table, FILE *out)
{
    const char *const rows[][2] = {{"write", it->write},        {"truncation", it->truncation},
                                   {"rename", it->rename},      {"new name", it->new_name},
                                   {"writeback", it->old_data}, {"failed fsync", it->failed_sync}};
    for (size_t i = 0; i < ARRAY_COUNT(rows); i++) {
        fprintf(out, is_table ? "| %s | %s |\n" : "    %s: %s\n", rows[i][0], rows[i][1]);
    }
}

bool filesystem_explain(const char *name, FILE *out, struct err *err)
{
    bool is_known = false;
    for (uint32_t index = 0; index < ARRAY_COUNT(filesystems); index++) {
        const struct filesystem *it = &filesystems[index];
        if (name == NULL || text_is_same_word(it->name, name)) {
            is_known = true;
            fprintf(out, "filesystem.%s: disk contents after a power loss\n", it->name);
            print_traits(it, false, out);
        }
    }
    return is_known || err_input(err, MISTAKE_UNKNOWN_VALUE,
                                 "unknown file system '%s': use posix, ext4, xfs or btrfs", name);
}

void filesystem_page(FILE *out)
{
    fputs("\n## File systems\n\nThe tables show what each `filesystem` keeps of unsynced changes "
          "after a power loss. They are [compared with "
          "Linux](../validation.md#power-losses-on-linux).\n",
          out);
    for (uint32_t index = 0; index < ARRAY_COUNT(filesystems); index++) {
        fprintf(out, "\n| On `%s` | A power loss leaves |\n|---|---|\n", filesystems[index].name);
        print_traits(&filesystems[index], true, out);
    }
}
