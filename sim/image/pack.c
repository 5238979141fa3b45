/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A directory's number is larger than its parent's, which rules out cycles. */
#include "sim/image/pack.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/mistakes.h"
#include "sim/image/pack_format.h"

#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#define LINKS_MAX 40 /* in one lookup, as in Linux */

uint64_t pack_checksum(const struct pack_header *header, const void *index, size_t size)
{
    return hash_mix(hash_bytes(header, offsetof(struct pack_header, checksum)),
                    hash_bytes(index, size));
}

/* ---------------------------------------------------------------------------------- validation */

static const struct pack_header *header_of(const struct pack *pack)
{
    return (const void *)pack->data;
}

static bool read_header(struct pack *pack)
{
    const struct pack_header *header = header_of(pack);
    const uint64_t inode_bytes = (uint64_t)header->inode_count * sizeof(*pack->inodes);
    const uint64_t entry_bytes = (uint64_t)header->entry_count * sizeof(*pack->entries);
    if (memcmp(header->magic, PACK_MAGIC, sizeof(PACK_MAGIC)) != 0 || header->index > pack->size ||
        header->index % PACK_PAGE_BYTES != 0 || header->inode_count == 0 ||
        header->string_bytes == 0 || header->string_bytes > UINT32_MAX ||
        inode_bytes + entry_bytes + header->string_bytes != pack->size - header->index ||
        pack->data[pack->size - 1] != '\0' || header->digest[PACK_DIGEST_SIZE - 1] != '\0') {
        return false;
    }
    const uint8_t *index = pack->data + header->index;
    memcpy(pack->digest, header->digest, PACK_DIGEST_SIZE);
    pack->inode_count = header->inode_count;
    pack->inodes = (const void *)index;
    pack->entries = (const void *)(index + inode_bytes);
    pack->strings = (const char *)index + inode_bytes + entry_bytes;
    return header->checksum == pack_checksum(header, index, pack->size - header->index);
}

static bool read_config(struct pack *pack)
{
    const struct pack_header *header = header_of(pack);
    struct pack_list lists[PACK_FIELD_COUNT];
    for (uint32_t i = 0; i < PACK_FIELD_COUNT; i++) {
        const struct pack_stored_list *list = &header->fields[i];
        uint64_t at = list->count > 0 ? list->text : header->string_bytes - 1;
        lists[i] = (struct pack_list){list->count, pack->strings + at};
        for (uint32_t k = 0; k < list->count; k++) {
            if (at >= header->string_bytes) {
                return false;
            }
            at += strlen(pack->strings + at) + 1;
        }
    }
    pack->config = (struct pack_config){
        .entrypoint = lists[PACK_ENTRYPOINT],
        .command = lists[PACK_COMMAND],
        .environment = lists[PACK_ENVIRONMENT],
        .volumes = lists[PACK_VOLUMES],
        .ports = lists[PACK_PORTS],
        .user = lists[PACK_USER].text,
        .working_directory = lists[PACK_WORKING_DIRECTORY].text,
        .stop_signal = lists[PACK_STOP_SIGNAL].text,
        .health_test = lists[PACK_HEALTH_TEST],
        .health_interval_ns = header->numbers[PACK_HEALTH_INTERVAL],
        .health_timeout_ns = header->numbers[PACK_HEALTH_TIMEOUT],
        .health_start_period_ns = header->numbers[PACK_HEALTH_START_PERIOD],
        .health_start_interval_ns = header->numbers[PACK_HEALTH_START_INTERVAL],
        .health_retries = header->numbers[PACK_HEALTH_RETRIES],
    };
    return true;
}

static bool is_within(uint64_t offset, uint64_t size, uint64_t limit)
{
    return offset <= limit && size <= limit - offset;
}

static bool is_valid_name(const char *name)
{
    const size_t length = strnlen(name, PACK_NAME_MAX + 1);
    return length > 0 && length <= PACK_NAME_MAX && strchr(name, '/') == NULL &&
           strcmp(name, ".") != 0 && strcmp(name, "..") != 0;
}

static bool is_valid_directory(const struct pack *pack, uint32_t number)
{
    const struct pack_inode *directory = pack_inode(pack, number);
    const char *previous = "";
    if (!is_within(directory->offset, directory->size, header_of(pack)->entry_count) ||
        (number == PACK_ROOT ? directory->parent != PACK_ROOT
                             : directory->parent == PACK_NONE || directory->parent >= number)) {
        return false;
    }
    for (uint64_t i = 0; i < directory->size; i++) {
        const struct pack_stored_entry *entry = &pack->entries[directory->offset + i];
        if (entry->name >= header_of(pack)->string_bytes || entry->inode <= PACK_ROOT ||
            entry->inode > pack->inode_count) {
            return false;
        }
        const struct pack_inode *child = pack_inode(pack, entry->inode);
        const char *name = pack->strings + entry->name;
        if (!is_valid_name(name) || strcmp(previous, name) >= 0 ||
            (!S_ISREG(child->mode) &&
             child->parent != (S_ISDIR(child->mode) ? number : PACK_NONE))) {
            return false;
        }
        previous = name;
    }
    return true;
}

