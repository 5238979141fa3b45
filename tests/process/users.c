/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Makes random changes to its credentials, and prints their effects. Run as root in an empty
 * directory, it must print the same on Linux and in a container of squall.
 *   users WALKS */
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <linux/capability.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/fsuid.h>
#include <sys/prctl.h>
#include <sys/shm.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define DOCKER_CAPABILITIES 0xa80425fbU

static uint64_t state;
static int segment;

static unsigned pick(unsigned count)
{
    state = state * 6364136223846793005U + 1442695040888963407U;
    return (unsigned)(state >> 33) % count;
}

static int outcome(long result)
{
    return result < 0 ? errno : 0;
}

static long capabilities(long call, struct __user_cap_data_struct data[2])
{
    return syscall(call, &(struct __user_cap_header_struct){_LINUX_CAPABILITY_VERSION_3, 0}, data);
}

static long change(void)
{
    static const unsigned ids[] = {0, 0, 7, 8, -1U};
    static const unsigned some[] = {CAP_SETUID, CAP_KILL, CAP_DAC_OVERRIDE, CAP_SYS_ADMIN};
    unsigned id[3];
    for (int i = 0; i < 3; i++) {
        id[i] = ids[pick(5)];
    }
    const unsigned capability = some[pick(4)];
    const unsigned kind = pick(19);
    struct __user_cap_data_struct data[2];
    capabilities(SYS_capget, data);
    printf(" %u(%d,%d,%d,%u)", kind, (int)id[0], (int)id[1], (int)id[2], capability);
    static const long calls[] = {SYS_setuid,    SYS_setgid,    SYS_setreuid, SYS_setregid,
                                 SYS_setresuid, SYS_setresgid, SYS_setfsuid, SYS_setfsgid};
    switch (kind) {
    case 8:
        return setgroups(2, id);
    case 9:
    case 10:
        return prctl(PR_SET_KEEPCAPS, 1, 0, 0, 0);
    case 11:
        return prctl(PR_CAPBSET_DROP, capability, 0, 0, 0);
    case 12:
        data[0].effective ^= 1U << capability;
        return capabilities(SYS_capset, data);
    case 13:
        data[0].effective = data[0].permitted;
        return capabilities(SYS_capset, data);
    case 14:
    case 15:
        data[0].inheritable |= 1U << capability;
        return capabilities(SYS_capset, data) < 0
                   ? -1
                   : prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, capability, 0, 0);
    case 16:
        return prctl(PR_SET_SECUREBITS, 1U << pick(8), 0, 0, 0);
    case 17:
        return id[0] == 7 ? prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) : 0;
    case 18:
        data[0].effective = data[0].permitted &= ~(1U << capability);
        return capabilities(SYS_capset, data);
    default:
        return syscall(calls[kind], id[0], id[1], id[2]);
    }
}

static void print_status(void)
{
    char line[256];
    FILE *status = fopen("/proc/self/status", "r");
    while (status != NULL && fgets(line, sizeof(line), status) != NULL) {
        if (strstr("Uid Gid Gro Cap NoN", (char[]){line[0], line[1], line[2], 0}) != NULL) {
            for (char *word = strtok(line, " \t\n"); word != NULL; word = strtok(NULL, " \t\n")) {
                printf(" %s", word);
            }
        }
    }
    printf(" bits %d", prctl(PR_GET_SECUREBITS, 0, 0, 0, 0));
}

static void print_sockets(void)
{
    int pair[2];
    struct ucred peer = {0};
    char control[CMSG_SPACE(sizeof(peer))] __attribute__((aligned(8))) = "";
    struct msghdr message = {.msg_iov = &(struct iovec){&(char){0}, 1}, .msg_iovlen = 1};
    socketpair(AF_UNIX, SOCK_DGRAM, 0, pair);
    getsockopt(pair[0], SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof(peer)});
    printf(" peer %u:%u", peer.uid, peer.gid);
    if (setsockopt(pair[0], SOL_SOCKET, SO_PASSCRED, &(int){1}, sizeof(int)) != 0) {
        exit(1);
    }
    sendmsg(pair[1], &message, 0);
    message.msg_control = control;
    message.msg_controllen = sizeof(control);
    if (recvmsg(pair[0], &message, 0) < 0) {
        exit(1);
    }
    memcpy(&peer, control + CMSG_LEN(0), sizeof(peer));
    printf(" sender %u:%u", peer.uid, peer.gid);
    peer.uid = 7;
    memcpy(control + CMSG_LEN(0), &peer, sizeof(peer));
    printf(" claim %d", outcome(sendmsg(pair[1], &message, 0)));
}

