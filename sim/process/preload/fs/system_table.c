/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table of system files, and their contents in the formats of proc(5). They describe the same
 * machine as the system calls do (sysinfo.c). */
#include "sim/process/arch/cpu.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/mappings.h"
#include "sim/process/preload/core/sizes.h"
#include "sim/process/preload/core/stores.h"
#include "sim/process/preload/core/sysinfo.h"
#include "sim/process/preload/fs/host_root.h"
#include "sim/process/preload/fs/sanitizer_options.h"
#include "sim/process/preload/fs/system_cgroup.h"
#include "sim/process/preload/fs/system_counters.h"
#include "sim/process/preload/fs/system_mounts.h"
#include "sim/process/preload/fs/system_oom_score.h"
#include "sim/process/preload/fs/system_settings.h"
#include "sim/process/preload/fs/system_sockets.h"
#include "sim/process/preload/fs/system_usage.h"

#include <fcntl.h>
#include <sys/resource.h>

#define PAGE_KIB (PAGE_BYTES / 1024)

void system_put(struct system_text *text, const char *string)
{
    system_append(text, string, strlen(string));
}

void system_put_numbers(struct system_text *text, const char *format, const int64_t *numbers)
{
    for (; *format != '\0'; format++) {
        char digits[24] = {*format};
        if (*format == '%') {
            const uint64_t number = (uint64_t)*numbers;
            digits[0] = '-';
            append_decimal(digits + (*numbers < 0), *numbers < 0 ? 0 - number : number);
            numbers++;
        }
        system_put(text, digits);
    }
}

static void put_hex(struct system_text *text, uint64_t value, int digits)
{
    SHM_ASSERT(digits <= 16);
    while (digits-- > 0) {
        system_append(text, &"0123456789abcdef"[value >> digits * 4 & 15], 1);
    }
}

/* Appends spaces up to this size of the file. */
static void pad(struct system_text *text, size_t size)
{
    while (text->size < size) {
        system_put(text, " ");
    }
}

/* ---------------------------------------------------------------------------------------- /etc */

static void write_host_name(struct system_text *text)
{
    system_put(text, shm_hosts_name(&shm->hosts, shm_hosts_own(&shm->hosts)));
    system_put(text, "\n");
}

static void write_domain_name(struct system_text *text)
{
    system_put(text, shm_hosts_domain(&shm->hosts));
    system_put(text, "\n");
}

/* The first label of a container's host name is an alias, as in Docker. */
static void put_host(struct system_text *text, const struct shm_host *host, struct shm_address own)
{
    const char *name = shm_hosts_name(&shm->hosts, host);
    const char *dot = shm->hosts.is_container ? strchr(name, '.') : NULL;
    char address[SHM_ADDRESS_TEXT];
    shm_address_text(own, address);
    system_put(text, address);
    system_put(text, "\t");
    system_put(text, name);
    if (shm->hosts.domain != 0 && !shm_address_is_loopback(host->address)) {
        system_put(text, ".");
        system_put(text, shm_hosts_domain(&shm->hosts));
        system_put(text, " ");
        system_append(text, name, dot != NULL ? (size_t)(dot - name) : strlen(name));
    } else if (dot != NULL) {
        system_put(text, " ");
        system_append(text, name, (size_t)(dot - name));
    } else if (shm->dns.domain[0] != '\0' && !shm_address_is_loopback(host->address)) {
        system_put(text, ".");
        system_put(text, shm->dns.domain);
        system_put(text, " ");
        system_put(text, name);
    }
    system_put(text, "\n");
}

/* A name in this file never reaches the name server. Docker puts the extra hosts before the
 * container's own name, so that they can override it. */
static void write_hosts(struct system_text *text)
{
    if (shm->hosts.hosts_file != 0) {
        system_put(text, shm->hosts.names + shm->hosts.hosts_file);
        return;
    }
    const char *extra = shm->hosts.extra != 0 ? shm->hosts.names + shm->hosts.extra : "";
    for (uint32_t i = 0; i < shm->hosts.count; i++) {
        const struct shm_host *host = &shm->hosts.host[i];
        if (shm->dns.lists_nodes || host->node == shm_hosts_own(&shm->hosts)->node) {
            put_host(text, host, host->address);
            if (shm->has_image && shm_address_is_loopback(host->address)) {
                system_put(text,
                           "::1\tlocalhost ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\n"
                           "ff00::0\tip6-mcastprefix\nff02::1\tip6-allnodes\n"
                           "ff02::2\tip6-allrouters\n");
                system_put(text, extra);
            } else if (shm->dns.has_ipv6) {
                put_host(text, host, shm_address_ipv6_of(host->address));
            }
        }
    }
    for (uint32_t i = 0; i < shm->hosts.other_count; i++) {
        put_host(text, shm_hosts_own(&shm->hosts),
                 shm_address_from_ipv4(shm->hosts.others[i].address));
    }
    system_put(text, shm->has_image ? "" : extra);
}

