/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Builds and prints arguments. Results lose what depends on the host: port numbers, current times,
 * the sizes and link counts of directories, and the order of listings. */
#include "differential.h"

#include <net/if.h>
#include <sys/un.h>

#define BYTES 70000

unsigned picked;
static unsigned char bytes[BYTES];
static struct iovec parts[2][1025];
static union {
    long words[512];
    int integers[2];
    struct sockaddr_in inet;
    struct sockaddr_un local;
    struct pollfd polled[3];
    struct epoll_event events[64];
    struct mmsghdr messages[2];
    struct stat status;
    struct statx extended;
    struct flock lock;
    struct ifconf list;
} memory[ARGUMENTS];
static _Alignas(struct cmsghdr) char controls[2][CMSG_SPACE(sizeof(int))];
static socklen_t name_size;
static struct ifreq interface;

static long draw_file(enum kind kind, bool is_invalid)
{
    for (int i = 0; i < 100 && !is_invalid; i++) {
        const unsigned file = FIRST_FILE + below(END_FILE - FIRST_FILE);
        if (kinds[file] != CLOSED && (kind == ANY || kinds[file] == kind)) {
            return file;
        }
    }
    return is_invalid ? FIRST_FILE + below(END_FILE - FIRST_FILE) : END_FILE;
}

static long pick_file(enum kind kind, bool is_invalid)
{
    const long file = draw_file(kind, is_invalid);
    picked |= 1U << file;
    return file;
}

static void make_data(void)
{
    static unsigned char pattern[BYTES + 256];
    for (unsigned i = pattern[1] == 0 ? 0 : sizeof(pattern); i < sizeof(pattern); i++) {
        pattern[i] = (unsigned char)(i + (i >> 8));
    }
    memcpy(bytes, pattern + below(256), family == PIPE ? BYTES : 12000);
}

static long make_number(const struct argument *argument, bool is_invalid)
{
    if (argument->type == NUMBER) {
        return is_invalid && argument->invalid != 0 ? argument->invalid
                                                    : argument->values[below(argument->count)];
    }
    long value = argument->values[0] | (is_invalid ? argument->invalid : 0);
    for (size_t i = 1; i < argument->count; i++) {
        value |= below(4) == 0 ? argument->values[i] : 0;
    }
    return value;
}

/* No path has "..", so none leaves the directory of the sequence. */
static const char *make_path(bool is_invalid)
{
    static const char *const usual[] = {"a", "a", "b", "b", "d", "d", "d/a", "d/d", "p", "p"};
    static const char *const odd[] = {"", ".", "a/", "d/", "d/.", "./d//a", "x/y"};
    const char *path = is_invalid ? odd[below(COUNT(odd))] : usual[below(COUNT(usual))];
    printf(" \"%s\"", path);
    return path;
}

static void make_vector(int index)
{
    static const size_t sizes[] = {0, 1, 8, 8, 50, 3000};
    for (size_t i = 0, at = (size_t)index * 6000; i < 2; at += parts[index][i++].iov_len) {
        parts[index][i] = (struct iovec){bytes + at, sizes[below(COUNT(sizes))]};
        printf("%c%zu", i == 0 ? ' ' : '+', parts[index][i].iov_len);
    }
}

/* Only pipes are passed, so descriptors in flight never form a cycle. */
static void make_messages(struct mmsghdr *messages, long socket, bool sends)
{
    for (int i = 0; i < 2; i++) {
        struct msghdr *header = &messages[i].msg_hdr;
        make_vector(i);
        *header = (struct msghdr){.msg_iov = parts[i], .msg_iovlen = 2};
        if (family == UDP) {
            inet_make_message(header, socket, i, sends);
        }
        const int file = (int)draw_file(A_PIPE, false);
        if (family == UNIX && file != END_FILE && below(3) < (sends ? 1 : 2)) {
            header->msg_control = controls[i];
            header->msg_controllen = sizeof(controls[i]);
            *(struct cmsghdr *)controls[i] =
                (struct cmsghdr){CMSG_LEN(sizeof(int)), SOL_SOCKET, SCM_RIGHTS};
            memcpy(controls[i] + CMSG_LEN(0), &file, sizeof(file));
            printf("+rights:%d", file);
        }
    }
}

