/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An open file is a descriptor of the host or a copy in memory. */
#include "sim/process/debug/files.h"

#include "sim/process/debug/objects.h"
#include "sim/process/debug/remote.h"
#include "sim/process/host/images.h"
#include "sim/process/host/stack/modules.h"

#include <endian.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#define FILES_MAX  65536
#define READ_BYTES (REMOTE_PACKET_BYTES / 2 - 32) /* every byte may need an escape */

struct file {
    bool is_open;
    int descriptor; /* -1: the content is in `data` */
    const uint8_t *data;
    size_t size;
    void *mapping; /* `data`, if the file owns it */
};

/* struct stat in gdb's protocol. The numbers are big-endian. */
struct __attribute__((packed)) file_status {
    uint32_t device, inode, mode, links, user, group, special_device;
    uint64_t size, block_size, blocks;
    uint32_t times[3];
};

static bool open_host(struct file *file, const char *path)
{
    struct stat status;
    file->descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (file->descriptor < 0) {
        return false;
    }
    if (fstat(file->descriptor, &status) != 0 || !S_ISREG(status.st_mode)) {
        close(file->descriptor);
        return false;
    }
    file->size = (size_t)status.st_size;
    return true;
}

/* ------------------------------------------------------------------------------ the node's kernel
 */

/* True for the functions of the kernel that run on the program's stack. */
static bool is_visible(const char *name)
{
    static const char *const patterns[] = {"vdso_*",
                                           "unlock*",
                                           "control_jemalloc",
                                           "syscall_dispatch",
                                           "arch_call_on_stack",
                                           "arch_trapped_syscall",
                                           "scheduler_count_unlock",
                                           "sys_getcpu"};
    bool is_found = false;
    for (size_t i = 0; i < sizeof(patterns) / sizeof(patterns[0]); i++) {
        is_found = is_found || text_glob(patterns[i], name);
    }
    return is_found;
}

/* The kernel's other names would collide with the program's, and `step` would enter its source. */
static void hide_symbols(uint8_t *image)
{
    const Elf64_Ehdr *header = (const void *)image;
    Elf64_Shdr *sections = (void *)(image + header->e_shoff);
    for (Elf64_Shdr *section = sections; section < sections + header->e_shnum; section++) {
        const char *name =
            (char *)image + sections[header->e_shstrndx].sh_offset + section->sh_name;
        Elf64_Sym *symbols = (void *)(image + section->sh_offset);
        const size_t count =
            section->sh_type == SHT_SYMTAB ? section->sh_size / sizeof(*symbols) : 0;
        for (size_t i = 0; i < count; i++) {
            if (!is_visible((char *)image + sections[section->sh_link].sh_offset +
                            symbols[i].st_name)) {
                symbols[i] = (Elf64_Sym){.st_info = symbols[i].st_info};
            }
        }
        if (text_glob(".debug_*", name) || text_glob(".note.gnu.build-id", name) ||
            text_glob(".gnu_debug*", name)) {
            section->sh_type = SHT_NULL;
        }
    }
}

static bool open_kernel(struct file *file)
{
    if (launch_loader() == NULL || !open_host(file, launch_loader())) {
        return false;
    }
    void *image = mmap(NULL, file->size, PROT_READ | PROT_WRITE, MAP_PRIVATE, file->descriptor, 0);
    close(file->descriptor);
    if (image == MAP_FAILED) {
        return false;
    }
    hide_symbols(image);
    *file = (struct file){.descriptor = -1, .data = image, .size = file->size, .mapping = image};
    return true;
}

/* -------------------------------------------------------------------------------------- opening */

static bool open_module(const struct files *files, struct file *file, uint64_t address)
{
    struct vec modules;
    (void)modules_list(&modules, files->process, &files->tracee->threads);
    struct module *module = modules_find(&modules, address);
    if (module != NULL) {
        *file = (struct file){.descriptor = -1, .size = module->size, .mapping = module->data};
        file->data = file->mapping;
        module->data = NULL;
        module->size = 0;
    }
    modules_release(&modules);
    return file->mapping != NULL;
}

static bool open_packed(struct file *file, const struct pack *pack, const char *path)
{
    const uint32_t inode = pack_resolve(pack, path);
    if (inode == PACK_NONE || !S_ISREG(pack_inode(pack, inode)->mode)) {
        return false;
    }
    file->data = pack_content(pack, pack_inode(pack, inode));
    file->size = pack_inode(pack, inode)->size;
    return true;
}

