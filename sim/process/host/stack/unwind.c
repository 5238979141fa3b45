/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * libdw gets every file, register and memory word through the callbacks here. Its own callbacks
 * would use ptrace(2) and debuginfod. */
#include "sim/process/host/stack/unwind.h"

#include "sim/base/arena.h"
#include "sim/base/base.h"
#include "sim/process/host/images.h"
#include "sim/process/host/stack/symbols.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#define BUILD_ID_MAX 64 /* bytes */

struct unwinder {
    Dwfl *session;
    struct vec modules;
    Dwfl_Module **handles;    /* by module */
    const struct pack *image; /* NULL: the program is the host's */
    /* During unwind_thread. */
    const struct threads *threads;
    struct registers registers;
};

/* ----------------------------------------------------------------------------------- callbacks */

static int find_elf(Dwfl_Module *, void **user, const char *, Dwarf_Addr start, char **, Elf **elf)
{
    const struct unwinder *unwinder = *user;
    const struct module *module = modules_find(&unwinder->modules, start);
    *elf = elfutils.elf_memory(module->data, module->size);
    return -1;
}

static int open_in_image(const struct pack *image, const char *path)
{
    const uint32_t inode = image != NULL ? pack_resolve(image, path) : PACK_NONE;
    if (inode == PACK_NONE || !S_ISREG(pack_inode(image, inode)->mode)) {
        return -1;
    }
    const struct pack_inode *content = pack_inode(image, inode);
    const int file = memfd_create("squall-debug", MFD_CLOEXEC);
    if (file >= 0 &&
        pwrite(file, pack_content(image, content), content->size, 0) != (ssize_t)content->size) {
        close(file);
        return -1;
    }
    return file;
}

/* Finds a separate debug file by its build ID. libdw calls this also for the file that dwz(1) has
 * split off, with a name and no checksum, and then finds that file itself. */
static int find_debug_file(Dwfl_Module *handle, void **user, const char *, Dwarf_Addr, const char *,
                           const char *link, GElf_Word checksum, char **)
{
    const struct unwinder *unwinder = *user;
    const unsigned char *id = NULL;
    GElf_Addr address = 0;
    char wanted[64 + 2 * BUILD_ID_MAX];
    const int size = elfutils.dwfl_module_build_id(handle, &id, &address);
    if ((link != NULL && checksum == 0) || size < 2 || size > BUILD_ID_MAX) {
        return -1;
    }
    char *end = stpcpy(wanted, "/usr/lib/debug/.build-id/");
    for (int i = 0; i < size; i++) {
        end += snprintf(end, sizeof("00/"), "%02x%s", id[i], i == 0 ? "/" : "");
    }
    stpcpy(end, ".debug");
    const int file = open_in_image(unwinder->image, wanted);
    return file >= 0 ? file : open(wanted, O_RDONLY | O_CLOEXEC);
}

static pid_t next_thread(Dwfl *, void *user, void **thread)
{
    const bool is_first = *thread == NULL;
    *thread = user;
    return is_first ? 1 : 0;
}

static bool read_word(Dwfl *, Dwarf_Addr address, Dwarf_Word *word, void *user)
{
    const struct unwinder *unwinder = user;
    return threads_read(unwinder->threads, address, word, sizeof(*word)) == sizeof(*word);
}

static bool set_registers(Dwfl_Thread *thread, void *user)
{
    const struct unwinder *unwinder = user;
    uint64_t values[REGISTERS_DWARF];
    registers_to_dwarf(&unwinder->registers, values);
    elfutils.dwfl_thread_state_register_pc(thread,
                                           registers_instruction_pointer(&unwinder->registers));
    return elfutils.dwfl_thread_state_registers(thread, 0, REGISTERS_DWARF, values);
}

static int add_frame(Dwfl_Frame *frame, void *user)
{
    struct unwound *unwound = user;
    Dwarf_Addr address = 0;
    bool is_activation = false;
    if (!elfutils.dwfl_frame_pc(frame, &address, &is_activation)) {
        return DWARF_CB_ABORT;
    }
    if (unwound->count == UNWIND_FRAMES_MAX) {
        unwound->is_truncated = true;
        return DWARF_CB_ABORT;
    }
    unwound->frames[unwound->count].address = address;
    unwound->frames[unwound->count++].is_return = !is_activation;
    return DWARF_CB_OK;
}

/* ----------------------------------------------------------------------------------- unwinding */

static bool report_modules(struct unwinder *unwinder)
{
    static const Dwfl_Thread_Callbacks callbacks = {.next_thread = next_thread,
                                                    .memory_read = read_word,
                                                    .set_initial_registers = set_registers};
    for (uint32_t i = 0; i < unwinder->modules.count; i++) {
        const struct module *module = vec_at(&unwinder->modules, i);
        void **user = NULL;
        unwinder->handles[i] = elfutils.dwfl_report_module(unwinder->session, module->path,
                                                           module->start, module->end);
        if (elfutils.dwfl_module_info(unwinder->handles[i], &user, NULL, NULL, NULL, NULL, NULL,
                                      NULL) == NULL) {
            return false;
        }
        *user = unwinder;
    }
    if (elfutils.dwfl_report_end(unwinder->session, NULL, NULL) != 0) {
        return false;
    }
    return elfutils.dwfl_attach_state(unwinder->session, NULL, 1, &callbacks, unwinder);
}