/* A TCP address is port 0, or a port that a socket of this process holds. An abstract name has the
 * process id, because Linux shares these names between all processes. */
static long make_address(long number, const long *arg, int index, bool is_invalid)
{
    if (family == UDP || has_ipv6) {
        return inet_make_address(&memory[index], number, arg[0], is_invalid);
    }
    if (family == UNIX) {
        memory[index].local.sun_family = AF_UNIX;
        char *name = memory[index].local.sun_path;
        name[0] = (char)('r' + below(3));
        printf(" \"%s\"%s", name, is_invalid ? ":short" : "");
        if (name[0] == 't' && below(2) == 0) {
            name[0] = '\0';
            sprintf(name + 1, "squall-differential-%d", getpid());
            printf(":abstract");
        }
        return is_invalid ? 1 : sizeof(struct sockaddr_un);
    }
    long owner = REFUSER;
    for (int i = below(8) == 0 ? 0 : 8; i > 0; i--) {
        const long file = draw_file(A_SOCKET, false);
        owner = option_of(file, SOL_SOCKET, SO_ACCEPTCONN) == 1 ? file : owner;
    }
    getsockname((int)owner, (struct sockaddr *)&memory[index].inet,
                &(socklen_t){sizeof(struct sockaddr_in)});
    if (number == SYS_bind && below(4) != 0) {
        memory[index].inet.sin_port = 0;
        owner = 0;
    }
    printf(" port-of:%ld%s", owner, is_invalid ? ":short" : "");
    return is_invalid ? 8 : sizeof(struct sockaddr_in);
}

static void make_readiness(enum type type, const long *arg, int index, bool is_invalid)
{
    const long events[] = {0, POLLIN, POLLOUT, POLLRDHUP, POLLPRI};
    const long modes[] = {0, EPOLLIN, EPOLLIN, EPOLLOUT, EPOLLRDHUP, EPOLLONESHOT};
    if (type == EVENT) {
        long mask = make_number(&(struct argument){BITS, modes, COUNT(modes), 0}, false);
        mask |= family == PIPE && below(3) == 0 ? EPOLLET : 0;
        memory[index].events[0] = (struct epoll_event){(uint32_t)mask, {.u64 = (uint64_t)arg[2]}};
        printf(" %#lx", mask);
        return;
    }
    for (int i = 0; i < 3; i++) {
        const long file = pick_file(ANY, is_invalid);
        const long mask = make_number(&(struct argument){BITS, events, COUNT(events), 0}, false);
        if (type == POLL_SET) {
            memory[index].polled[i] = (struct pollfd){(int)file, (short)mask, 0};
            printf(" %ld:%#lx", file, mask);
        } else {
            memory[index].words[0] |= 1L << file;
            printf("%c%ld", i == 0 ? ' ' : ',', file);
        }
    }
}

static void make_structure(const struct argument *argument, long *arg, int index)
{
    struct flock *lock = &memory[index].lock;
    if (argument->type == WORDS) {
        memcpy(memory[index].words, argument->values, argument->count * sizeof(long));
        printf(" {%ld}", argument->values[0]);
    } else if (argument->type == INTEGER) {
        memory[index].integers[0] = (int)argument->values[below(argument->count)];
        printf(" {%d}", memory[index].integers[0]);
    } else if (argument->type == OFFSET) {
        memory[index].words[0] = 5L * below(3);
        arg[index] = below(2) == 0 ? 0 : arg[index];
        printf(" {%ld}", arg[index] != 0 ? memory[index].words[0] : -1);
    } else if (argument->type == LOCK) {
        lock->l_type = (short)below(3);
        lock->l_start = 5L * below(3);
        lock->l_len = 5L * below(3);
        printf(" {%d %ld %ld}", lock->l_type, lock->l_start, lock->l_len);
    } else if (argument->type == INTERFACE) {
        interface = (struct ifreq){.ifr_name = "lo", .ifr_ifindex = arg[1] == SIOCGIFNAME};
        memory[index].list = (struct ifconf){sizeof(interface), {.ifcu_req = &interface}};
        arg[index] = arg[1] == SIOCGIFCONF ? arg[index] : (long)&interface;
    } else if (argument->type == NAME_ROOM) {
        name_size = sizeof(struct sockaddr_un);
        arg[index + 1] = (long)&name_size;
    }
}

