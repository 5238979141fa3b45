/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Prints what a program can learn of its machine, apart from the answers of system calls. */
#include <cpuid.h>
#include <signal.h>
#include <stdio.h>
#include <sys/auxv.h>
#include <unistd.h>

static char *handler_frame;

static void on_signal(int number)
{
    (void)number;
    handler_frame = __builtin_frame_address(0); /* NOLINT(bugprone-signal-handler) */
}

static void print_leaves(unsigned first)
{
    for (unsigned leaf = first; leaf <= first + 32; leaf++) {
        unsigned word[4];
        __cpuid_count(leaf, 0, word[0], word[1], word[2], word[3]);
        printf("cpuid %x: %x %x %x %x\n", leaf, word[0], word[1], word[2], word[3]);
    }
}

static void print_file(const char *path)
{
    char line[2048];
    FILE *file = fopen(path, "r");
    while (file != NULL && fgets(line, sizeof(line), file) != NULL) {
        (void)fputs(line, stdout);
    }
}

int main(void)
{
    print_leaves(0);
    print_leaves(0x80000000);
    for (unsigned long type = 1; type < 64; type++) {
        printf("auxiliary value %lu: %lx\n", type, getauxval(type));
    }
    print_file("/proc/cpuinfo");
    print_file("/proc/self/maps");
    (void)signal(SIGUSR1, on_signal);
    (void)raise(SIGUSR1);
    printf("signal frame: %td\n", (char *)__builtin_frame_address(0) - handler_frame);
    printf("done\n");
    (void)fflush(stdout);
    return pause();
}
