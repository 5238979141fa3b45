/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A program that checks file calls. It runs in an empty directory, under squall and on Linux
 * itself, which confirms the expected results. */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <semaphore.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#define PAGE  4096
#define LARGE 200000 /* more than one request holds */

#define MUST(condition)    must(condition, __LINE__)
#define FAILS(call, error) MUST((call) == -1 && errno == (error))

static void must(bool holds, int line)
{
    if (!holds) {
        (void)fprintf(stderr, "line %d: errno %d\n", line, errno);
        _exit(1);
    }
}

static int create(const char *path, const char *text)
{
    const int file = open(path, O_RDWR | O_CREAT | O_TRUNC, 0666);
    MUST(write(file, text, strlen(text)) == (ssize_t)strlen(text));
    return file;
}

static bool has_text(const char *path, const char *text)
{
    char found[64] = "";
    const int file = open(path, O_RDONLY);
    return file >= 0 && read(file, found, sizeof(found) - 1) >= 0 && close(file) == 0 &&
           strcmp(found, text) == 0;
}

static void await_child(void)
{
    int status = 0;
    MUST(wait(&status) > 0 && status == 0);
}

static void check_names(void)
{
    struct stat status;
    umask(027);
    MUST(mkdir("old", 0777) == 0);
    const int file = create("old/a", "one");
    close(create("b", "two"));
    MUST(rename("old", "new") == 0 && write(file, "!", 1) == 1 && has_text("new/a", "one!"));
    MUST(link("b", "c") == 0 && stat("b", &status) == 0 && status.st_nlink == 2);
    MUST(status.st_mode == (S_IFREG | 0640) && status.st_uid == getuid());
    FAILS(renameat2(AT_FDCWD, "b", AT_FDCWD, "new/a", RENAME_NOREPLACE), EEXIST);
    MUST(renameat2(AT_FDCWD, "b", AT_FDCWD, "new/a", RENAME_EXCHANGE) == 0);
    MUST(has_text("b", "one!") && has_text("new/a", "two"));
    FAILS(rmdir("new"), ENOTEMPTY);
    MUST(unlink("b") == 0 && fstat(file, &status) == 0 && status.st_nlink == 0);
    MUST(status.st_size == 4 && close(file) == 0);
}

static void check_paths(void)
{
    char home[PAGE];
    char path[2 * PAGE];
    char found[PAGE];
    struct stat status;
    MUST(getcwd(home, sizeof(home)) != NULL && mkdir("sub", 0700) == 0);
    const int directory = open(".", O_RDONLY | O_DIRECTORY);
    const int file = create("sub/file", "text");
    (void)snprintf(path, sizeof(path), "%s/sub/file", home);
    MUST(symlink(path, "absolute") == 0 && has_text("absolute", "text"));
    MUST(realpath("absolute", found) != NULL && strcmp(found, path) == 0);
    (void)snprintf(path, sizeof(path), "..%s/sub/file", strrchr(home, '/'));
    MUST(has_text(path, "text"));
    (void)snprintf(path, sizeof(path), "/proc/self/fd/%d", file);
    MUST(has_text(path, "text") && has_text(realpath(path, found), "text"));
    MUST(symlink("/dev/null", "null") == 0 && stat("null", &status) == 0);
    MUST(S_ISCHR(status.st_mode) && close(create("null", "lost")) == 0);
    MUST(symlink("loop", "loop") == 0);
    FAILS(open("loop", O_RDONLY), ELOOP);
    MUST(chdir("sub") == 0 && has_text("file", "text"));
    MUST(chdir("/") == 0 && access("dev/null", F_OK) == 0);
    MUST(chdir(home + 1) == 0 && has_text("sub/file", "text"));
    MUST(chdir("/dev") == 0 && fchdir(directory) == 0 && has_text("sub/file", "text"));
}

static int count_entries(const char *path)
{
    DIR *directory = opendir(path);
    int count = 0;
    MUST(directory != NULL);
    while (directory != NULL && readdir(directory) != NULL) {
        count++;
    }
    MUST(directory != NULL && closedir(directory) == 0);
    return count;
}