static void put_setting(struct system_text *text, const char *keyword, const char *value)
{
    if (value[0] != '\0') {
        system_put(text, keyword);
        system_put(text, value);
        system_put(text, "\n");
    }
}

static void write_resolver(struct system_text *text)
{
    if (shm->hosts.resolver_file != 0) {
        system_put(text, shm->hosts.names + shm->hosts.resolver_file);
        return;
    }
    put_setting(text, "nameserver ", SHM_DNS_ADDRESS_TEXT);
    put_setting(text, "search ", shm->dns.domain);
    if (shm->hosts.is_container && shm->dns.domain[0] == '\0') {
        system_put(text, "options ndots:0\n"); /* as in Docker */
    }
    put_setting(text, "options ", shm->dns.options);
}

/* UTC in version 2 of tzfile(5): two equal blocks with one type and no transitions, and a rule. */
static void write_time_zone(struct system_text *text)
{
    static const char block[54] = {'T',      'Z',      'i',        'f', '2',
                                   [39] = 1, [43] = 4, [50] = 'U', 'T', 'C'};
    system_append(text, block, sizeof(block));
    system_append(text, block, sizeof(block));
    system_put(text, "\nUTC0\n");
}

static void write_machine_id(struct system_text *text)
{
    uint64_t state = node_address(shm_hosts_own(&shm->hosts)->node, 0);
    put_hex(text, shm_random(&state), 16);
    put_hex(text, shm_random(&state), 16);
    system_put(text, "\n");
}

/* --------------------------------------------------------------------------------- the machine */

static void put_uuid(struct system_text *text, uint64_t state)
{
    static const char form[] = "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx\n";
    for (const char *at = form; *at != '\0'; at++) {
        if (*at == 'x') {
            put_hex(text, shm_random(&state), 1);
        } else {
            system_append(text, at, 1);
        }
    }
}

static void write_ipv6_addresses(struct system_text *text)
{
    const struct shm_address own = shm_address_ipv6_of(shm_own_address(shm));
    system_put(text, "00000000000000000000000000000001 01 80 10 80       lo\n");
    if (shm->hosts.is_container && !shm->dns.has_ipv6) {
        return;
    }
    for (size_t i = 0; i < sizeof(own.bytes); i++) {
        put_hex(text, own.bytes[i], 2);
    }
    system_put(text, " 02 40 00 80     eth0\n");
}

/* The address that netlink reports. */
static void write_hardware_address(struct system_text *text)
{
    system_put(text, "02:00");
    for (size_t i = 0; i < sizeof(struct in_addr); i++) {
        system_put(text, ":");
        put_hex(text, shm_own_address(shm).bytes[i], 2);
    }
    system_put(text, "\n");
}

#define ZEROS "00000000000000000000000000000000"
static const char ipv6_routes[] =
    "fd000000000000000000000000000000 40 " ZEROS " 00 " ZEROS
    " 00000100 00000001 00000000 00000001     eth0\n" ZEROS " 00 " ZEROS " 00 " ZEROS
    " 00000400 00000001 00000000 00000001     eth0\n";

static void write_boot_id(struct system_text *text)
{
    put_uuid(text, shm->files.boot_id);
}

static void write_uuid(struct system_text *text)
{
    put_uuid(text, shm_random(&shm->entropy));
}

static void write_cpus(struct system_text *text)
{
    SHM_ASSERT(shm->files.cpus > 0);
    PUT(text, shm->files.cpus > 1 ? "0-%\n" : "%\n", shm->files.cpus - 1);
}

static void write_number(struct system_text *text)
{
    PUT(text, "%\n", text->number);
}

static void write_cpuinfo(struct system_text *text)
{
    char entry[ARCH_CPUINFO_BYTES];
    for (uint32_t cpu = 0; cpu < shm->files.cpus; cpu++) {
        arch_cpu_describe(entry, cpu, shm->files.cpus);
        system_put(text, entry);
    }
}

/* The threads of a process, or of all if it is SHM_PROCESSES. */
static int64_t count_threads(uint32_t process)
{
    int64_t count = 0;
    for (uint32_t slot = 0; slot < shm->threads; slot++) {
        count += shm_is_visible(&shm->thread[slot]) &&
                 (process == SHM_PROCESSES || shm->thread[slot].process == process);
    }
    return count;
}

static void write_uptime(struct system_text *text)
{
    const int64_t up = (BOOT_NS + shm->now_ns) / SYSTEM_TICK_NS;
    const int64_t idle = system_cpu_ticks().idle;
    PUT(text, "%.%% %.%%\n", up / 100, up / 10 % 10, up % 10, idle / 100, idle / 10 % 10,
        idle % 10);
}

