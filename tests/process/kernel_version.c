/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Prints the answers of the system calls that squall implements with calls of the host. It tries
 * every value and flag, also those that no kernel has yet, on each kind of memory and file. Every
 * host must give the same output. The program also runs without squall, for comparison. */
#include "../../sim/process/shm/syscall_values.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define PAGE        4096L
#define SIZE        (3 * PAGE)
#define BOTH        (PROT_READ | PROT_WRITE)
#define PRIVATE     (MAP_PRIVATE | MAP_ANONYMOUS)
#define COUNT(list) (sizeof(list) / sizeof((list)[0]))
#define ANSWER_SIZE 64

enum file_kind { NO_FILE, MEMFD, SEALED, OWN_FILE, HOST_FILE, HOST_DIRECTORY, CLOSED, FILE_KINDS };

static const char *const file_names[FILE_KINDS] = {
    "no file", "memfd", "sealed memfd", "own file", "host file", "host directory", "closed"};

enum change { NONE, GAP, PROTECTED, TRUNCATED };

/* Three pages. The change applies to the second. */
static const struct memory {
    const char *name;
    enum file_kind file;
    int flags;
    int protection;
    enum change change;
} memories[] = {
    {"private", NO_FILE, PRIVATE, BOTH, NONE},
    {"with a gap", NO_FILE, PRIVATE, BOTH, GAP},
    {"inaccessible", NO_FILE, PRIVATE, PROT_NONE, NONE},
    {"partly read-only", NO_FILE, PRIVATE, BOTH, PROTECTED},
    {"shared", NO_FILE, MAP_SHARED | MAP_ANONYMOUS, BOTH, NONE},
    {"shared, partly read-only", NO_FILE, MAP_SHARED | MAP_ANONYMOUS, BOTH, PROTECTED},
    {"truncated memfd", MEMFD, MAP_SHARED, BOTH, TRUNCATED},
    {"shared own file", OWN_FILE, MAP_SHARED, BOTH, NONE},
    {"private own file", OWN_FILE, MAP_PRIVATE, BOTH, NONE},
    {"host file", HOST_FILE, MAP_SHARED, PROT_READ, NONE},
};

static const char *own_path;
static char *area;   /* the memory of a case */
static char *target; /* inaccessible memory that a call may replace */
static int file;
static char answer[ANSWER_SIZE];

static void require(int holds)
{
    if (!holds) {
        abort();
    }
}

static int open_file(enum file_kind kind)
{
    if (kind == NO_FILE || kind == CLOSED) {
        return -1;
    }
    if (kind == HOST_FILE || kind == HOST_DIRECTORY) {
        return open(kind == HOST_FILE ? own_path : "/usr", O_RDONLY);
    }
    const int opened = kind == OWN_FILE ? open("own", O_RDWR | O_CREAT, 0600)
                                        : memfd_create("probe", MFD_ALLOW_SEALING);
    require(ftruncate(opened, SIZE) == 0 && pwrite(opened, "x", 1, 0) == 1);
    require(kind != SEALED || fcntl(opened, F_ADD_SEALS, F_SEAL_WRITE) == 0);
    return opened;
}