void make_argument(const struct call *call, long *arg, int index, bool is_invalid)
{
    const struct argument *argument = &call->arguments[index];
    if (argument->type == NONE) {
        return;
    }
    memset(&memory[index], 0, sizeof(memory[index]));
    arg[index] = (long)&memory[index];
    if (argument->type == DATA || argument->type == DATA_VECTOR ||
        argument->type == DATA_MESSAGES) {
        make_data();
    }
    switch (argument->type) {
    case NUMBER:
    case BITS:
        arg[index] = make_number(argument, is_invalid);
        printf(" %ld", arg[index]);
        break;
    case DESCRIPTOR:
        arg[index] = pick_file((enum kind)argument->values[0], is_invalid);
        printf(" fd%ld", arg[index]);
        break;
    case DIRECTORY:
        arg[index] = is_invalid || below(4) == 0 ? pick_file(ANY, is_invalid) : AT_FDCWD;
        arg[index] = arg[index] == END_FILE ? AT_FDCWD : arg[index];
        printf(" fd%ld", arg[index]);
        break;
    case PATH:
        arg[index] = (long)make_path(is_invalid);
        break;
    case DATA:
    case ROOM:
        arg[index] = (long)bytes;
        break;
    case DATA_VECTOR:
    case ROOM_VECTOR:
        make_vector(0);
        arg[index] = (long)parts[0];
        break;
    case DATA_MESSAGES:
    case ROOM_MESSAGES:
        make_messages(memory[index].messages, arg[0], argument->type == DATA_MESSAGES);
        break;
    case ADDRESS:
        arg[index + 1] = make_address(call->number, arg, index, is_invalid);
        break;
    case MEMBERSHIP:
        arg[index + 1] = inet_make_membership(&memory[index], arg, is_invalid);
        break;
    case POLL_SET:
    case SELECT_SET:
    case EVENT:
        make_readiness(argument->type, arg, index, is_invalid);
        break;
    default:
        make_structure(argument, arg, index);
    }
}

/* ------------------------------------------------------------------------------------- results */

static uint32_t hash(const unsigned char *data, size_t size)
{
    uint32_t sum = 0;
    for (size_t i = 0; i < size; i++) {
        sum = sum * 31 + data[i] + 1;
    }
    return sum;
}

static void show_message(struct msghdr *header, size_t size)
{
    printf(" %zu:%x flags:%#x", size, hash(header->msg_iov->iov_base, size), header->msg_flags);
    const struct cmsghdr *control = CMSG_FIRSTHDR(header);
    if (family == UDP) {
        inet_show_message(header);
    } else if (control != NULL && control->cmsg_type == SCM_CREDENTIALS) {
        printf(" credentials:%zu", control->cmsg_len);
    } else if (control != NULL && header->msg_controllen >= CMSG_LEN(sizeof(int))) {
        int file = -1;
        memcpy(&file, (const char *)header->msg_control + CMSG_LEN(0), sizeof(file));
        printf(" rights:%d", file);
        if (file < END_FILE) {
            kinds[file] = A_PIPE;
        } else {
            close(file);
        }
    }
}

/* Only the times that a sequence sets are small. */
static void show_status(unsigned mode, unsigned long links, long size, long modified)
{
    printf(" mode:%o", mode & ~(unsigned)S_ISGID);
    if (S_ISFIFO(mode)) { /* limit: a write does not change its time */
        printf(" links:%lu", links);
    } else if (!S_ISDIR(mode)) {
        printf(" links:%lu size:%ld modified:%ld", links, size, modified <= 3000 ? modified : -1);
    }
}