static void write_loadavg(struct system_text *text)
{
    for (uint32_t i = 0; i < LOAD_AVERAGES; i++) {
        const uint64_t rounded = shm->load.average[i] + (1U << LOAD_SHIFT) / 200;
        const int64_t hundredths = (int64_t)(rounded * 100 >> LOAD_SHIFT);
        PUT(text, "%.%% ", hundredths / 100, hundredths / 10 % 10, hundredths % 10);
    }
    PUT(text, "%/% %\n", shm_activity_of(shm).running, count_threads(SHM_PROCESSES), shm->last_id);
}

/* The default route that netlink reports. Linux pads each line to 128 bytes. */
static void write_routes(struct system_text *text)
{
    system_put(
        text,
        "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT");
    pad(text, 127);
    system_put(text, "\neth0\t00000000\t00000000\t0001\t0\t0\t0\t00000000\t0\t0\t0");
    pad(text, 255);
    system_put(text, "\n");
}

static const char neighbors[] =
    "IP address       HW type     Flags       HW address            Mask     Device\n";

/* ----------------------------------------------------------------------------------- processes */

/* The file's thread, or NULL for a file of the whole process. */
static const struct shm_thread *thread_of(const struct system_text *text)
{
    SHM_ASSERT(shm != NULL);
    SHM_ASSERT(text->number == 0 || task_find_thread(text->number) != SHM_THREADS);
    return text->number != 0 ? &shm->thread[task_find_thread(text->number)] : NULL;
}

static void put_command(struct system_text *text)
{
    const struct shm_process *process = &shm->process[text->process];
    if (process->state == PROCESS_LIVE) {
        system_put(text, thread_of(text) != NULL ? thread_of(text)->name : process->name);
    }
}

static void write_command(struct system_text *text)
{
    put_command(text);
    system_put(text, "\n");
}

static const char *state_of(const struct system_text *text)
{
    const struct shm_process *process = &shm->process[text->process];
    const bool is_caller = thread_of(text) != NULL ? thread_of(text) == thread_self()
                                                   : text->process == process_self();
    return process->state == PROCESS_ZOMBIE ? "Z (zombie)"
           : process->is_stopped != 0       ? "T (stopped)"
           : is_caller                      ? "R (running)"
                                            : "S (sleeping)";
}

static void write_stat(struct system_text *text)
{
    SHM_ASSERT(text->process < SHM_PROCESSES);
    const struct shm_process *process = &shm->process[text->process];
    const struct shm_thread *thread = thread_of(text);
    const struct sizes sizes = sizes_of(text->process);
    PUT(text, "% (", thread != NULL ? thread->tid : process->pid);
    put_command(text);
    system_put(text, ") ");
    system_append(text, state_of(text), 1);
    PUT(text, " % % % 0 -1 4194304 0 0 0 0 % 0 % 0 % % % 0 % % % 18446744073709551615",
        task_parent_pid(process), process->group, process->session,
        (thread != NULL ? thread->cpu_ns : process->cpu_ns) / SYSTEM_TICK_NS,
        process->children_cpu_ns / SYSTEM_TICK_NS, 20 + process->nice, process->nice,
        count_threads(text->process), (BOOT_NS + process->start_ns) / SYSTEM_TICK_NS,
        sizes.virtual_kib * INT64_C(1024), sizes.resident_kib / PAGE_KIB);
    PUT(text, " 0 0 0 0 0 0 0 0 0 0 0 0 % 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n", process->exit_signal);
}

static void write_statm(struct system_text *text)
{
    const struct sizes sizes = sizes_of(text->process);
    PUT(text, "% % 0 0 0 % 0\n", sizes.virtual_kib / PAGE_KIB, sizes.resident_kib / PAGE_KIB,
        sizes.resident_kib / PAGE_KIB);
}

static void put_signals(struct system_text *text)
{
    uint64_t blocked = thread_of(text) != NULL ? thread_of(text)->blocked : 0;
    uint64_t ignored = 0;
    uint64_t caught = 0;
    const struct shm_process *process = &shm->process[text->process];
    if (thread_of(text) == NULL && task_find_thread(process->pid) != SHM_THREADS) {
        blocked = shm->thread[task_find_thread(process->pid)].blocked;
    }
    for (int signal = 1; signal <= SHM_SIGNAL_MAX; signal++) {
        ignored |= process->action[signal].handler == 1 ? SIGNAL_BIT(signal) : 0;
        caught |= process->action[signal].handler > 1 ? SIGNAL_BIT(signal) : 0;
    }
    system_put(text, "SigBlk:\t");
    put_hex(text, blocked, 16);
    system_put(text, "\nSigIgn:\t");
    put_hex(text, ignored, 16);
    system_put(text, "\nSigCgt:\t");
    put_hex(text, caught, 16);
    system_put(text, "\n");
}