struct unwinder *unwind_open(struct process *process, const struct threads *threads,
                             const char **problem)
{
    static const Dwfl_Callbacks callbacks = {.find_elf = find_elf,
                                             .find_debuginfo = find_debug_file};
    if (!elfutils_load()) {
        *problem = "libdw is missing. Install the package libdw1";
        return NULL;
    }
    struct unwinder *unwinder = calloc(1, sizeof(*unwinder));
    SHM_ASSERT(unwinder != NULL);
    const bool is_listed = modules_list(&unwinder->modules, process, threads);
    unwinder->image = images_root(program_options(process->env));
    unwinder->handles = (Dwfl_Module **)calloc(unwinder->modules.count + 1, sizeof(void *));
    unwinder->session = elfutils.dwfl_begin(&callbacks);
    SHM_ASSERT(unwinder->handles != NULL && unwinder->session != NULL);
    if (!is_listed || threads->memory < 0 || !report_modules(unwinder)) {
        *problem = is_listed && threads->memory >= 0
                       ? "libdw cannot read the program's files"
                       : "this host does not let squall read the program's memory in /proc";
        unwind_close(unwinder);
        return NULL;
    }
    return unwinder;
}

void unwind_close(struct unwinder *unwinder)
{
    if (unwinder != NULL) {
        elfutils.dwfl_end(unwinder->session);
        modules_release(&unwinder->modules);
        free((void *)unwinder->handles);
        free(unwinder);
    }
}

/* After a call through an invalid pointer, only the return address leads on. */
static void leave_invalid_code(struct unwinder *unwinder, struct unwound *unwound)
{
    const uint64_t address = registers_instruction_pointer(&unwinder->registers);
    const uint64_t caller = threads_caller(unwinder->threads, &unwinder->registers);
    uint8_t code = 0;
    if (threads_read(unwinder->threads, address, &code, 1) == 0 &&
        modules_find(&unwinder->modules, caller) != NULL) {
        unwound->frames[unwound->count++].address = address;
        registers_return_to_call(&unwinder->registers, caller);
    }
}

void unwind_thread(struct unwinder *unwinder, const struct threads *threads, uint32_t slot,
                   struct unwound *unwound)
{
    *unwound = (struct unwound){.count = 0};
    unwinder->threads = threads;
    if (threads_registers(threads, slot, &unwinder->registers)) {
        leave_invalid_code(unwinder, unwound);
        /* Most stacks end with an error, because their outermost frame is not marked. */
        (void)elfutils.dwfl_getthread_frames(unwinder->session, 1, add_frame, unwound);
    }
    unwinder->threads = NULL;
}

/* --------------------------------------------------------------------------------------- names */

static Dwfl_Module *handle_of(const struct unwinder *unwinder, const struct module *module)
{
    return unwinder->handles[module - (const struct module *)unwinder->modules.items];
}

static bool is_library(const char *name)
{
    static const char *const prefixes[] = {"libc.so",    "libc-",     "libpthread", "ld-musl-",
                                           "libc.musl-", "libstdc++", "libc++",     "libgcc_s"};
    for (uint32_t i = 0; i < ARRAY_COUNT(prefixes); i++) {
        if (strncmp(name, prefixes[i], strlen(prefixes[i])) == 0) {
            return true;
        }
    }
    return false;
}

static bool has_symbol_table(const struct module *module)
{
    Elf64_Ehdr header;
    Elf64_Shdr section = {0};
    memcpy(&header, module->data, sizeof(header));
    for (uint64_t i = 0;
         i < header.e_shnum && section.sh_type != SHT_SYMTAB && header.e_shoff < module->size &&
         header.e_shoff + ((i + 1) * sizeof(section)) <= module->size;
         i++) {
        memcpy(&section, module->data + header.e_shoff + (i * sizeof(section)), sizeof(section));
    }
    return section.sh_type == SHT_SYMTAB;
}

static void add_places(struct unwinder *unwinder, uint64_t address, bool is_return,
                       struct vec *frames)
{
    const uint64_t inside = address - (is_return ? 1 : 0);
    const struct module *module = modules_find(&unwinder->modules, inside);
    struct symbols_place places[SYMBOLS_DEPTH_MAX] = {{"", "", 0}};
    struct stack_frame frame = {.address = address, .offset = address, .module = ""};
    uint32_t count = 1;
    if (module != NULL) {
        const char *slash = strrchr(module->path, '/');
        frame.offset = address - module->bias;
        frame.module = symbols_keep(slash != NULL ? slash + 1 : module->path);
        frame.is_library = is_library(frame.module);
        frame.has_symbol_table = has_symbol_table(module);
        count = symbols_find(module, handle_of(unwinder, module), inside, places);
    }
    for (uint32_t i = 0; i < count; i++) {
        frame.function = places[i].function;
        frame.file = places[i].file;
        frame.line = places[i].line;
        frame.is_inlined = i + 1 < count;
        vec_append(frames, &frame);
    }
}

void unwind_name_frames(struct unwinder *unwinder, const struct unwound *unwound,
                        struct arena *arena, struct stack_thread *thread)
{
    struct vec frames;
    vec_init(&frames, sizeof(struct stack_frame), UNWIND_FRAMES_MAX * SYMBOLS_DEPTH_MAX);
    for (uint32_t i = 0; i < unwound->count; i++) {
        const uint64_t address = unwound->frames[i].address;
        if (address < OWN_START || address >= OWN_END) {
            add_places(unwinder, address, unwound->frames[i].is_return, &frames);
        }
    }
    thread->frames = arena_memdup(arena, frames.items, frames.count * sizeof(struct stack_frame));
    thread->frame_count = frames.count;
    thread->is_truncated = unwound->is_truncated;
    vec_release(&frames);
}

const char *unwind_name_variable(struct unwinder *unwinder, uint64_t address)
{
    const struct module *module = modules_find(&unwinder->modules, address);
    return module != NULL ? symbols_find_variable(handle_of(unwinder, module), address) : "";
}
