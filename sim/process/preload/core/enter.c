/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The first code of each process that squall starts in a container image. It does the work of
 * Docker's runtime: it sets the directory and the user, and executes the program. It runs as a
 * program does, so its system calls are simulated and see the node's current files. */
#include "sim/process/arch/arch.h"
#include "sim/process/preload/core/fd.h"
#include "sim/process/preload/core/kernel.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define CALL(number, ...)                                                                          \
    arch_trapped_syscall(number, &(struct syscall_args){__VA_OPT__({__VA_ARGS__})})
#define FAIL(status, ...) fail(status, (const char *const[]){__VA_ARGS__, NULL})

#define TABLE_SIZE     (256 << 10) /* of /etc/passwd and /etc/group */
#define NO_ID          UINT32_MAX
#define CANNOT_EXECUTE 126 /* exit statuses, as of `docker exec` */
#define NOT_FOUND      127
#define SIGNAL_STATUS  128

/* Also after fork(2), in the child of init. */
static bool is_required;

/* Exits with a message. If the node is of no use without this process, squall ends the run. */
[[noreturn]] static void fail(int status, const char *const *parts)
{
    char text[sizeof(shm->container.failure)];
    size_t size = 0;
    for (; *parts != NULL; parts++) {
        const size_t room = sizeof(text) - 1 - size;
        const size_t length = strnlen(*parts, room < 160 ? room : 160);
        memcpy(text + size, *parts, length);
        size += length;
    }
    text[size] = '\0';
    if (is_required) {
        stpcpy(shm->container.failure, text);
    }
    text[size] = '\n';
    CALL(SYS_write, STDERR_FILENO, ARG(text), (long)size + 1);
    for (;;) {
        CALL(SYS_exit_group, status);
    }
}

bool exec_is_foreign;
bool container_lacks_program;

static const char *describe(long error)
{
    switch (-error) {
    case ENOENT:
        return "no such file or directory";
    case ENOTDIR:
        return "not a directory";
    case EACCES:
        return "permission denied";
    case EPERM:
        return "not permitted, as for a file with capabilities that the container lacks";
    case ENOEXEC:
        return "it is neither an executable nor a script with a #! line";
    case ELOOP:
        return "too many levels of symbolic links or interpreters";
    case EROFS:
        return "the file system is read-only";
    case E2BIG:
    case ENAMETOOLONG:
        return "its name or its arguments are too long";
    default: /* a fault has caused it, so the scenario is not wrong */
        is_required = false;
        return "the disk or the memory has failed";
    }
}

/* -------------------------------------------------------------------------- users and groups */

/* Replaces the line breaks with NULs, and returns the end. A missing file is empty. */
static const char *read_table(const char *path, char table[TABLE_SIZE])
{
    const long file = CALL(SYS_openat, AT_FDCWD, ARG(path), O_RDONLY | O_CLOEXEC);
    long size = 0;
    for (long got = file == -ENOENT ? 0 : 1; got != 0; size += got) {
        got = file < 0 ? file : CALL(SYS_read, file, ARG(table + size), TABLE_SIZE - size);
        if (got < 0 || size + got == TABLE_SIZE) {
            FAIL(CANNOT_EXECUTE, "cannot read ", path, ": ",
                 got < 0 ? describe(got) : "it has 256 KiB or more");
        }
    }
    if (file >= 0) {
        CALL(SYS_close, file);
    }
    table[size] = '\0';
    for (long i = 0; i < size; i++) {
        if (table[i] == '\n') {
            table[i] = '\0';
        }
    }
    return table + size;
}

/* A field of a line. It ends at a colon or a NUL. */
static const char *field(const char *line, int index)
{
    for (; index > 0 && *line != '\0'; line++) {
        index -= *line == ':';
    }
    return line;
}

static uint32_t number_in(const char *text)
{
    uint64_t number = 0;
    const char *at = text;
    for (; *at >= '0' && *at <= '9' && number <= INT32_MAX; at++) {
        number = number * 10 + (uint64_t)(*at - '0');
    }
    return at > text && (*at == '\0' || *at == ':') && number <= INT32_MAX ? (uint32_t)number
                                                                           : NO_ID;
}