static void put_user(struct system_text *text, const struct shm_user *user)
{
    const struct shm_ids *ids = &user->users;
    PUT(text, "Uid:\t%\t%\t%\t%\n", ids->real, ids->effective, ids->saved, ids->file);
    ids = &user->groups;
    PUT(text, "Gid:\t%\t%\t%\t%\nGroups:\t", ids->real, ids->effective, ids->saved, ids->file);
    for (uint32_t i = 0; i < user->privileges.group_count; i++) {
        PUT(text, "% ", user->privileges.groups[i]);
    }
    system_put(text, "\n");
}

static void put_capabilities(struct system_text *text, const struct shm_user *user)
{
    static const char *const labels[] = {"\nCapInh:\t", "\nCapPrm:\t", "\nCapEff:\t", "\nCapBnd:\t",
                                         "\nCapAmb:\t"};
    const uint64_t sets[] = {user->inheritable, user->permitted, user->privileges.capabilities,
                             user->bounding, user->ambient};
    for (size_t i = 0; i < sizeof(sets) / sizeof(sets[0]); i++) {
        system_put(text, labels[i]);
        put_hex(text, sets[i], 16);
    }
    PUT(text, "\nNoNewPrivs:\t%\n", user->has_no_new_privileges);
}

static void write_status(struct system_text *text)
{
    SHM_ASSERT(text->process < SHM_PROCESSES);
    const struct shm_process *process = &shm->process[text->process];
    system_put(text, "Name:\t");
    put_command(text);
    system_put(text, "\nUmask:\t");
    const uint32_t mask = shm->files.directory[text->process].umask;
    PUT(text, "0%%%\nState:\t", mask >> 6 & 7, mask >> 3 & 7, mask & 7);
    system_put(text, state_of(text));
    PUT(text, "\nTgid:\t%\nPid:\t%\nPPid:\t%\nTracerPid:\t0\n", process->pid,
        text->number != 0 ? text->number : process->pid, task_parent_pid(process));
    put_user(text, &process->user);
    const struct sizes sizes = sizes_of(text->process);
    const struct sizes peak = sizes_peak_of(text->process);
    PUT(text, "VmPeak:\t% kB\nVmSize:\t% kB\nVmHWM:\t% kB\nVmRSS:\t% kB\nVmSwap:\t0 kB\n",
        peak.virtual_kib, sizes.virtual_kib, peak.resident_kib, sizes.resident_kib);
    put_signals(text);
    PUT(text, "Threads:\t%", count_threads(text->process));
    put_capabilities(text, &process->user);
    system_put(text, "Cpus_allowed_list:\t");
    write_cpus(text);
    system_put(text, "Mems_allowed_list:\t0\nvoluntary_ctxt_switches:\t0\n"
                     "nonvoluntary_ctxt_switches:\t0\n");
}

static void put_limit(struct system_text *text, uint64_t limit)
{
    const size_t start = text->size;
    PUT(text, limit == RLIM_INFINITY ? "unlimited" : "%", (int64_t)limit);
    pad(text, start + 21);
}

static void write_limits(struct system_text *text)
{
    SHM_ASSERT(text->process < SHM_PROCESSES);
    static const char *const names[SHM_LIMITS][2] = {
        {"cpu time", "seconds"},    {"file size", "bytes"},      {"data size", "bytes"},
        {"stack size", "bytes"},    {"core file size", "bytes"}, {"resident set", "bytes"},
        {"processes", "processes"}, {"open files", "files"},     {"locked memory", "bytes"},
        {"address space", "bytes"}, {"file locks", "locks"},     {"pending signals", "signals"},
        {"msgqueue size", "bytes"}, {"nice priority", ""},       {"realtime priority", ""},
        {"realtime timeout", "us"}};
    system_put(text,
               "Limit                     Soft Limit           Hard Limit           Units     \n");
    for (int resource = 0; resource < SHM_LIMITS; resource++) {
        const size_t start = text->size;
        system_put(text, "Max ");
        system_put(text, names[resource][0]);
        pad(text, start + 26);
        put_limit(text, shm->process[text->process].limit[resource].soft);
        put_limit(text, shm->process[text->process].limit[resource].hard);
        system_put(text, names[resource][1]);
        system_put(text, "\n");
    }
}

/* The vector of another process is in that one's memory, so its file has only the end marker. */
static void write_vector(struct system_text *text)
{
    const Elf64_auxv_t *entry = auxv_vector;
    for (; text->process == process_self() && entry->a_type != AT_NULL; entry++) {
        system_append(text, (const char *)entry, sizeof(*entry));
    }
    system_append(text, (const char *)&(Elf64_auxv_t){.a_type = AT_NULL}, sizeof(*entry));
}

