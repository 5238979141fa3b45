/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A program for tests/cli/kernel/watchdog.sh, which must never run outside squall. It sets a
 * timeout of 2 s, and writes its first argument to the watchdog every 100 ms for 1 s. The second
 * argument says what it does next. */
#include <errno.h>
#include <fcntl.h>
#include <linux/watchdog.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <time.h>
#include <unistd.h>

#define MUST(condition)    must(condition, __LINE__)
#define FAILS(call, error) MUST((call) == -1 && errno == (error))

static void must(bool holds, int line)
{
    if (!holds) {
        (void)fprintf(stderr, "line %d: errno %d\n", line, errno);
        _exit(1);
    }
}

static int query(int file, unsigned long request)
{
    int value = -1;
    MUST(ioctl(file, request, &value) == 0);
    return value;
}

static void check_interface(int file)
{
    struct watchdog_info info;
    struct stat status;
    MUST(stat("/dev//watchdog", &status) == 0 && status.st_rdev == makedev(10, 130));
    MUST(access("/dev/watchdog0", W_OK) == 0);
    FAILS(open("/dev/watchdog0", O_WRONLY), EBUSY);
    FAILS(read(file, &info, 1), EINVAL);
    MUST(ioctl(file, WDIOC_GETSUPPORT, &info) == 0 && (info.options & WDIOF_MAGICCLOSE) != 0);
    FAILS(ioctl(file, WDIOC_SETTIMEOUT, &(int){0}), EINVAL);
    FAILS(ioctl(file, WDIOC_SETTIMEOUT, &(int){65536}), EINVAL);
    FAILS(ioctl(file, WDIOC_GETTIMELEFT, &(int){0}), EOPNOTSUPP);
    MUST(write(file, "V", 1) == 1);
    MUST(query(file, WDIOC_GETSTATUS) == (WDIOF_MAGICCLOSE | WDIOF_KEEPALIVEPING));
    MUST(query(file, WDIOC_GETSTATUS) == WDIOF_MAGICCLOSE);
}

/* The date survives a reset, so it tells when the program has started. */
static void report_start(int file)
{
    struct stat status;
    const int first = open("first", O_WRONLY | O_CREAT, 0600);
    MUST(first >= 0 && syncfs(first) == 0 && fstat(first, &status) == 0);
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    const long ms = (now.tv_sec - status.st_mtim.tv_sec) * 1000 +
                    (now.tv_nsec - status.st_mtim.tv_nsec) / 1000000;
    dprintf(1, "start=%ld timeout=%d\n", (ms + 500) / 1000, query(file, WDIOC_GETTIMEOUT));
}

int main(int count, char **arguments)
{
    MUST(count == 3 && access("/squall-node", F_OK) == 0);
    const char *next = arguments[2];
    const int file = open("/dev/watchdog", O_RDWR);
    report_start(file);
    check_interface(file);
    MUST(ioctl(file, WDIOC_SETTIMEOUT, &(int){2}) == 0);
    for (int i = 0; i < 10 || strcmp(next, "continue") == 0; i++) {
        MUST(write(file, arguments[1], strlen(arguments[1])) > 0);
        usleep(100000);
    }
    if (strcmp(next, "close") == 0) {
        MUST(close(file) == 0);
    } else if (strcmp(next, "disable") == 0) {
        MUST(ioctl(file, WDIOC_SETOPTIONS, &(int){WDIOS_DISABLECARD}) == 0);
    }
    for (;;) {
        MUST(strcmp(next, "ioctl") != 0 || ioctl(file, WDIOC_KEEPALIVE) == 0);
        sleep(1);
    }
}