static void print_rights(void)
{
    struct shmid_ds status;
    printf(" kill %d", outcome(kill(getppid(), 0)));
    printf(" segment %d", outcome(shmctl(segment, IPC_STAT, &status)));
    printf(" read %d", outcome(open("file", O_RDONLY)));
    printf(" write %d", outcome(open("file", O_WRONLY)));
    printf(" access %d", outcome(access("file", W_OK)));
    printf(" %d", outcome(syscall(SYS_faccessat2, AT_FDCWD, "file", W_OK, AT_EACCESS)));
    printf(" chmod %d", outcome(chmod("file", 0640)));
    printf(" chown %d", outcome(chown("file", -1U, 8)));
    printf(" sticky %d", outcome(unlink("file")));
}

static void walk(void)
{
    static const char *const programs[] = {"./plain", "./as-root", "./as-7", "./in-9"};
    for (unsigned steps = 1 + pick(8); steps > 0; steps--) {
        printf("=%d", outcome(change()));
    }
    print_status();
    print_sockets();
    print_rights();
    const char *program = programs[pick(4)];
    printf(" %s", program);
    fflush(stdout);
    /* Versions of Linux disagree on an execve with other effective ids than the real ones. */
    if (setegid(getgid()) != 0 || seteuid(getuid()) != 0) {
        return;
    }
    execl(program, program, "report", NULL);
}

static void create(const char *name, unsigned user, unsigned group, mode_t mode, const char *source)
{
    static char data[1 << 16];
    const int from = open(source, O_RDONLY);
    const int to = open(name, O_WRONLY | O_CREAT | O_TRUNC, 0600);
    for (ssize_t size = 0; (size = read(from, data, sizeof(data))) > 0;) {
        if (write(to, data, (size_t)size) != size) {
            exit(1);
        }
    }
    if (fchown(to, user, group) != 0 || fchmod(to, mode) != 0 || close(to) + close(from) != 0) {
        exit(1);
    }
}

int main(int count, char **words)
{
    if (count > 1 && strcmp(words[1], "report") == 0) {
        print_status();
        printf(" auxv %lu %lu %lu %lu %lu\n", getauxval(AT_UID), getauxval(AT_EUID),
               getauxval(AT_GID), getauxval(AT_EGID), getauxval(AT_SECURE));
        return 0;
    }
    for (unsigned i = 0; i < 64; i++) {
        if (((uint64_t)DOCKER_CAPABILITIES >> i & 1) == 0) {
            prctl(PR_CAPBSET_DROP, i, 0, 0, 0);
        }
    }
    struct __user_cap_data_struct data[2] = {{DOCKER_CAPABILITIES, DOCKER_CAPABILITIES, 0}};
    if (count != 2 || capabilities(SYS_capset, data) != 0 || setgroups(0, NULL) != 0 ||
        prctl(PR_GET_NO_NEW_PRIVS, 0, 0, 0, 0) != 0 || chmod(".", 01777) != 0) {
        return 2;
    }
    create("plain", 0, 0, 0755, words[0]);
    create("as-root", 0, 0, 04755, words[0]);
    create("as-7", 7, 0, 04755, words[0]);
    create("in-9", 0, 9, 02755, words[0]);
    segment = shmget(IPC_PRIVATE, 1, 0640);
    for (int i = 0; i < strtol(words[1], NULL, 10); i++) {
        create("file", 7, 8, 0640, "/dev/null");
        if (fork() == 0) {
            state = (uint64_t)i * 0x9e3779b97f4a7c15;
            printf("walk %d:", i);
            walk();
            return 1;
        }
        wait(NULL);
    }
    return shmctl(segment, IPC_RMID, NULL);
}