/* The real file ends with squall's variable (shm_handoff.h). The first pass finds it. */
static void write_environment(struct system_text *text)
{
    char data[512];
    long ends[2] = {0, 0}; /* of the last two variables */
    if (shm->process[text->process].state != PROCESS_LIVE) {
        return;
    }
    if (text->process == process_self()) {
        sanitizer_options_write(text);
    }
    task_publish_title();
    stpcpy(task_real_directory(text->process, data), "environ");
    const long file = limits_open(data, O_RDONLY);
    long size = 0;
    for (long at = 0; (size = REAL(SYS_pread64, file, ARG(data), sizeof(data), at)) > 0;
         at += size) {
        for (long i = 0; i < size; i++) {
            if (data[i] == '\0') {
                ends[0] = ends[1];
                ends[1] = at + i + 1;
            }
        }
    }
    for (long at = 0;
         at < ends[0] && (size = REAL(SYS_pread64, file, ARG(data), sizeof(data), at)) > 0;
         at += size) {
        system_append(text, data, (size_t)(size < ends[0] - at ? size : ends[0] - at));
    }
    REAL(SYS_close, file);
    if (file < 0) {
        shm->host_errno = (int32_t)-file;
    }
}

/* Returns the name that the node has for a mapping, and corrects `offset`. In a container, the
 * host's kernel knows only packs and memfds. */
static const char *name_mapping(const struct system_text *text, const struct mapping *mapping,
                                uint64_t *offset, char room[FS_PATH_SIZE])
{
    if (mapping->is_anonymous || !shm->has_image) {
        return mapping->is_anonymous ? "" : host_root_name(mapping->name, room);
    }
    const long in_file = file_call(&(struct fs_call){
        .op = FS_MAP_NAME, .path = mapping->name, .offset = (int64_t)mapping->offset});
    *offset = in_file >= 0 ? (uint64_t)in_file : *offset;
    return in_file >= 0                                   ? shm->files.disk[self].rest
           : path_begins(mapping->name, "/memfd:program") ? shm->process[text->process].program
                                                          : mapping->name;
}

/* A mapping that continues the previous one shares its line. Whether the host merges them depends
 * on its version, and on whether the process is a copy from a snapshot. */
struct maps_writer {
    struct system_text *text;
    struct space_range pending; /* empty: none */
    uint64_t offset;
    char permissions[sizeof(" rw-p ")];
    char name[FS_PATH_SIZE];
    bool has_sizes; /* as in smaps */
};

/* Every accessible page counts as resident, and every writable one as dirty. A forked process that
 * has not executed a program shares them all. */
static void put_sizes(const struct maps_writer *writer, struct space_range range,
                      const char *permissions)
{
    const int64_t kib = (int64_t)(range.end - range.start) >> 10;
    const int64_t resident = permissions[1] == 'r' ? kib : 0;
    const int64_t dirty = permissions[2] == 'w' ? resident : 0;
    const struct shm_process *process = &shm->process[writer->text->process];
    const bool is_copy = process->exec_calls == 0 && !process->is_launched;
    const int64_t shared = permissions[4] == 's' || is_copy ? dirty : 0;
    if (writer->has_sizes) {
        PUT(writer->text,
            "Size: % kB\nRss: % kB\nPss: % kB\nShared_Clean: 0 kB\nShared_Dirty: % kB\n"
            "Private_Clean: % kB\nPrivate_Dirty: % kB\nSwap: 0 kB\n",
            kib, resident, resident, shared, resident - dirty, dirty - shared);
    }
}

static void put_address(struct system_text *text, uint64_t address)
{
    put_hex(text, address, address >> 32 == 0 ? 8 : 16 - __builtin_clzll(address) / 4);
}

static void put_pending(struct maps_writer *writer)
{
    const struct space_range range = writer->pending;
    if (range.end != 0) {
        put_address(writer->text, range.start);
        system_put(writer->text, "-");
        put_address(writer->text, range.end);
        system_put(writer->text, writer->permissions);
        const bool is_file = writer->name[0] != '\0';
        put_hex(writer->text, writer->offset, 8);
        system_put(writer->text, !is_file         ? " 00:00 0 "
                                 : shm->has_image ? " 08:01 1 "
                                                  : " 08:02 1 ");
        system_put(writer->text, is_file                       ? writer->name
                                 : range.end == STACK_END      ? "[stack]"
                                 : range.start == HEAP_ADDRESS ? "[heap]"
                                                               : "");
        system_put(writer->text, "\n");
        put_sizes(writer, range, writer->permissions);
    }
    writer->pending = (struct space_range){0, 0};
}