/* Both names end at a colon, a comma or a NUL. */
static bool is_same_name(const char *one, const char *other)
{
    const size_t length = strcspn(one, ":,");
    return length > 0 && length == strcspn(other, ":,") && memcmp(one, other, length) == 0;
}

/* The first line with this id or, if `wanted` is no number, with this name. NULL: there is none. */
static const char *find_line(const char *table, const char *end, const char *wanted)
{
    const uint32_t id = number_in(wanted);
    for (const char *line = table; line < end; line += strlen(line) + 1) {
        const uint32_t own = number_in(field(line, 2));
        if (line[0] != '#' && own != NO_ID &&
            (id != NO_ID ? own == id : is_same_name(line, wanted))) {
            return line;
        }
    }
    return NULL;
}

struct account {
    const char *user;               /* as the scenario or the image names it */
    char name[CONTAINER_NAME_SIZE]; /* "": /etc/passwd does not list it */
    char home[sizeof("HOME=") + PROGRAM_PATH];
    struct credentials ids;
    struct privileges privileges;
};

static void copy_field(char *to, size_t size, const char *from)
{
    const size_t length = strcspn(from, ":") < size ? strcspn(from, ":") : size - 1;
    memcpy(to, from, length);
    to[length] = '\0';
}

static void find_user(struct account *account, char table[TABLE_SIZE])
{
    const char *user = account->user;
    const char *wanted = user[0] != '\0' && user[0] != ':' ? user : "0";
    const char *line = find_line(table, read_table("/etc/passwd", table), wanted);
    char *home = stpcpy(account->home, "HOME=");
    account->ids.user = number_in(line != NULL ? field(line, 2) : wanted);
    if (account->ids.user == NO_ID) {
        copy_field(account->name, sizeof(account->name), user);
        FAIL(CANNOT_EXECUTE, "the image's /etc/passwd has no user '", account->name,
             "'. Set the option 'user' to a listed name or to a number");
    }
    if (line != NULL) {
        copy_field(account->name, sizeof(account->name), line);
        account->ids.group = number_in(field(line, 3)) != NO_ID ? number_in(field(line, 3)) : 0;
    }
    copy_field(home, PROGRAM_PATH, line != NULL ? field(line, 5) : "/");
}

static uint32_t find_group(const char *table, const char *end, const char *wanted)
{
    const char *line = find_line(table, end, wanted);
    const uint32_t group = number_in(line != NULL ? field(line, 2) : wanted);
    if (group == NO_ID) {
        FAIL(CANNOT_EXECUTE, "the image's /etc/group has no group '", wanted,
             "'. Use a listed name or a number in the options 'user' and 'extraGroups'");
    }
    return group;
}

static void add_group(struct privileges *list, uint32_t group)
{
    if (group == NO_ID || privileges_have_group(list, group)) {
        return;
    }
    static_assert(GROUPS_MAX == 64, "the message states the limit");
    if (list->group_count == GROUPS_MAX) {
        FAIL(CANNOT_EXECUTE, "the user has more than 64 groups, which squall does not simulate");
    }
    list->groups[list->group_count++] = group;
}

/* As in Docker, an explicit group turns off the memberships in /etc/group. */
static void find_groups(struct account *account, char table[TABLE_SIZE])
{
    const char *end = read_table("/etc/group", table);
    const char *wanted = field(account->user, 1);
    account->ids.group = wanted[0] != '\0' ? find_group(table, end, wanted) : account->ids.group;
    add_group(&account->privileges, account->ids.group);
    for (const char *line = table; wanted[0] == '\0' && line < end; line += strlen(line) + 1) {
        for (const char *member = field(line, 3); line[0] != '#' && *member != '\0';) {
            if (is_same_name(member, account->name)) {
                add_group(&account->privileges, number_in(field(line, 2)));
            }
            member += strcspn(member, ",");
            member += *member == ',';
        }
    }
    for (const char *name = shm->container.groups; *name != '\0'; name += strlen(name) + 1) {
        add_group(&account->privileges, find_group(table, end, name));
    }
}

static void find_account(struct account *account)
{
    char table[TABLE_SIZE];
    find_user(account, table);
    find_groups(account, table);
}

