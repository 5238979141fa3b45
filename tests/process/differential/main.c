/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 *   differential pipe|unix|tcp|file|udp|tcp6|udp6 FIRST_SEED COUNT linux|squall|digest
 *
 * Runs one sequence per seed below the current directory. Each call prints one line:
 *
 *   @ SEED NAME ARGUMENTS = RESULT OUTPUTS | DESCRIPTOR:POLL_EVENTS...
 *
 * The last line has a hash of the others. The last argument says where the program runs. `digest`
 * is like `squall`, but prints only the last line. */
#include "differential.h"

#include <linux/sockios.h>
#include <signal.h>
#include <sys/mman.h>

#define LENGTH       40    /* calls per sequence; UDP makes twice as many */
#define PEER_EVERY   4     /* one in so many sequences has blocking calls */
#define SETTLE_TRIES 10000 /* of 1 ms */

enum family family;
enum kind kinds[END_FILE];
long seed;
bool has_ipv6;
bool is_simulated;
static bool is_quiet;
static uint64_t digest;
static uint64_t state;
static volatile sig_atomic_t broken_pipes;

unsigned below(size_t bound)
{
    state = state * 6364136223846793005U + 1442695040888963407U;
    return (unsigned)(((state >> 32) * bound) >> 32);
}

int option_of(long file, int level, int name)
{
    int value = 0;
    return getsockopt((int)file, level, name, &value, &(socklen_t){sizeof(value)}) == 0 ? value
                                                                                        : -1;
}

void require(bool holds, const char *text)
{
    if (!holds) {
        const char *error = strerrorname_np(errno);
        fflush(stdout);
        dprintf(STDOUT_FILENO, "\n@ %ld cannot %s: %s\n", seed, text, error);
        exit(1);
    }
}

void adopt(long file, enum kind kind)
{
    if (file >= END_FILE || is_peer) {
        close((int)file);
        return;
    }
    kinds[file] = kind;
    ioctl((int)file, FIONBIO, &(int){1});
    if (family == TCP && kind == A_SOCKET) {
        setsockopt((int)file, SOL_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    }
    if ((family == UDP || has_ipv6) && kind == A_SOCKET) {
        inet_adopt(file);
    }
}

static int bind_to_loopback(long file)
{
    const struct sockaddr_in address = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {0}};
    return bind((int)file, (const struct sockaddr *)&address, sizeof(address));
}

/* Whether a segment of the socket is unacknowledged. It also sends a delayed acknowledgment, and
 * corked data. */