/* Leaves out the mappings of squall and of the kernel, and the host's device and inode numbers. */
static bool put_mapping(const struct mapping *mapping, void *context)
{
    struct maps_writer *writer = context;
    const char *permissions = mapping->line + strcspn(mapping->line, " ");
    if ((mapping->start >= OWN_START && mapping->start < OWN_END) ||
        mapping->start == TRAMPOLINES_ADDRESS || mapping->name[0] == '[') {
        return true;
    }
    char room[FS_PATH_SIZE];
    uint64_t offset = mapping->offset;
    const char *name = name_mapping(writer->text, mapping, &offset, room);
    if (mapping->start != writer->pending.end || !path_begins(permissions, writer->permissions) ||
        strcmp(name, writer->name) != 0 ||
        (name[0] != '\0' && offset != writer->offset + mapping->start - writer->pending.start)) {
        put_pending(writer);
        writer->pending.start = mapping->start;
        writer->offset = offset;
        memcpy(writer->permissions, permissions, sizeof(writer->permissions) - 1);
        stpcpy(writer->name, name);
    }
    writer->pending.end = mapping->end;
    return true;
}

static void write_maps(struct system_text *text)
{
    struct maps_writer writer = {text, .has_sizes = strcmp(text->path, "/proc/#/smaps") == 0};
    if (shm->process[text->process].state == PROCESS_LIVE) {
        stores_reveal();
        mappings_visit(text->process, put_mapping, &writer);
        put_pending(&writer);
    }
}

/* ------------------------------------------------------------------------------- control group */

static const char controllers[] = "#subsys_name\thierarchy\tnum_cgroups\tenabled\n"
                                  "cpuset\t0\t1\t1\ncpu\t0\t1\t1\ncpuacct\t0\t1\t1\n"
                                  "blkio\t0\t1\t1\nmemory\t0\t1\t1\npids\t0\t1\t1\n";

/* --------------------------------------------------------------------------------------- table */

#define TEXT(path, content)   {path, SYSTEM_FILE, content, NULL}
#define WRITTEN(path, writer) {path, SYSTEM_FILE, NULL, writer}
#define OTHER(path, type)     {path, type, NULL, NULL}
#define NETWORK(path)                                                                              \
    WRITTEN(path "/dev", system_write_interfaces),                                                 \
        WRITTEN(path "/if_inet6", write_ipv6_addresses), WRITTEN(path "/igmp", system_write_igmp), \
        WRITTEN(path "/igmp6", system_write_igmp6), TEXT(path "/ipv6_route", ipv6_routes),         \
        WRITTEN(path "/raw", system_write_raw), WRITTEN(path "/raw6", system_write_raw6),          \
        WRITTEN(path "/tcp", system_write_tcp), WRITTEN(path "/tcp6", system_write_tcp6),          \
        WRITTEN(path "/udp", system_write_udp), WRITTEN(path "/udp6", system_write_udp6),          \
        WRITTEN(path "/unix", system_write_unix)
#define STATISTICS(path)                                                                           \
    TEXT(path "/arp", neighbors), WRITTEN(path "/netstat", system_write_netstat),                  \
        WRITTEN(path "/route", write_routes), WRITTEN(path "/snmp", system_write_snmp),            \
        WRITTEN(path "/sockstat", system_write_sockstat),                                          \
        WRITTEN(path "/sockstat6", system_write_sockstat6)
#define ETH0 "/sys/class/net/eth0"
#define LO   "/sys/class/net/lo"
#define CPU  "/sys/devices/system/cpu"