/* gdb knows only simulated ids. All threads have the files of the one real thread. */
static bool open_proc(const struct files *files, struct file *file, const char *path)
{
    char real[PATH_SIZE];
    (void)snprintf(real, sizeof(real), "/proc/%d%s", (int)files->tracee->pid, strrchr(path, '/'));
    return open_host(file, real);
}

static bool open_file(const struct files *files, struct file *file, const char *path)
{
    const struct pack *image = images_root(program_options(files->process->env));
    const uint64_t address = objects_find(files->tracee, path);
    if (strcmp(path, OBJECTS_KERNEL) == 0) {
        return open_kernel(file);
    }
    if (text_glob("/proc/*/*", path)) {
        return open_proc(files, file, path);
    }
    return (address != 0 && open_module(files, file, address)) ||
           (image != NULL ? open_packed(file, image, path) : open_host(file, path));
}

static void answer_open(struct files *files, const char *request, struct text *reply)
{
    char path[PATH_SIZE];
    struct file file = {.descriptor = -1};
    path[remote_take_hex(&request, path, sizeof(path) - 1)] = '\0';
    uint32_t number = 1;
    while (number <= files->open.count &&
           ((const struct file *)vec_at(&files->open, number - 1))->is_open) {
        number++;
    }
    if (remote_take_number(&request) != O_RDONLY || number > FILES_MAX) {
        text_add(reply, "F-1,d"); /* EACCES */
    } else if (!open_file(files, &file, path)) {
        text_add(reply, "F-1,2"); /* ENOENT */
    } else {
        file.is_open = true;
        *(struct file *)(number > files->open.count ? vec_push(&files->open)
                                                    : vec_at(&files->open, number - 1)) = file;
        text_printf(reply, "F%x", number);
    }
}

/* -------------------------------------------------------------------------------------- reading */

static void answer_with(struct text *reply, const void *data, size_t size)
{
    text_printf(reply, "F%zx;", size);
    remote_add_binary(reply, data, size);
}

static void answer_read(const struct file *file, const char *request, struct text *reply)
{
    static uint8_t buffer[READ_BYTES];
    uint64_t size = remote_take_number(&request);
    const uint64_t offset = remote_take_number(&request);
    size = size < sizeof(buffer) ? size : sizeof(buffer);
    if (file->descriptor >= 0) {
        const ssize_t count = pread(file->descriptor, buffer, size, (off_t)offset);
        answer_with(reply, buffer, count > 0 ? (size_t)count : 0);
        return;
    }
    const uint64_t start = offset < file->size ? offset : file->size;
    answer_with(reply, file->data + start, size < file->size - start ? size : file->size - start);
}

static void close_file(struct file *file)
{
    if (file->is_open && file->descriptor >= 0) {
        close(file->descriptor);
    }
    if (file->is_open && file->mapping != NULL) {
        munmap(file->mapping, file->size);
    }
    file->is_open = false;
}

void files_answer(struct files *files, const char *request, struct text *reply)
{
    if (remote_take(&request, "open:")) {
        answer_open(files, request, reply);
        return;
    }
    if (remote_take(&request, "setfs:")) {
        text_add(reply, "F0");
        return;
    }
    const bool reads = remote_take(&request, "pread:");
    const bool closes = remote_take(&request, "close:");
    if (!reads && !closes && !remote_take(&request, "fstat:")) {
        return;
    }
    const uint64_t index = remote_take_number(&request) - 1;
    struct file *file = index < files->open.count ? vec_at(&files->open, (uint32_t)index) : NULL;
    if (file == NULL || !file->is_open) {
        text_add(reply, "F-1,9"); /* EBADF */
    } else if (reads) {
        answer_read(file, request, reply);
    } else if (closes) {
        close_file(file);
        text_add(reply, "F0");
    } else {
        const struct file_status status = {.mode = htobe32(S_IFREG | 0555),
                                           .size = htobe64(file->size)};
        answer_with(reply, &status, sizeof(status));
    }
}

void files_init(struct files *files, struct process *process, const struct tracee *tracee)
{
    *files = (struct files){.process = process, .tracee = tracee};
    vec_init(&files->open, sizeof(struct file), FILES_MAX);
}

void files_release(struct files *files)
{
    for (uint32_t i = 0; i < files->open.count; i++) {
        close_file(vec_at(&files->open, i));
    }
    vec_release(&files->open);
}