static void become_user(const struct account *account)
{
    const struct privileges *list = &account->privileges;
    const bool is_done = CALL(SYS_setgroups, list->group_count, ARG(list->groups)) == 0 &&
                         CALL(SYS_setgid, account->ids.group) == 0 &&
                         CALL(SYS_setuid, account->ids.user) == 0;
    SHM_ASSERT(is_done);
    struct shm_user *user = &own_process()->user;
    user->permitted &= user->bounding;
    user->privileges.capabilities &= user->bounding;
}

/* ---------------------------------------------------------------------- directory and program */

static void enter_directory(void)
{
    char path[sizeof(shm->container.directory)];
    const size_t length = (size_t)(stpcpy(path, shm->container.directory) - path);
    long error = CALL(SYS_chdir, ARG(path));
    if (error == -ENOENT) {
        for (size_t end = 1; end <= length; end++) {
            if (path[end] == '/' || end == length) {
                path[end] = '\0';
                error = syscall_is_absent(SYS_mkdir) ? CALL(SYS_mkdirat, AT_FDCWD, ARG(path), 0755)
                                                     : CALL(SYS_mkdir, ARG(path), 0755);
                path[end] = end < length ? '/' : '\0';
            }
        }
        error = error != 0 && error != -EEXIST ? error : CALL(SYS_chdir, ARG(path));
    }
    if (error != 0) {
        FAIL(CANNOT_EXECUTE, "cannot enter the working directory '", path, "': ", describe(error));
    }
}

static char **find_variable(char **variables, const char *prefix)
{
    while (*variables != NULL && !path_begins(*variables, prefix)) {
        variables++;
    }
    SHM_ASSERT(*variables != NULL); /* squall always sets PATH and HOME */
    return variables;
}

/* Removes a variable, and returns its value. NULL: it is not set. */
static const char *take_variable(char **variables, const char *prefix)
{
    while (*variables != NULL && !path_begins(*variables, prefix)) {
        variables++;
    }
    const char *value = *variables != NULL ? *variables + strlen(prefix) : NULL;
    for (; *variables != NULL; variables++) {
        variables[0] = variables[1];
    }
    return value;
}

static bool is_executable(const char *path)
{
    struct stat status;
    return CALL(SYS_newfstatat, AT_FDCWD, ARG(path), ARG(&status), 0) == 0 &&
           S_ISREG(status.st_mode) && CALL(SYS_faccessat, AT_FDCWD, ARG(path), X_OK) == 0;
}

static const char *search(const char *name, const char *directories, char path[PROGRAM_PATH])
{
    for (const char *at = directories;; at += strcspn(at, ":") + 1) {
        const size_t length = strcspn(at, ":");
        if (length + strlen(name) + 2 <= PROGRAM_PATH) {
            memcpy(path, at, length);
            stpcpy(stpcpy(path + length, length > 0 ? "/" : ""), name);
            if (is_executable(path)) {
                return path;
            }
        }
        if (at[length] == '\0') {
            container_lacks_program = true;
            FAIL(NOT_FOUND, "the image has no executable '", name, "' in its PATH (", directories,
                 ")");
        }
    }
}

[[noreturn]] static void execute(char **words, char **variables)
{
    char buffer[PROGRAM_PATH];
    const char *directories = *find_variable(variables, "PATH=") + strlen("PATH=");
    const char *path =
        strchr(words[0], '/') != NULL ? words[0] : search(words[0], directories, buffer);
    const long error = CALL(SYS_execve, ARG(path), ARG(words), ARG(variables));
    container_lacks_program = true;
    if (error == -EPERM && shm->container.adopts_all) { /* the kubelet restarts a pod's container */
        is_required = false;
    }
    if (error != -ENOENT) {
        FAIL(CANNOT_EXECUTE, "cannot execute '", path, "': ",
             exec_is_foreign
                 ? "it is built for another architecture than this machine's " ARCH_TITLE
                 : describe(error));
    }
    if (is_executable(path)) {
        FAIL(NOT_FOUND, "cannot execute '", path,
             "': the image lacks its dynamic linker, or the interpreter in its #! line");
    }
    FAIL(NOT_FOUND, "the image has no file '", path, "'",
         strcmp(path, CONTAINER_SHELL) == 0
             ? ", so squall cannot run a shell command in it. Use an image with a shell"
             : "");
}

