/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Builds crash images in a guest, mounts each, and prints its files. record.py writes the commands.
 *
 *     images TYPE FILE DEVICE <COMMANDS     DEVICE is the loop device of FILE */
#include "tests/disk/state.h"

#include <stdint.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/sendfile.h>

enum operation {
    KEEP, /* writes the bytes that follow to the durable disk */
    COPY, /* starts an image as a copy of that disk */
    ADD,  /* writes the bytes that follow to the image */
    SHOW, /* prints the image's directory with the number `offset` */
};

struct command {
    int64_t operation;
    int64_t offset;
    int64_t size;
};

struct disks {
    int durable;
    int image;
};

static void send_to(int to, struct command range, int from)
{
    must(lseek(to, range.offset, SEEK_SET), "lseek");
    if (sendfile(to, from, NULL, (size_t)range.size) != range.size) {
        err(2, "sendfile");
    }
}

/* Mounting replays the journal, which changes the image. */
static void copy(struct disks disks)
{
    const off_t size = lseek(disks.image, 0, SEEK_END);
    must(ftruncate(disks.image, 0), "ftruncate");
    must(ftruncate(disks.image, size), "ftruncate");
    for (off_t at = 0, end = 0; (at = lseek(disks.durable, end, SEEK_DATA)) >= 0;) {
        end = lseek(disks.durable, at, SEEK_HOLE);
        lseek(disks.durable, at, SEEK_SET);
        send_to(disks.image, (struct command){.offset = at, .size = end - at}, disks.durable);
    }
}

static void show(const char *type, const char *device, long number)
{
    char directory[32];
    snprintf(directory, sizeof(directory), "/mnt/%ld", number);
    must(mount(device, "/mnt", type, MS_NOATIME, NULL), "mount");
    must(chdir(directory), directory);
    print_state(number);
    must(chdir("/"), "/");
    must(umount("/mnt"), "umount");
}

int main(int count, char **words)
{
    if (count != 4) {
        errx(2, "usage: images TYPE FILE DEVICE");
    }
    const struct disks disks = {.durable = (int)must(memfd_create("durable", 0), "memfd_create"),
                                .image = (int)must(open(words[2], O_RDWR), words[2])};
    for (struct command command; must(read(0, &command, sizeof(command)), "read") > 0;) {
        if (command.operation == COPY) {
            copy(disks);
        } else if (command.operation == SHOW) {
            show(words[1], words[3], command.offset);
        } else {
            send_to(command.operation == KEEP ? disks.durable : disks.image, command, 0);
        }
    }
    return 0;
}