static bool is_in_flight(int file)
{
    struct tcp_info info = {0};
    int size = 0;
    const int no_delay = option_of(file, SOL_TCP, TCP_NODELAY);
    setsockopt(file, SOL_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    setsockopt(file, SOL_TCP, TCP_NODELAY, &no_delay, sizeof(no_delay));
    setsockopt(file, SOL_TCP, TCP_QUICKACK, &(int){1}, sizeof(int));
    getsockopt(file, SOL_TCP, TCP_INFO, &info, &(socklen_t){sizeof(info)});
    return info.tcpi_state == TCP_SYN_SENT ||
           (info.tcpi_state != TCP_CLOSE && ioctl(file, SIOCOUTQ, &size) == 0 && size > 0);
}

static void settle_connections(void)
{
    for (int tries = 0, busy = 1; busy > 0; tries++) {
        require(tries < SETTLE_TRIES, "settle the connections");
        if (tries > 1) {
            usleep(1000);
        }
        busy = 0;
        for (int file = FIRST_FILE; file < END_FILE; file++) {
            busy += kinds[file] == A_SOCKET && is_in_flight(file);
        }
    }
}

/* The peer's end closes its descriptors, which may send segments. */
static void settle(void)
{
    do {
        if (family == TCP) {
            settle_connections();
        }
    } while (peer_settle());
}

static bool has_fifo(void)
{
    struct stat status;
    for (int file = FIRST_FILE; file < END_FILE; file++) {
        if (kinds[file] == A_FILE && fstat(file, &status) == 0 && S_ISFIFO(status.st_mode)) {
            return true;
        }
    }
    return false;
}

/* Limit: an open FIFO causes no events, and the peer may have one. The name of an unnamed file has
 * its inode number. */
static void show_changes(void)
{
    _Alignas(struct inotify_event) char data[4096];
    static bool has_open_fifo;
    const bool had_open_fifo = has_open_fifo;
    has_open_fifo = has_fifo() || seed % PEER_EVERY == 0;
    const ssize_t size = read(WATCHER, data, sizeof(data));
    for (ssize_t at = 0; at < size;) {
        const struct inotify_event *event = (const void *)(data + at);
        const char *name = event->len == 0 ? "" : event->name[0] == '#' ? "#" : event->name;
        if ((event->mask & (IN_MODIFY | IN_CLOSE_WRITE)) == 0 ||
            !(had_open_fifo || has_open_fifo)) {
            printf(" event:%d:%x:%d:%s", event->wd, event->mask, event->cookie != 0, name);
        }
        at += (ssize_t)(sizeof(*event) + event->len);
    }
}

static void watch_directory(void)
{
    const int file = inotify_init1(IN_NONBLOCK);
    require(dup2(file, WATCHER) == WATCHER && close(file) == 0, "create an inotify instance");
    require(inotify_add_watch(WATCHER, ".",
                              IN_CREATE | IN_DELETE | IN_MOVE | IN_ATTRIB | IN_MODIFY |
                                  IN_CLOSE_WRITE) == 1,
            "watch the directory");
}

/* Prints the readiness of all descriptors, and forgets the closed ones. */
static void observe(void)
{
    struct pollfd entries[END_FILE];
    for (int file = 0; file < END_FILE; file++) {
        entries[file] =
            (struct pollfd){kinds[file] != CLOSED ? file : -1, POLLIN | POLLOUT | POLLRDHUP, 0};
    }
    require(poll(entries, END_FILE, 0) >= 0, "poll");
    if (family == FILES) {
        show_changes();
    }
    printf("%s |", broken_pipes != 0 ? " SIGPIPE" : "");
    broken_pipes = 0;
    for (int file = FIRST_FILE; file < END_FILE; file++) {
        if ((entries[file].revents & POLLNVAL) != 0 && fcntl(file, F_GETFD) < 0) {
            kinds[file] = CLOSED;
        } else if (kinds[file] != CLOSED) {
            printf(" %d:%x", file, entries[file].revents);
        }
    }
    putchar('\n');
}

/* Reads the first byte of a mapping and, if it may, changes it. */
static void use_mapping(unsigned char *data, const long *arg)
{
    struct stat status;
    if (fstat((int)arg[4], &status) == 0 && status.st_size > 0) {
        printf(" byte:%d", data[0]);
        if ((arg[2] & PROT_WRITE) != 0) {
            data[0]++;
        }
    }
    printf("\n@ %ld msync = %d", seed, msync(data, (size_t)arg[1], MS_ASYNC));
    cover(SYS_msync, arg);
    const size_t size = (size_t)arg[1] * 2;
    unsigned char *grown = mremap(data, (size_t)arg[1], size, MREMAP_MAYMOVE);
    printf(" mremap = %d", grown != MAP_FAILED);
    cover(SYS_mremap, arg);
    printf(" mprotect = %d", mprotect(grown, size, PROT_READ));
    cover(SYS_mprotect, arg);
    printf(" munmap = %d", munmap(grown, size));
    cover(SYS_munmap, arg);
}

static void show_result(const struct call *call, const long *arg, long result)
{
    const bool is_opaque = call->number == SYS_mmap || call->number == SYS_getcwd ||
                           strstr(call->name, "listxattr") != NULL;
    bool returns_file = call->makes != CLOSED;
    printf(" = %ld", is_opaque || (is_peer && returns_file) ? 0 : result);
    for (int i = 0; i < ARGUMENTS; i++) {
        show_argument(call, arg, i, result);
        returns_file = returns_file && call->arguments[i].type != PAIR;
    }
    if (returns_file && call->makes == COPY && result < END_FILE) {
        kinds[result] = kinds[arg[0]];
    } else if (returns_file) {
        adopt(result, call->makes);
    }
    if (call->number == SYS_mmap) {
        use_mapping((unsigned char *)result, arg);
    }
}

static void make_call(const struct call *call, const long *arg)
{
    const long result = syscall(call->number, arg[0], arg[1], arg[2], arg[3], arg[4], arg[5]);
    if (result == -1) {
        printf(" = %s", strerrorname_np(errno));
    } else {
        show_result(call, arg, result);
    }
}

/* `file` replaces the first argument, unless it is 0. */
static void run_call(const struct call *call, bool may_be_invalid, long file)
{
    long arg[ARGUMENTS] = {0};
    const int invalid = may_be_invalid ? (int)below(20) : -1;
    const bool blocks = (call->families & BLOCKS) != 0;
    printf("@ %ld %s%s", seed, blocks ? "peer:" : "", call->name);
    picked = 0;
    for (int i = file != 0 ? 1 : 0; i < ARGUMENTS; i++) {
        if (file != 0 && i == 1) {
            arg[0] = file;
            printf(" fd%ld", file);
        }
        const bool is_open = call->arguments[0].type != DESCRIPTOR || arg[0] != END_FILE;
        make_argument(call, arg, i, i == invalid && is_open);
    }
    const char *reason = exclusion_of(call, arg);
    if (reason != NULL) {
        printf(" skipped (%s)\n", reason);
        return;
    }
    if (family == TCP && !has_ipv6 && call->number == SYS_listen) {
        bind_to_loopback(arg[0]); /* an unbound socket would listen on all interfaces */
    }
    cover(call->number, arg);
    if (!blocks) {
        make_call(call, arg);
    } else if (peer_start(picked)) {
        make_call(call, arg);
        printf("%s", broken_pipes != 0 ? " SIGPIPE" : "");
        peer_exit(picked);
    }
    settle();
    observe();
}

static void signal_peer(bool restarts)
{
    printf("@ %ld signal%s", seed, restarts ? " SA_RESTART" : "");
    peer_signal(restarts);
    settle();
    observe();
}

static bool is_generated(const struct call *call)
{
    return call->number >= 0 && (call->families & family) != 0 &&
           (has_ipv6 || (call->families & IPV6) == 0);
}

#define EITHER(old, new) (SYS_##old >= 0 ? SYS_##old : SYS_##new)

static void run_named(long number, long file)
{
    for (size_t i = 0; i < call_count; i++) {
        if (calls[i].number == number &&
            (is_generated(&calls[i]) || number == EITHER(pipe, pipe2))) {
            run_call(&calls[i], false, file);
            return;
        }
    }
}

static const struct call *pick_call(void)
{
    for (;;) {
        const struct call *call = &calls[below(call_count)];
        if (is_generated(call) && below(100) < call->weight &&
            ((call->families & BLOCKS) == 0 || (seed % PEER_EVERY == 0 && !peer_exists()))) {
            return call;
        }
    }
}

/* Creates descriptors, so that most random calls have something to work on. */
static void begin_sequence(void)
{
    if (family == UDP) {
        for (int file = FIRST_FILE; file < FIRST_FILE + 2; file++) {
            run_named(SYS_socket, 0);
            run_named(SYS_bind, file);
        }
    } else if ((family & SOCKETS) != 0) {
        run_named(SYS_socket, 0);
        run_named(SYS_bind, FIRST_FILE);
        run_named(SYS_listen, FIRST_FILE);
        run_named(SYS_socket, 0);
        run_named(SYS_connect, FIRST_FILE + 1);
        run_named(SYS_accept, FIRST_FILE);
    }
    if (family == FILES) {
        run_named(EITHER(mkdir, mkdirat), 0);
        run_named(EITHER(mknod, mknodat), 0);
        run_named(EITHER(open, openat), 0);
        run_named(EITHER(open, openat), 0);
    } else if (family != TCP && family != UDP) {
        run_named(EITHER(pipe, pipe2), 0);
    }
}

static void run_sequence(bool is_first)
{
    char name[32];
    state = (uint64_t)seed * 0x9e3779b97f4a7c15U + family;
    umask(022);
    if (family == FILES) {
        snprintf(name, sizeof(name), "%ld", seed);
        require(fchdir(TOP) == 0 && mkdir(name, 0700) == 0 && chdir(name) == 0, "make a directory");
        watch_directory();
    }
    begin_sequence();
    for (int i = 0; i < (family == UDP ? 2 * LENGTH : LENGTH); i++) {
        if (peer_exists() && below(12) == 0) {
            signal_peer(below(2) == 0);
        }
        run_call(pick_call(), true, 0);
    }
    if (peer_exists()) {
        signal_peer(false);
        require(!peer_exists(), "interrupt the peer");
    }
    for (size_t i = 0; i < call_count && is_first; i++) { /* slow calls have no weight */
        if (calls[i].weight == 0 && is_generated(&calls[i])) {
            run_call(&calls[i], false, 0);
        }
    }
    for (int file = FIRST_FILE; file < END_FILE; file++) {
        if (family == TCP) { /* a reset leaves no port in TIME_WAIT */
            setsockopt(file, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
        }
        close(file);
        kinds[file] = CLOSED;
    }
    for (char path[] = "r"; family == UNIX && path[0] <= 't'; path[0]++) {
        unlink(path);
    }
    fflush(stdout);
}

static void count_broken_pipe(int number)
{
    broken_pipes = number;
}

static ssize_t write_output(void *unused, const char *data, size_t size)
{
    (void)unused;
    for (size_t i = 0; i < size; i++) {
        digest = (digest ^ (unsigned char)data[i]) * 0x100000001b3U;
    }
    return is_quiet || write(STDOUT_FILENO, data, size) == (ssize_t)size ? (ssize_t)size : 0;
}

int main(int count, char **words)
{
    static const char *const names[] = {"pipe", "unix", "tcp", "file", "udp"};
    static char buffer[1 << 16];
    stdout = fopencookie(NULL, "w", (cookie_io_functions_t){.write = write_output});
    setvbuf(stdout, buffer, _IOFBF, sizeof(buffer));
    for (size_t i = 0; count == 5 && i < COUNT(names); i++) {
        has_ipv6 = strcmp(words[1], "tcp6") == 0 || strcmp(words[1], "udp6") == 0;
        family = strncmp(words[1], names[i], has_ipv6 ? 3 : SIZE_MAX) == 0 ? (enum family)(1 << i)
                                                                           : family;
    }
    if (family == 0) {
        puts("usage: differential FAMILY FIRST_SEED COUNT linux|squall|digest");
        return 2;
    }
    is_simulated = strcmp(words[4], "linux") != 0;
    is_quiet = strcmp(words[4], "digest") == 0;
    peer_init();
    sigaction(SIGPIPE, &(struct sigaction){.sa_handler = count_broken_pipe}, NULL);
    if ((family == UDP || has_ipv6) && !is_simulated) {
        inet_init();
    } else if (family == TCP && !has_ipv6) {
        require(dup2(socket(AF_INET, SOCK_STREAM, 0), REFUSER) >= 0, "create a socket");
        require(bind_to_loopback(REFUSER) == 0, "bind");
    } else if (family == FILES) {
        require(dup2(open(".", O_RDONLY), TOP) >= 0, "open the directory");
    }
    for (int file = FIRST_FILE; file < REFUSER; file++) {
        close(file);
    }
    const long first = strtol(words[2], NULL, 10);
    const long end = first + strtol(words[3], NULL, 10);
    for (seed = first; seed < end; seed++) {
        run_sequence(seed == first);
    }
    if (!is_simulated) {
        show_coverage();
    }
    dprintf(STDOUT_FILENO, "@ %ld end %016lx\n", seed, digest);
    return 0;
}