static void show_listing(const unsigned char *entries, long size, bool is_64)
{
    uint32_t sum = 0;
    unsigned count = 0;
    uint16_t length = 0;
    for (long at = 0; at < size; at += length, count++) {
        const unsigned char *name = entries + at + (is_64 ? 19 : 18);
        memcpy(&length, entries + at + 16, sizeof(length));
        sum += hash(name, strlen((const char *)name));
    }
    printf(" entries:%u:%x", count, sum);
}

static void show_events(const struct epoll_event *events, long count)
{
    uint64_t sums[END_FILE + 1] = {0};
    for (long i = 0; i < count; i++) {
        sums[events[i].data.u64 % COUNT(sums)] += events[i].events;
    }
    for (size_t file = 0; file < COUNT(sums); file++) {
        if (sums[file] != 0) {
            printf(" %zu:%#lx", file, sums[file]);
        }
    }
}

static void show_structure(enum type type, int index)
{
    const struct stat *status = &memory[index].status;
    const struct statx *extended = &memory[index].extended;
    const long *words = memory[index].words;
    if (type == STAT_ROOM) {
        show_status(status->st_mode, status->st_nlink, status->st_size, status->st_mtime);
    } else if (type == STATX_ROOM) {
        show_status(extended->stx_mode, extended->stx_nlink, (long)extended->stx_size,
                    extended->stx_mtime.tv_sec);
    } else if (type == NAME_ROOM && family == UNIX) {
        printf(" name:%u:%s", name_size, memory[index].local.sun_path);
    } else if (type == NAME_ROOM && (family == UDP || has_ipv6)) {
        inet_show_address(&memory[index], name_size);
    } else if (type == NAME_ROOM) {
        printf(" name:%u:%x:%s", name_size, ntohl(memory[index].inet.sin_addr.s_addr),
               memory[index].inet.sin_port != 0 ? "port" : "0");
    } else if (type == TIMER_ROOM) {
        printf(" interval:%ld armed:%d", words[0], words[2] != 0);
    } else if (type == LOCK) {
        printf(" unlocked:%d", memory[index].lock.l_type == F_UNLCK);
    } else if (type == INTERFACE) {
        printf(" %s:%x", interface.ifr_name, hash((const void *)&interface.ifr_addr, 8));
    } else if (type == PROCESS_ROOM) {
        printf(" process:%d", memory[index].integers[0] != 0);
    } else if (type == WORDS_ROOM) {
        printf(" {%ld %ld}", words[0], words[1]);
    } else if (type == INTEGER) {
        printf(" {%d}", memory[index].integers[0]);
    } else if (type == OFFSET || type == SELECT_SET) {
        printf(" {%#lx}", words[0]);
    }
}

/* With MSG_TRUNC, the result may exceed what was copied. */
static bool truncates(const struct call *call, const long *arg)
{
    return call->number == SYS_recvfrom && (arg[3] & MSG_TRUNC) != 0;
}

void show_argument(const struct call *call, const long *arg, int index, long result)
{
    struct mmsghdr *messages = memory[index].messages;
    switch (call->arguments[index].type) {
    case ROOM:
    case ROOM_VECTOR:
        printf(" data:%x", truncates(call, arg) ? 0 : hash(bytes, (size_t)result));
        break;
    case ROOM_MESSAGES:
        for (long i = 0; i < (call->number == SYS_recvmsg ? 1 : result); i++) {
            show_message(&messages[i].msg_hdr,
                         call->number == SYS_recvmsg ? (size_t)result : messages[i].msg_len);
        }
        break;
    case PAIR:
        for (int i = 0; i < 2; i++) {
            printf(" fd%d", memory[index].integers[i]);
            adopt(memory[index].integers[i], call->makes);
        }
        break;
    case POLL_SET:
        for (long i = 0; i < arg[1]; i++) {
            printf(" %#x", memory[index].polled[i].revents);
        }
        break;
    case EVENT_ROOM:
        show_events(memory[index].events, result);
        break;
    case LIST_ROOM:
        show_listing((const void *)&memory[index], result, call->number == SYS_getdents64);
        lseek((int)arg[0], 0, SEEK_SET); /* other offsets depend on the file system */
        break;
    default:
        show_structure(call->arguments[index].type, index);
    }
}