static void check_listing(void)
{
    char path[256];
    MUST(mkdir("many", 0700) == 0);
    for (int i = 0; i < 200; i++) {
        (void)snprintf(path, sizeof(path), "many/%0200d", i);
        MUST(mknod(path, 0600, 0) == 0);
    }
    MUST(count_entries("many") == 202);
}

/* Two processes append large records. None is split. */
static void check_append(void)
{
    static char data[LARGE];
    const int file = open("log", O_RDWR | O_CREAT | O_APPEND, 0600);
    const pid_t child = fork();
    memset(data, child == 0 ? 'c' : 'p', sizeof(data));
    for (int i = 0; i < 4; i++) {
        MUST(write(file, data, sizeof(data)) == LARGE);
    }
    if (child == 0) {
        _exit(0);
    }
    await_child();
    MUST(lseek(file, 0, SEEK_SET) == 0);
    for (int i = 0; i < 8; i++) {
        MUST(read(file, data, sizeof(data)) == LARGE && memcmp(data, data + 1, LARGE - 1) == 0);
    }
    MUST(read(file, data, 1) == 0);
}

static void check_locks(void)
{
    const int file = create("lock", "");
    struct flock range = {.l_type = F_WRLCK, .l_len = 10};
    MUST(fcntl(file, F_SETLK, &range) == 0 && flock(file, LOCK_EX) == 0);
    if (fork() == 0) {
        const int own = open("lock", O_RDWR);
        FAILS(flock(own, LOCK_SH | LOCK_NB), EWOULDBLOCK);
        MUST(fcntl(own, F_GETLK, &range) == 0 && range.l_pid == getppid());
        MUST(fcntl(own, F_SETLKW, &range) == 0 && has_text("step", "1"));
        MUST(flock(own, LOCK_EX) == 0 && has_text("step", "2"));
        _exit(0);
    }
    usleep(300000);
    close(create("step", "1"));
    close(open("lock", O_RDONLY)); /* releases the record lock */
    usleep(300000);
    close(create("step", "2"));
    MUST(flock(file, LOCK_UN) == 0);
    await_child();
    MUST(fcntl(file, F_SETLK, &range) == 0 && flock(file, LOCK_EX | LOCK_NB) == 0);
}

static void *map(int file, off_t offset)
{
    void *address = mmap(NULL, PAGE, PROT_READ | PROT_WRITE, MAP_SHARED, file, offset);
    MUST(address != MAP_FAILED);
    return address;
}

static void check_mappings(void)
{
    const int file = create("mapped", "abc");
    MUST(ftruncate(file, 2L * PAGE) == 0);
    char *text = map(file, 0);
    text[0] = 'x';
    MUST(pwrite(file, "y", 1, 1) == 1 && strcmp(text, "xyc") == 0 && has_text("mapped", "xyc"));
    MUST(msync(text, PAGE, MS_SYNC) == 0);
    sem_t *semaphore = map(file, PAGE);
    MUST(sem_init(semaphore, 1, 0) == 0);
    if (fork() == 0) {
        usleep(1000);
        _exit(sem_post(map(file, PAGE))); /* at another address */
    }
    MUST(sem_wait(semaphore) == 0);
    await_child();
}

static void check_special_files(void)
{
    const struct sockaddr_un address = {AF_UNIX, "socket"};
    const int listener = socket(AF_UNIX, SOCK_STREAM, 0);
    const int client = socket(AF_UNIX, SOCK_STREAM, 0);
    struct stat status;
    MUST(bind(listener, (const void *)&address, sizeof(address)) == 0 && listen(listener, 1) == 0);
    MUST(stat("socket", &status) == 0 && S_ISSOCK(status.st_mode));
    FAILS(bind(client, (const void *)&address, sizeof(address)), EADDRINUSE);
    MUST(connect(client, (const void *)&address, sizeof(address)) == 0);
    MUST(fstat(client, &status) == 0 && S_ISSOCK(status.st_mode) && mkfifo("fifo", 0600) == 0);
    if (fork() == 0) {
        _exit(write(open("fifo", O_WRONLY), "piped", 5) != 5);
    }
    MUST(has_text("fifo", "piped"));
    await_child();
}

int main(void)
{
    check_names();
    check_paths();
    check_listing();
    check_append();
    check_locks();
    check_mappings();
    check_special_files();
    puts("all checks passed");
    return 0;
}