static bool is_valid_inode(const struct pack *pack, uint32_t number)
{
    const struct pack_inode *inode = pack_inode(pack, number);
    const struct pack_header *header = header_of(pack);
    switch (inode->mode & ~UINT32_C(07777)) {
    case S_IFDIR:
        return is_valid_directory(pack, number);
    case S_IFREG:
        return inode->offset % PACK_PAGE_BYTES == 0 &&
               is_within(inode->offset, inode->size, header->index);
    case S_IFLNK:
        return number != PACK_ROOT && inode->offset < header->string_bytes && inode->size > 0 &&
               inode->size <= PACK_PATH_MAX && strlen(pack->strings + inode->offset) == inode->size;
    case S_IFIFO:
        return number != PACK_ROOT && inode->size == 0;
    default:
        return false;
    }
}

bool pack_open(struct pack *pack, int file, struct err *err)
{
    struct stat status;
    *pack = (struct pack){.file = file};
    bool is_valid = fstat(file, &status) == 0 && status.st_size > PACK_PAGE_BYTES;
    if (is_valid) {
        void *data = mmap(NULL, (size_t)status.st_size, PROT_READ, MAP_PRIVATE, file, 0);
        if (data == MAP_FAILED) {
            err_system(err, MISTAKE_SYSTEM_ERROR, "cannot map the unpacked files: %s",
                       strerror(errno));
            pack_close(pack);
            return false;
        }
        pack->data = data;
        pack->size = (uint64_t)status.st_size;
    }
    is_valid = is_valid && read_header(pack) && read_config(pack);
    for (uint32_t i = 0; is_valid && i < pack->inode_count; i++) {
        is_valid = is_valid_inode(pack, PACK_ROOT + i);
    }
    if (!is_valid) {
        pack_close(pack);
    }
    return is_valid ||
           err_system(err, MISTAKE_SYSTEM_ERROR, "the index of the unpacked files is damaged");
}

void pack_close(struct pack *pack)
{
    if (pack->data != NULL) {
        (void)munmap((void *)(uintptr_t)pack->data, pack->size);
    }
    close(pack->file);
    *pack = (struct pack){.file = -1};
}

/* ------------------------------------------------------------------------------------- reading */

const struct pack_inode *pack_inode(const struct pack *pack, uint32_t inode)
{
    ASSERT(inode >= PACK_ROOT && inode <= pack->inode_count);
    return &pack->inodes[inode - PACK_ROOT];
}

struct pack_entry pack_entry(const struct pack *pack, const struct pack_inode *directory,
                             uint64_t index)
{
    ASSERT(S_ISDIR(directory->mode) && index < directory->size);
    const struct pack_stored_entry *entry = &pack->entries[directory->offset + index];
    return (struct pack_entry){pack->strings + entry->name, entry->inode};
}

uint32_t pack_lookup(const struct pack *pack, uint32_t directory, const char *name, size_t length)
{
    const struct pack_inode *inode = pack_inode(pack, directory);
    uint64_t low = 0;
    uint64_t high = S_ISDIR(inode->mode) ? inode->size : 0;
    while (low < high) {
        const uint64_t middle = low + ((high - low) / 2);
        const struct pack_entry entry = pack_entry(pack, inode, middle);
        const int order = strncmp(entry.name, name, length);
        if (order == 0 && strlen(entry.name) == length) {
            return entry.inode;
        }
        if (order < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return PACK_NONE;
}

uint32_t pack_resolve(const struct pack *pack, const char *path)
{
    const char *pending[LINKS_MAX]; /* what follows each link that is being resolved */
    uint32_t depth = 0;
    uint32_t links = 0;
    uint32_t current = PACK_ROOT;
    while (*path != '\0' || depth > 0) {
        if (*path == '\0') {
            ASSERT(depth > 0);
            path = pending[--depth];
            continue;
        }
        if (!S_ISDIR(pack_inode(pack, current)->mode)) {
            return PACK_NONE;
        }
        const char *name = path + strspn(path, "/");
        const size_t length = strcspn(name, "/");
        path = name + length;
        if (length <= 2 && strncmp(name, "..", length) == 0) {
            current = length == 2 ? pack_inode(pack, current)->parent : current;
            continue;
        }
        const uint32_t next = pack_lookup(pack, current, name, length);
        if (next == PACK_NONE || (S_ISLNK(pack_inode(pack, next)->mode) && links++ == LINKS_MAX)) {
            return PACK_NONE;
        }
        if (S_ISLNK(pack_inode(pack, next)->mode)) {
            pending[depth++] = path;
            path = pack_target(pack, pack_inode(pack, next));
            current = *path == '/' ? PACK_ROOT : current;
        } else {
            current = next;
        }
    }
    return current;
}

const uint8_t *pack_content(const struct pack *pack, const struct pack_inode *file)
{
    ASSERT(S_ISREG(file->mode));
    return pack->data + file->offset;
}

const char *pack_target(const struct pack *pack, const struct pack_inode *link)
{
    ASSERT(S_ISLNK(link->mode));
    return pack->strings + link->offset;
}