const struct system_row system_rows[] = {
    TEXT("/etc/gai.conf", ""),
    TEXT("/etc/group", "root:x:0:\nnogroup:x:65534:\n"),
    TEXT("/etc/host.conf", "multi on\n"),
    WRITTEN("/etc/hostname", write_host_name),
    WRITTEN("/etc/hosts", write_hosts),
    WRITTEN("/etc/localtime", write_time_zone),
    WRITTEN("/etc/machine-id", write_machine_id),
    WRITTEN("/etc/mtab", system_write_mounts),
    TEXT("/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\nnetworks: files\n"
                               "protocols: files\nservices: files\n"),
    TEXT("/etc/passwd", "root:x:0:0:root:/root:/bin/sh\n"
                        "nobody:x:65534:65534:nobody:" HOME ":/bin/sh\n"),
    WRITTEN("/etc/resolv.conf", write_resolver),
    TEXT("/etc/timezone", "Etc/UTC\n"),

    WRITTEN("/proc/#/auxv", write_vector),
    TEXT("/proc/#/cgroup", "0::/\n"),
    OTHER("/proc/#/cmdline", SYSTEM_HOST),
    WRITTEN("/proc/#/comm", write_command),
    OTHER("/proc/#/cwd", SYSTEM_LINK),
    WRITTEN("/proc/#/environ", write_environment),
    OTHER("/proc/#/exe", SYSTEM_LINK),
    OTHER("/proc/#/fd/&", SYSTEM_LINK),
    WRITTEN("/proc/#/fdinfo/&", system_write_fdinfo),
    WRITTEN("/proc/#/io", system_write_io),
    WRITTEN("/proc/#/limits", write_limits),
    WRITTEN("/proc/#/maps", write_maps),
    WRITTEN("/proc/#/mountinfo", system_write_mountinfo),
    WRITTEN("/proc/#/mounts", system_write_mounts),
    NETWORK("/proc/#/net"),
    STATISTICS("/proc/#/net"),
    WRITTEN("/proc/#/oom_score_adj", system_write_oom_score),
#ifdef __aarch64__ /* some servers test for a bug of its kernels, and exit without this file */
    WRITTEN("/proc/#/smaps", write_maps),
#endif
    WRITTEN("/proc/#/stat", write_stat),
    WRITTEN("/proc/#/statm", write_statm),
    WRITTEN("/proc/#/status", write_status),
    WRITTEN("/proc/#/task/%/comm", write_command),
    WRITTEN("/proc/#/task/%/stat", write_stat),
    WRITTEN("/proc/#/task/%/status", write_status),
    WRITTEN("/proc/cpuinfo", write_cpuinfo),
    WRITTEN("/proc/diskstats", system_write_diskstats),
    TEXT("/proc/filesystems", "nodev\tsysfs\nnodev\ttmpfs\nnodev\tproc\n\text4\n"),
    WRITTEN("/proc/loadavg", write_loadavg),
    WRITTEN("/proc/meminfo", system_write_meminfo),
    WRITTEN("/proc/mounts", system_write_mounts),
    NETWORK("/proc/net"),
    STATISTICS("/proc/net"),
    WRITTEN("/proc/stat", system_write_machine_stat),
    TEXT("/proc/sys/fs/file-max", "32768\n"),
    WRITTEN("/proc/sys/fs/file-nr", system_write_file_count),
    TEXT("/proc/sys/fs/inotify/max_queued_events", "16384\n"),
    TEXT("/proc/sys/fs/inotify/max_user_instances", "128\n"),
    TEXT("/proc/sys/fs/inotify/max_user_watches", "8192\n"),
    TEXT("/proc/sys/fs/nr_open", "4096\n"),
    TEXT("/proc/sys/kernel/cap_last_cap", "40\n"), /* libcap-ng reads it at startup */
    WRITTEN("/proc/sys/kernel/domainname", write_domain_name),
    WRITTEN("/proc/sys/kernel/hostname", write_host_name),
    TEXT("/proc/sys/kernel/ngroups_max", "65536\n"),
    TEXT("/proc/sys/kernel/osrelease", SYSTEM_RELEASE "\n"),
    TEXT("/proc/sys/kernel/ostype", "Linux\n"),
    TEXT("/proc/sys/kernel/pid_max", "4194304\n"),
    WRITTEN("/proc/sys/kernel/random/boot_id", write_boot_id),
    TEXT("/proc/sys/kernel/random/entropy_avail", "256\n"),
    TEXT("/proc/sys/kernel/random/poolsize", "256\n"),
    WRITTEN("/proc/sys/kernel/random/uuid", write_uuid),
    TEXT("/proc/sys/kernel/threads-max", "1024\n"),
#define SYSCTL(type, member, path, ...) WRITTEN(SYSTEM_SETTINGS path, system_write_setting),
#include "sim/spec/sysctl.def"
    TEXT("/proc/sys/vm/max_map_count", "65530\n"),
    TEXT("/proc/sys/vm/overcommit_memory", "1\n"),
    TEXT("/proc/sys/vm/swappiness", "60\n"),
    TEXT("/proc/swaps", "Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority\n"),
    WRITTEN("/proc/uptime", write_uptime),
    TEXT("/proc/version", "Linux version " SYSTEM_RELEASE " (squall) #1 SMP\n"),
    WRITTEN("/proc/vmstat", system_write_vmstat),

    WRITTEN("/sys/block/sda/stat", system_write_block_stat),
    TEXT(ETH0 "/addr_len", "6\n"),
    WRITTEN(ETH0 "/address", write_hardware_address),
    TEXT(ETH0 "/carrier", "1\n"),
    TEXT(ETH0 "/flags", "0x1003\n"),
    TEXT(ETH0 "/ifindex", "2\n"),
    TEXT(ETH0 "/mtu", "1500\n"),
    TEXT(ETH0 "/operstate", "up\n"),
    TEXT(ETH0 "/type", "1\n"),
    TEXT(LO "/addr_len", "6\n"),
    TEXT(LO "/address", "00:00:00:00:00:00\n"),
    TEXT(LO "/carrier", "1\n"),
    TEXT(LO "/flags", "0x9\n"),
    TEXT(LO "/ifindex", "1\n"),
    TEXT(LO "/mtu", "65536\n"),
    TEXT(LO "/operstate", "unknown\n"),
    TEXT(LO "/type", "772\n"),

    TEXT(CPU "/cpu@/online", "1\n"),
    WRITTEN(CPU "/cpu@/topology/core_cpus_list", write_number),
    WRITTEN(CPU "/cpu@/topology/core_id", write_number),
    TEXT(CPU "/cpu@/topology/physical_package_id", "0\n"),
    WRITTEN(CPU "/cpu@/topology/thread_siblings_list", write_number),
    WRITTEN(CPU "/online", write_cpus),
    WRITTEN(CPU "/possible", write_cpus),
    WRITTEN(CPU "/present", write_cpus),

    /* Only a node with a control group has these. */
    TEXT(SYSTEM_CGROUP "/cgroup.controllers", "cpuset cpu memory pids\n"),
    WRITTEN(SYSTEM_CGROUP "/cpu.max", system_write_cpu_max),
    WRITTEN(SYSTEM_CGROUP "/cpu.stat", system_write_cpu_stat),
    TEXT(SYSTEM_CGROUP "/cpu.weight", "100\n"),
    TEXT(SYSTEM_CGROUP "/cpuset.cpus", "\n"),
    WRITTEN(SYSTEM_CGROUP "/cpuset.cpus.effective", write_cpus),
    TEXT(SYSTEM_CGROUP "/cpuset.mems", "\n"),
    TEXT(SYSTEM_CGROUP "/cpuset.mems.effective", "0\n"),
    WRITTEN(SYSTEM_CGROUP "/memory.current", system_write_memory_current),
    TEXT(SYSTEM_CGROUP "/memory.high", "max\n"),
    WRITTEN(SYSTEM_CGROUP "/memory.max", system_write_memory_max),
    WRITTEN(SYSTEM_CGROUP "/memory.stat", system_write_memory_stat),
    TEXT(SYSTEM_CGROUP "/memory.swap.current", "0\n"),
    TEXT(SYSTEM_CGROUP "/memory.swap.max", "0\n"),
    TEXT(SYSTEM_CGROUP "/pids.max", "max\n"),
    TEXT("/proc/cgroups", controllers),

    /* These depend on options of the kernel, on drivers or on a hypervisor. */
    OTHER("/proc/#/attr", SYSTEM_ABSENT),
    OTHER("/proc/#/coredump_filter", SYSTEM_ABSENT),
    OTHER("/proc/#/cpuset", SYSTEM_ABSENT),
    OTHER("/proc/#/loginuid", SYSTEM_ABSENT),
    OTHER("/proc/#/ns", SYSTEM_ABSENT),
    OTHER("/proc/#/numa_maps", SYSTEM_ABSENT),
    OTHER("/proc/#/smaps", SYSTEM_ABSENT),
    OTHER("/proc/#/smaps_rollup", SYSTEM_ABSENT),
    OTHER("/proc/cgroups", SYSTEM_ABSENT),
    OTHER("/proc/net/ax25", SYSTEM_ABSENT),
    OTHER("/proc/net/ipx", SYSTEM_ABSENT),
    OTHER("/proc/net/packet", SYSTEM_ABSENT),
    OTHER("/proc/net/sctp", SYSTEM_ABSENT),
    OTHER("/proc/net/udplite", SYSTEM_ABSENT),
    OTHER("/proc/net/udplite6", SYSTEM_ABSENT),
    OTHER("/proc/pressure", SYSTEM_ABSENT),
    OTHER("/proc/sys/crypto", SYSTEM_ABSENT),
    OTHER("/proc/sys/net/ipv6", SYSTEM_ABSENT),
    OTHER("/proc/version_signature", SYSTEM_ABSENT),
    OTHER("/proc/vz", SYSTEM_ABSENT),
    OTHER("/proc/xen", SYSTEM_ABSENT),
    OTHER("/sys/class/dmi", SYSTEM_ABSENT),
    OTHER("/sys/devices/system", SYSTEM_ABSENT),
    OTHER("/sys/devices/virtual/dmi", SYSTEM_ABSENT),
    OTHER("/sys/firmware", SYSTEM_ABSENT),
    OTHER("/sys/fs", SYSTEM_ABSENT),
    OTHER("/sys/hypervisor", SYSTEM_ABSENT),
    OTHER("/sys/kernel/mm", SYSTEM_ABSENT),
    OTHER("/sys/module", SYSTEM_ABSENT),
    {NULL, SYSTEM_ABSENT, NULL, NULL},
};
