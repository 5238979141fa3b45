/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The calls on a shared volume that a shell cannot make, for tests/cli/kernel/shared_volumes.sh and
 * pod_files.sh.
 *
 *   sharing MODE PATH [ARGUMENT]
 *
 * It exits with status 1 if a call fails. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

static long must(long result)
{
    if (result < 0) {
        perror("sharing");
        exit(1);
    }
    return result;
}

static void hold(const char *seconds)
{
    (void)fflush(stdout);
    sleep((unsigned)strtoul(seconds, NULL, 10));
}

static int open_file(const char *path)
{
    return (int)must(open(path, O_RDWR | O_CREAT, 0666));
}

static void use_flock(const char *path, const char *seconds)
{
    must(flock(open_file(path), LOCK_EX));
    puts("locked");
    hold(seconds);
}

/* Locks one byte, and a second later the other of the first two bytes. */
static void lock_both(const char *path, const char *first)
{
    const int file = open_file(path);
    struct flock range = {.l_type = F_WRLCK, .l_start = first[0] - '0', .l_len = 1};
    must(fcntl(file, F_SETLK, &range));
    hold(first[0] == '0' ? "1" : "2");
    range.l_start = 1 - range.l_start;
    struct flock holder = range;
    must(fcntl(file, F_GETLK, &holder));
    printf("holder %s %d\n", holder.l_type == F_WRLCK ? "writes" : "none", (int)holder.l_pid);
    puts(fcntl(file, F_SETLKW, &range) == 0 ? "both" : errno == EDEADLK ? "deadlock" : "error");
}

static char *map_file(const char *path, int is_writable)
{
    const int file = is_writable ? open_file(path) : (int)must(open(path, O_RDONLY));
    must(is_writable ? ftruncate(file, 8192) : 0);
    char *data = mmap(NULL, 8192, PROT_READ | (is_writable ? PROT_WRITE : 0), MAP_SHARED, file, 0);
    must(data == MAP_FAILED ? -1 : 0);
    must(fsync(file));
    return data;
}

/* Stores to the first page at 0 s and syncs it, and to the second page at 2 s without a sync. */
static void store(const char *path, const char *seconds)
{
    char *data = map_file(path, 1);
    data[0] = 'S';
    must(msync(data, 4096, MS_SYNC));
    hold("2");
    data[4096] = 'U';
    hold(seconds);
}

/* Prints both pages' first bytes every 2 s. */
static void follow(const char *path, const char *count)
{
    const volatile char *data = map_file(path, 0);
    for (long i = 0; i < strtol(count, NULL, 10); i++) {
        printf("look %ld %c%c\n", i, data[0] == 0 ? '-' : data[0], data[4096] ? data[4096] : '-');
        hold("2");
    }
}

static void watch(const char *path, const char *unused)
{
    _Alignas(struct inotify_event) char buffer[512];
    const int instance = (int)must(inotify_init());
    (void)unused;
    must(inotify_add_watch(instance, path, IN_MOVED_TO));
    must(read(instance, buffer, sizeof(buffer)));
    printf("moved %s\n", buffer + sizeof(struct inotify_event));
}

static void use_socket(const char *path, const char *role)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    const int file = (int)must(socket(AF_UNIX, SOCK_STREAM, 0));
    (void)snprintf(address.sun_path, sizeof(address.sun_path), "%s", path);
    if (strcmp(role, "connect") == 0) {
        must(connect(file, (const struct sockaddr *)&address, sizeof(address)));
        return;
    }
    must(bind(file, (const struct sockaddr *)&address, sizeof(address)));
    must(listen(file, 1));
    hold("100");
}

/* Binds or connects a Unix socket. '@' begins an abstract name. */
static int open_socket(const char *path, int type, int is_server)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    const int file = (int)must(socket(AF_UNIX, type, 0));
    (void)snprintf(address.sun_path, sizeof(address.sun_path), "%s", path);
    address.sun_path[0] = (char)(path[0] == '@' ? '\0' : path[0]);
    must(is_server ? bind(file, (const struct sockaddr *)&address, sizeof(address))
                   : connect(file, (const struct sockaddr *)&address, sizeof(address)));
    return file;
}

/* Returns the number of bytes. */
static long copy_all(int from, int to)
{
    static char buffer[50000];
    long total = 0;
    for (long size = 0; (size = must(read(from, buffer, sizeof(buffer)))) > 0; total += size) {
        for (long done = 0; done < size;) {
            done += must(write(to, buffer + done, (size_t)(size - done)));
        }
    }
    return total;
}

/* Echoes each connection, after it has waited for some seconds. */
static void echo(const char *path, const char *seconds)
{
    const int listener = open_socket(path, SOCK_STREAM, 1);
    must(listen(listener, 1));
    for (;;) {
        struct ucred peer;
        socklen_t size = sizeof(peer);
        const int file = (int)must(accept(listener, NULL, NULL));
        must(getsockopt(file, SOL_SOCKET, SO_PEERCRED, &peer, &size));
        hold(seconds);
        printf("echoed %ld to %u pid %d\n", copy_all(file, file), peer.uid, (int)peer.pid);
        hold("0");
        close(file);
    }
}

/* Connects standard input and output to a stream socket. */
static void call(const char *path, const char *unused)
{
    const int file = open_socket(path, SOCK_STREAM, 0);
    (void)unused;
    if (must(fork()) == 0) {
        copy_all(STDIN_FILENO, file);
        must(shutdown(file, SHUT_WR));
        return;
    }
    copy_all(file, STDOUT_FILENO);
}

/* Binds for some seconds, or connects if they are 0. */
static void use_datagrams(const char *path, const char *seconds)
{
    open_socket(path, SOCK_DGRAM, seconds[0] != '0');
    hold(seconds);
}

static void write_synced(const char *path, const char *text)
{
    const int file = open_file(path);
    must(write(file, text, strlen(text)));
    must(fsync(file));
}

/* Finds or creates a System V segment. */
static void use_segment(const char *key, const char *unused)
{
    (void)unused;
    if (shmget((key_t)strtol(key, NULL, 10), 4096, IPC_CREAT | 0600) < 0) {
        exit(1);
    }
}

int main(int argc, char **argv)
{
    static const struct {
        const char *name;
        void (*run)(const char *path, const char *argument);
    } modes[] = {{"flock", use_flock},         {"both", lock_both},     {"store", store},
                 {"follow", follow},           {"watch", watch},        {"socket", use_socket},
                 {"sync", write_synced},       {"echo", echo},          {"call", call},
                 {"datagrams", use_datagrams}, {"segment", use_segment}};
    for (size_t i = 0; argc > 2 && i < sizeof(modes) / sizeof(modes[0]); i++) {
        if (strcmp(argv[1], modes[i].name) == 0) {
            modes[i].run(argv[2], argc > 3 ? argv[3] : "0");
            return 0;
        }
    }
    return 2;
}