/* ---------------------------------------------------------------------------------------- init */

/* Behaves as docker-init, which is tini. It returns in the child. */
static void run_init(void)
{
    const uint64_t awaited = ~(SIGNAL_BIT(SIGFPE) | SIGNAL_BIT(SIGILL) | SIGNAL_BIT(SIGSEGV) |
                               SIGNAL_BIT(SIGBUS) | SIGNAL_BIT(SIGABRT) | SIGNAL_BIT(SIGTRAP) |
                               SIGNAL_BIT(SIGSYS) | SIGNAL_BIT(SIGTTIN) | SIGNAL_BIT(SIGTTOU));
    CALL(SYS_rt_sigprocmask, SIG_BLOCK, ARG(&awaited), 0, sizeof(awaited));
    const long child = CALL(SYS_clone, SIGCHLD);
    if (child < 0) {
        FAIL(CANNOT_EXECUTE, "init cannot start the program: ", describe(child));
    }
    if (child == 0) {
        CALL(SYS_setpgid, 0, 0);
        CALL(SYS_rt_sigprocmask, SIG_UNBLOCK, ARG(&awaited), 0, sizeof(awaited));
        return;
    }
    for (;;) {
        const long signal = CALL(SYS_rt_sigtimedwait, ARG(&awaited), 0, 0, sizeof(awaited));
        int status = 0;
        if (signal > 0 && signal != SIGCHLD) {
            CALL(SYS_kill, child, signal);
        }
        for (long ended = 1; ended > 0;) {
            ended = CALL(SYS_wait4, -1, ARG(&status), WNOHANG);
            if (ended == child) {
                CALL(SYS_exit_group,
                     WIFEXITED(status) ? WEXITSTATUS(status) : SIGNAL_STATUS + WTERMSIG(status));
            }
        }
    }
}

/* It starts on the program's stack, whose addresses do not depend on the host. */
ARCH_ALIGNS_STACK void container_enter(void)
{
    char **words = (char **)RESIDENT->stack + 1;
    char **variables = words + RESIDENT->stack[0] + 1;
    const char *user = take_variable(variables, CONTAINER_EXEC_USER);
    const char *directory = take_variable(variables, CONTAINER_EXEC_DIRECTORY);
    struct account account = {.user = user != NULL ? user : shm->container.user, .name = ""};
    SHM_ASSERT(shm->has_image && words[0] != NULL);
    is_required = own_process()->is_required;
    /* The runtime has the capabilities that the container drops, until become_user. */
    own_process()->user.permitted |= CONTAINER_CAPABILITIES;
    own_process()->user.privileges.capabilities |= CONTAINER_CAPABILITIES;
    find_account(&account);
    if (user == NULL) {
        shm->files.bind_owner = account.ids;
        shm->files.has_new_bind_owner = 1;
    }
    /* Docker gives the pipes of the output to the container's user. */
    for (long i = 0; i < 2 && own_process()->pid == CONTAINER_PID; i++) {
        shm->container.pipes[i] = (struct shm_container_pipe){
            .description = fd_index(fd_peek(i + 1)), .user = account.ids.user, .mode = 0600};
    }
    enter_directory();
    const long error = directory != NULL ? CALL(SYS_chdir, ARG(directory)) : 0;
    if (error != 0) {
        FAIL(CANNOT_EXECUTE, "cannot enter the directory '", directory, "': ", describe(error));
    }
    become_user(&account);
    char **home = find_variable(variables, "HOME=");
    *home = strcmp(*home, "HOME=") == 0 ? account.home : *home;
    if (shm->has_init && own_process()->pid == CONTAINER_PID) {
        run_init();
        words += 2; /* CONTAINER_INIT and "--" */
    } else if (own_process()->user.has_no_new_privileges) {
        /* runc keeps the permitted set when it changes the user (finalizeNamespace). The file
         * capabilities of its program are therefore not new, unlike those of a later program. */
        own_process()->user.permitted = own_process()->user.bounding;
    }
    execute(words, variables);
}
