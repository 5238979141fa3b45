/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The checks of execve(2) that come before the old program is given up. */
#include "sim/process/arch/arch.h"
#include "sim/process/shm/shm_handoff.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/fs/exec.h"

#include <elf.h>
#include <fcntl.h>
#include <unistd.h>

/* Returns a descriptor or -errno. */
static long open_program(const char *name, long flags, struct stat *status)
{
    long error = sys_newfstatat((const long[]){AT_FDCWD, ARG(name), ARG(status), flags});
    if (error == 0 && !S_ISREG(status->st_mode)) {
        return S_ISLNK(status->st_mode) ? -ELOOP : -EACCES;
    }
    error =
        error != 0 ? error : sys_faccessat2((const long[]){AT_FDCWD, ARG(name), X_OK, AT_EACCESS});
    return error != 0 ? error
                      : sys_openat((const long[]){AT_FDCWD, ARG(name), O_RDONLY | O_CLOEXEC, 0});
}

static long read_at(long file, void *data, size_t size, uint64_t offset)
{
    return fd_peek(file) != NULL ? fd_read(file, data, size, (int64_t)offset)
                                 : REAL(SYS_pread64, file, ARG(data), (long)size, (long)offset);
}

/* Adds the words of "#!INTERPRETER [ARGUMENT]". Returns the interpreter, or NULL. */
static const char *read_script_line(char line[EXEC_LINE], struct exec_target *target)
{
    SHM_ASSERT(target->word_count + 2 <= sizeof(target->words) / sizeof(target->words[0]));
    char *end = line + strcspn(line, "\n");
    const bool is_cut = end == line + EXEC_LINE - 1;
    char *interpreter = line + 2 + strspn(line + 2, " \t");
    char *blank = interpreter + strcspn(interpreter, " \t\n");
    if (blank == interpreter || (is_cut && blank == end)) {
        return NULL;
    }
    while (end[-1] == ' ' || end[-1] == '\t') {
        end--;
    }
    *end = '\0';
    if (blank < end) {
        target->words[target->word_count++] = blank + strspn(blank, " \t");
        *blank = '\0';
    }
    target->words[target->word_count++] = interpreter;
    return interpreter;
}

static long read_linker(long file, const Elf64_Phdr *segment, char path[PROGRAM_PATH])
{
    const bool is_valid =
        segment->p_filesz >= 2 && segment->p_filesz < PROGRAM_PATH &&
        read_at(file, path, segment->p_filesz, segment->p_offset) == (long)segment->p_filesz &&
        path[segment->p_filesz - 1] == '\0';
    return is_valid ? 0 : -ENOEXEC;
}

/* `linker` stays unchanged if the file is static. */
static long check_elf(long file, const char *name, const struct stat *status,
                      char linker[PROGRAM_PATH])
{
    SHM_ASSERT(S_ISREG(status->st_mode));
    Elf64_Ehdr header;
    Elf64_Phdr segments[PROGRAM_SEGMENTS];
    if (read_at(file, &header, sizeof(header), 0) != sizeof(header) ||
        memcmp(header.e_ident, ELFMAG, SELFMAG) != 0) {
        return -ENOEXEC;
    }
    exec_is_foreign =
        header.e_ident[EI_CLASS] != ELFCLASS64 || header.e_machine != ARCH_ELF_MACHINE;
    if (exec_is_foreign || (!shm->has_image && (status->st_mode & (S_ISUID | S_ISGID)) != 0)) {
        shm->call = SYS_execve;
        return outbox_refuse(REFUSAL_PROGRAM, name, EACCES);
    }
    const size_t size = header.e_phnum * sizeof(*segments);
    if ((header.e_type != ET_EXEC && header.e_type != ET_DYN) || size > sizeof(segments) ||
        header.e_phentsize != sizeof(*segments) || header.e_phoff > INT64_MAX ||
        read_at(file, segments, size, header.e_phoff) != (long)size) {
        return -ENOEXEC;
    }
    long error = 0;
    bool has_contents = false;
    for (uint32_t i = 0; i < header.e_phnum && error == 0; i++) {
        const Elf64_Phdr *segment = &segments[i];
        const uint64_t file_size = (uint64_t)status->st_size;
        if (segment->p_type == PT_INTERP) {
            error = read_linker(file, segment, linker);
        } else if (segment->p_type == PT_LOAD && segment->p_filesz > 0) {
            has_contents = true;
            error =
                segment->p_offset > file_size || segment->p_filesz > file_size - segment->p_offset
                    ? -ENOEXEC
                    : 0;
        }
    }
    return has_contents || error != 0 ? error : -ENOEXEC;
}

/* Returns a real descriptor with the contents of the file, or -errno. */
static long hand_over(long file, char name[FS_PATH_SIZE])
{
    struct path path;
    const long error = path_of_descriptor(&path, file);
    const struct fs_call call = {.op = FS_PATH, .data = name};
    return error != 0 ? error : path_call(&path, MOUNT_LOAD, &call);
}

/* Returns a real descriptor or -errno. `name` is overwritten. */
static long open_linker(char name[PROGRAM_PATH])
{
    static_assert(PROGRAM_PATH >= FS_PATH_SIZE, "hand_over writes a path");
    struct stat status;
    const long file = open_program(name, 0, &status);
    if (file < 0) {
        return file;
    }
    const long result =
        check_elf(file, name, &status, name) == 0 ? hand_over(file, name) : -ELIBBAD;
    fd_close(file);
    return result;
}

static uint32_t capabilities_of(long file)
{
    struct path path;
    if (!shm->has_image || path_of_descriptor(&path, file) != 0 || fd_peek(file) == NULL ||
        fd_peek(file)->kind != FD_DISK || (path.file & FS_FILE_PACKED) == 0) {
        return 0;
    }
    const long result = file_call(&(struct fs_call){.op = FS_CAPABILITIES, .file = path.file});
    return result > 0 ? (uint32_t)result : 0;
}

static long load(long file, const char *name, const struct stat *status, struct exec_target *target)
{
    char linker[PROGRAM_PATH] = "";
    target->capabilities = capabilities_of(file);
    long error = check_elf(file, name, status, linker);
    error = error == 0 && !credentials_may_exec(target->capabilities) ? -EPERM : error;
    const bool is_dynamic = error == 0 && linker[0] != '\0';
    target->linker = is_dynamic ? open_linker(linker) : -1;
    if (error != 0 || (is_dynamic && target->linker < 0)) {
        return error != 0 ? error : target->linker;
    }
    target->file = hand_over(file, target->path);
    if (target->file < 0) {
        REAL(SYS_close, target->linker);
    }
    return target->file < 0 ? target->file : 0;
}

long exec_find(const char *name, long flags, struct exec_target *target)
{
    target->word_count = 0;
    exec_is_foreign = false;
    for (uint32_t depth = 0; depth <= EXEC_SCRIPTS; depth++) {
        struct stat status;
        char *line = memset(target->lines[depth], 0, EXEC_LINE);
        const long file = open_program(name, depth == 0 ? flags : 0, &status);
        if (file < 0) {
            return file;
        }
        long result = read_at(file, line, EXEC_LINE - 1, 0);
        if (result < 0 || !path_begins(line, "#!")) {
            result = result < 0 ? result : load(file, name, &status, target);
            target->status = status;
            fd_close(file);
            return result;
        }
        fd_close(file);
        if (depth == EXEC_SCRIPTS) {
            break;
        }
        if (depth == 0) {
            target->words[target->word_count++] = name;
        }
        name = read_script_line(line, target);
        if (name == NULL) {
            return -ENOEXEC;
        }
    }
    return -ELOOP;
}