/* An inaccessible page on each side keeps the mapping from merging and from growing in place. */
static void map_memory(const struct memory *memory)
{
    char *room = mmap(NULL, 4 * SIZE, PROT_NONE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    target = room + (2 * SIZE);
    area = mmap(room + PAGE, SIZE, memory->protection, memory->flags | MAP_FIXED, file, 0);
    require(area != MAP_FAILED);
    if (memory->protection == BOTH) {
        area[0] = 'm';
    }
    require(memory->change != GAP || munmap(area + PAGE, PAGE) == 0);
    require(memory->change != PROTECTED || mprotect(area + PAGE, PAGE, PROT_READ) == 0);
    require(memory->change != TRUNCATED || ftruncate(file, PAGE) == 0);
}

/* Records the error of a call, or its result. */
static long record(long result)
{
    const size_t used = strlen(answer);
    if (result == -1) {
        (void)snprintf(answer + used, sizeof(answer) - used, " %s", strerrorname_np(errno));
    } else {
        (void)snprintf(answer + used, sizeof(answer) - used, " %ld", result);
    }
    return result;
}

static void record_address(long address)
{
    record(address == -1 ? -1 : 0);
}

static long bit(long index)
{
    return index == 0 ? 0 : 1L << (index - 1);
}

/* --------------------------------------------------------------------------- probes of memory */

static void probe_advice(const struct memory *memory, long value)
{
    record(syscall(SYS_madvise, area, SIZE, value));
    if (memory->protection == BOTH) {
        record(area[0] == 'm');
    }
}

static void probe_advice_range(const struct memory *memory, long value)
{
    (void)memory;
    record(syscall(SYS_madvise, area, 0, value));
    record(syscall(SYS_madvise, area + 1, PAGE, value));
    record(syscall(SYS_madvise, area, -PAGE, value));
}

static void probe_protection(const struct memory *memory, long value)
{
    (void)memory;
    record(syscall(SYS_mprotect, area, SIZE, bit(value)));
}

static void probe_sync(const struct memory *memory, long value)
{
    (void)memory;
    record(syscall(SYS_msync, area, SIZE, value));
}

static void probe_residence(const struct memory *memory, long value)
{
    unsigned char pages[SIZE / PAGE + 1];
    (void)memory;
    record(mincore(area + (value & 1), SIZE, value < 2 ? pages : NULL));
}

static void remap(long old_size, long new_size, long flags)
{
    const long address = syscall(SYS_mremap, area, old_size, new_size, flags, target);
    record_address(address);
    record(msync(area + SIZE - PAGE, PAGE, MS_ASYNC) == 0);
    if (address != -1 && address != (long)area && address != (long)target) {
        require(munmap(area + (address - (long)area), (size_t)new_size) == 0);
    }
}

static void probe_move(const struct memory *memory, long value)
{
    (void)memory;
    remap(SIZE, SIZE, value);
}

static void probe_growth(const struct memory *memory, long value)
{
    (void)memory;
    remap(SIZE, SIZE + PAGE, value);
}

static void probe_shrinking(const struct memory *memory, long value)
{
    (void)memory;
    remap(SIZE, SIZE - PAGE, value);
}

static void probe_rounding(const struct memory *memory, long value)
{
    (void)memory;
    remap(SIZE - 1, SIZE, value);
}

/* Counts the lines of /proc/self/maps after a split that the kernel may undo. */
static void probe_merging(const struct memory *memory, long value)
{
    char line[512];
    long lines = 0;
    if (value == 0) {
        (void)mprotect(area, PAGE, PROT_READ | PROT_EXEC);
        (void)mprotect(area, PAGE, memory->protection);
    } else if (value == 1) {
        (void)munmap(area + SIZE - PAGE, PAGE);
        (void)mremap(area, SIZE - PAGE, SIZE, 0);
    } else if (mremap(area, PAGE, PAGE, MREMAP_MAYMOVE | MREMAP_FIXED, target) == target) {
        (void)mremap(target, PAGE, PAGE, MREMAP_MAYMOVE | MREMAP_FIXED, area);
    }
    FILE *maps = fopen("/proc/self/maps", "r");
    while (fgets(line, sizeof(line), maps) != NULL) {
        lines += strtoul(line, NULL, 16) - (uintptr_t)area < SIZE;
    }
    (void)fclose(maps);
    record(lines);
}

/* ---------------------------------------------------------------------------- probes of files */

static void map(long protection, long flags)
{
    char *address = mmap(NULL, PAGE, (int)protection, (int)flags, file, 0);
    record_address((long)address);
    if (address != MAP_FAILED && protection == PROT_EXEC) {
        record(access(address, F_OK) == -1 && errno == EFAULT);
    }
    require(address == MAP_FAILED || munmap(address, PAGE) == 0);
}

static void probe_map_type(const struct memory *memory, long value)
{
    map(PROT_READ, value | memory->flags);
}

static void probe_map_flag(const struct memory *memory, long value)
{
    if ((bit(value) & (MAP_TYPE | MAP_FIXED | MAP_FIXED_NOREPLACE)) == 0) {
        map(PROT_READ, bit(value) | memory->flags | MAP_SHARED);
        map(PROT_READ, bit(value) | memory->flags | MAP_SHARED_VALIDATE);
    }
}

static void probe_map_protection(const struct memory *memory, long value)
{
    map(bit(value), memory->flags | MAP_PRIVATE);
}

static void probe_seal(const struct memory *memory, long value)
{
    (void)memory;
    record(fcntl(file, F_ADD_SEALS, (int)bit(value)));
    record(fcntl(file, F_GET_SEALS));
}

static void probe_status(const struct memory *memory, long value)
{
    (void)memory;
    record(bit(value) == O_ASYNC ? 0 : fcntl(file, F_SETFL, (int)bit(value)));
}

static void probe_allocation(const struct memory *memory, long value)
{
    (void)memory;
    record(fallocate(file, (int)value, 0, PAGE));
}

static void probe_seek(const struct memory *memory, long value)
{
    struct stat status = {0};
    (void)memory, (void)fstat(file, &status);
    const long position = lseek(file, PAGE, (int)value);
    record(position == -1 ? -1 : position < status.st_size ? position / PAGE : 99);
}

static void probe_close_range(const struct memory *memory, long value)
{
    (void)memory;
    record(syscall(SYS_close_range, file, ~0U, bit(value)));
    record(fcntl(file, F_GETFD));
}

/* -------------------------------------------------------------------------------- other probes */

static void probe_memfd(const struct memory *memory, long value)
{
    struct stat status;
    (void)memory;
    file = memfd_create("probe", (unsigned)bit(value));
    if (record(file == -1 ? -1 : fcntl(file, F_GET_SEALS)) != -1 && fstat(file, &status) == 0) {
        record((status.st_mode & S_IXUSR) != 0);
    }
}

static void probe_open(const struct memory *memory, long value)
{
    (void)memory;
    file = open(own_path, O_RDONLY | (value == 0 ? O_DIRECT : O_NOATIME));
    record(file == -1 ? -1 : pread(file, (char[1]){0}, 1, 1));
}

static void probe_priority(const struct memory *memory, long value)
{
    (void)memory;
    record(sched_get_priority_min((int)value));
    record(sched_get_priority_max((int)value));
}

#ifdef __x86_64__
/* The options lie in groups, from 0x1000 to 0x5000. */
static void probe_arch(const struct memory *memory, long value)
{
    const long option = (value / 64 * 0x1000) + (value % 64);
    long word = 0;
    (void)memory;
    if (option == ARCH_SET_FS || option == ARCH_SET_GS) {
        record(syscall(SYS_arch_prctl, option, -1L));
    } else if (record(syscall(SYS_arch_prctl, option, &word)) == 0 && option != ARCH_GET_FS) {
        record(word);
    }
}
#endif

/* --------------------------------------------------------------------------------------- table */

enum subject { ON_MEMORY, ON_ONE_MEMORY, ON_FILES, ON_NOTHING };

static const struct probe {
    const char *name;
    void (*run)(const struct memory *memory, long value);
    enum subject subject;
    long values;
} probes[] = {
    {"madvise", probe_advice, ON_MEMORY, 128},
    {"madvise with an invalid range", probe_advice_range, ON_ONE_MEMORY, 128},
    {"mprotect bit", probe_protection, ON_MEMORY, 33},
    {"msync", probe_sync, ON_MEMORY, 16},
    {"mincore", probe_residence, ON_MEMORY, 4},
    {"mremap", probe_move, ON_MEMORY, 17},
    {"mremap that grows", probe_growth, ON_MEMORY, 8},
    {"mremap that shrinks", probe_shrinking, ON_MEMORY, 8},
    {"mremap that rounds", probe_rounding, ON_ONE_MEMORY, 8},
    {"merging", probe_merging, ON_MEMORY, 3},
    {"mmap type", probe_map_type, ON_FILES, 16},
    {"mmap flag bit", probe_map_flag, ON_FILES, 32},
    {"mmap protection bit", probe_map_protection, ON_FILES, 32},
    {"F_ADD_SEALS bit", probe_seal, ON_FILES, 33},
    {"F_SETFL bit", probe_status, ON_FILES, 33},
    {"fallocate", probe_allocation, ON_FILES, 130},
    {"lseek", probe_seek, ON_FILES, 6},
    {"close_range bit", probe_close_range, ON_FILES, 33},
    {"memfd_create bit", probe_memfd, ON_NOTHING, 33},
    {"open of a host file", probe_open, ON_NOTHING, 2},
    {"sched_get_priority", probe_priority, ON_NOTHING, 16},
#ifdef __x86_64__
    {"arch_prctl", probe_arch, ON_NOTHING, 6L * 64},
#endif
};

/* A PASSED row does not compile unless a probe above tries its value. The host only enforces
 * resource limits, and the program never sees its answer. */
#define IS_PROBED_MADVISE(value)         ((value) < 128)
#define IS_PROBED_ARCH_PRCTL(value)      ((value) < 0x6000 && (value) % 0x1000 < 64)
#define IS_PROBED_RLIMIT(value)          1
#define FLAG(set, constant, class, note) FLAG_##class(IS_PROBED_##set, constant)
#define FLAG_PASSED(is_probed, constant) _Static_assert(is_probed(constant), "it needs a probe");
#define FLAG_SIMULATED(is_probed, constant)
#define FLAG_IGNORED(is_probed, constant)
#define FLAG_REFUSED(is_probed, constant)
#include "../../sim/process/shm/syscalls.def"

static void release(int has_memory)
{
    require(!has_memory || munmap(area - PAGE, 4 * SIZE) == 0);
    (void)close(file);
}

/* Prints one line. Each answer follows the first of the consecutive values that give it. A case
 * keeps the memory and the file of the previous one if that had an invalid argument. */
static void sweep(const struct probe *probe, const struct memory *memory)
{
    const int has_memory = probe->subject <= ON_ONE_MEMORY;
    char previous[ANSWER_SIZE] = "";
    int is_prepared = 0;
    printf("%s, %s:", probe->name, memory->name);
    for (long value = 0; value < probe->values; value++) {
        if (!is_prepared) {
            file = open_file(memory->file);
        }
        if (!is_prepared && has_memory) {
            map_memory(memory);
        }
        answer[0] = '\0';
        probe->run(memory, value);
        is_prepared =
            (strncmp(answer, " EINVAL", 7) == 0 || strstr(answer, "EOPNOTSUPP") != NULL) &&
            value + 1 < probe->values;
        if (!is_prepared) {
            release(has_memory);
        }
        if (answer[0] != '\0' && strcmp(answer, previous) != 0) {
            printf(" [%ld]%s", value, answer);
            memcpy(previous, answer, sizeof(previous));
        }
    }
    printf("\n");
}

/* The argument is the most subjects for a probe. The program waits at its end, as a server does. */
int main(int count, char **words)
{
    const size_t limit = count > 1 ? strtoul(words[1], NULL, 10) : SIZE_MAX;
    own_path = words[0];
    require(geteuid() != 0); /* MADV_HWPOISON would work */
    for (const struct probe *probe = probes; probe < probes + COUNT(probes); probe++) {
        const size_t subjects = probe->subject == ON_MEMORY  ? COUNT(memories)
                                : probe->subject == ON_FILES ? FILE_KINDS
                                                             : 1;
        for (size_t i = 0; i < subjects && i < limit; i++) {
            sweep(probe, probe->subject <= ON_ONE_MEMORY
                             ? &memories[i]
                             : &(struct memory){file_names[i], (enum file_kind)i,
                                                i == NO_FILE ? MAP_ANONYMOUS : 0, 0, NONE});
        }
    }
    printf("done\n");
    (void)fflush(stdout);
    return pause();
}
