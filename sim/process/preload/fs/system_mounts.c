/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lists the mounts of mount.c, or those that squall keeps for a container. */
#include "sim/process/preload/fs/system_mounts.h"

#define DEVICE_SIZE 48

struct listing {
    struct system_text *text;
    bool has_details; /* the format of mountinfo */
    uint64_t count;
};

static void put_words(struct system_text *text, const char *const *words)
{
    for (; *words != NULL; words++) {
        system_append(text, *words, strlen(*words));
    }
}

/* As in Linux, white space and backslashes become octal escapes. */
static void put_point(struct system_text *text, const char *point)
{
    for (; *point != '\0'; point++) {
        const char escape[] = {'\\', (char)('0' + (*point >> 6)), (char)('0' + (*point >> 3 & 7)),
                               (char)('0' + (*point & 7))};
        const bool is_plain = strchr(" \t\n\\", *point) == NULL;
        system_append(text, is_plain ? point : escape, is_plain ? 1 : sizeof(escape));
    }
}

static void put_mount(struct listing *listing, const struct mount *mount, bool is_noexec)
{
    static const char *const all[2][2] = {{"ro", "ro,noexec"}, {"rw,noatime", "rw,noexec,noatime"}};
    const char *options = all[mount->is_writable][is_noexec];
    char id[24];
    append_decimal(id, ++listing->count);
    put_words(listing->text, listing->has_details
                                 ? (const char *[]){id, " 1 ", mount->device, " / ", NULL}
                                 : (const char *[]){mount->source, " ", NULL});
    put_point(listing->text, mount->point);
    put_words(listing->text,
              listing->has_details
                  ? (const char *[]){" ", options, " - ", mount->type, " ", mount->source,
                                     mount->is_writable ? " rw\n" : " ro\n", NULL}
                  : (const char *[]){" ", mount->type, " ", options, " 0 0\n", NULL});
}

static void put_container(struct listing *listing)
{
    const struct fs_mount_row *row = file_data();
    for (int64_t i = 0; file_call(&(struct fs_call){.op = FS_MOUNT_ROW, .offset = i}) == 0; i++) {
        char device[DEVICE_SIZE];
        char source[DEVICE_SIZE];
        append_decimal(stpcpy(append_decimal(device, row->device >> 8), ":"), row->device & 0xff);
        append_decimal(stpcpy(source, "/dev/sda"), row->device & 0xff);
        put_mount(listing,
                  &(struct mount){.point = row->point,
                                  .type = row->is_in_memory ? "tmpfs" : "ext4",
                                  .source = row->is_in_memory ? "tmpfs" : source,
                                  .device = device,
                                  .is_writable = !row->is_read_only},
                  row->is_noexec);
    }
    put_mount(listing, &mounts[MOUNT_PROC], false);
    put_mount(listing, &mounts[MOUNT_SYS], false);
}

static void put_all(struct listing *listing)
{
    if (shm->has_image) {
        put_container(listing);
    }
    for (const struct mount *mount = mounts; !shm->has_image && mount < mounts + MOUNTS; mount++) {
        if (mount->type != NULL) {
            put_mount(listing, mount, false);
        }
    }
    if (system_has_cgroup()) {
        put_mount(listing,
                  &(struct mount){.point = SYSTEM_CGROUP,
                                  .type = "cgroup2",
                                  .source = "cgroup",
                                  .device = mounts[MOUNT_SYS].device},
                  true);
    }
}

void system_write_mounts(struct system_text *text)
{
    put_all(&(struct listing){.text = text});
}

void system_write_mountinfo(struct system_text *text)
{
    put_all(&(struct listing){.text = text, .has_details = true});
}
