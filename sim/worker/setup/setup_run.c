/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The command runs with a fixed seed, host, disk and network, so that configurations which differ
 * only in these share its result. A child process runs it, so that a run sees the same worker, and
 * is charged the same CPU time, with and without a cached result.
 *
 * An encoded result consists of the disk image, the notes, the inputs, their states, the failure's
 * signature and text, and a trailer. The child streams it from the simulated disk to a file, so
 * the data is in memory only once. All workers and nodes then map that file. */
#include "sim/worker/setup/setup_run.h"

#include "models/models.h"
#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/host/disk/disk.h"
#include "sim/host/disk/disk_image.h"
#include "sim/host/program/first_boot.h"
#include "sim/host/node.h"
#include "sim/run.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/cluster.h"
#include "sim/spec/dns.h"
#include "sim/spec/program.h"
#include "sim/spec/program_paths.h"
#include "sim/worker/software/code_hash.h"
#include "sim/worker/software/cpu_features.h"
#include "sim/worker/software/inputs.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define SEED    1
#define POLL_NS (2 * NS_PER_MS)
/* With `cacheFirstBoot: auto`, a first boot is cached if it leaves this much data, and makes this
 * many times the system calls of the second boot. */
#define TRIAL_BYTES_MIN     (1U << 20)
#define TRIAL_CALLS_FACTOR  2
#define CHECKSUM_STEP_BYTES ((size_t)16 << 20)
#define BUFFER_BYTES        ((size_t)256 << 10)

struct trailer {
    uint64_t image_size;
    uint64_t note_count;
    uint64_t inputs_size;
    uint64_t input_count;
    uint64_t failure_size; /* with its NUL; 0: the command succeeded */
    uint64_t draft_error;
    uint64_t unsynced; /* enum startup_unsynced */
    uint64_t checksum; /* checksum of all bytes before it */
};

/* Takes a read-only mapping of a file. Its pages do not stay resident, because a run reads few. */
static uint64_t checksum_of(uint8_t *mapping, size_t size)
{
    uint64_t checksum = size;
    for (size_t at = 0; at < size; at += CHECKSUM_STEP_BYTES) {
        const size_t part = (size_t)min_u64(size - at, CHECKSUM_STEP_BYTES);
        checksum = hash_mix(checksum, hash_bytes(mapping + at, part));
        (void)madvise(mapping + at, part, MADV_DONTNEED);
    }
    return checksum;
}

/* ---------------------------------------------------------------------------------------- keys */

bool setup_run_is_trial(const struct node *node)
{
    return node->group->program->setup.count == 0;
}

static uint64_t topology_key(const struct spec_topology *topology, uint32_t node_count)
{
    uint64_t key = 0;
    for (const struct spec_host_names *host = topology->hosts; host < topology->hosts + node_count;
         host++) {
        key = hash_mix(hash_mix(key, host->networks), host->is_container);
        for (uint32_t i = 0; i < host->name_count; i++) {
            key = hash_mix(hash_mix(key, hash_text(host->names[i].name)), host->names[i].networks);
        }
        for (uint32_t i = 0; i < host->attachment_count; i++) {
            const struct spec_network *network = &topology->networks[host->attachments[i].network];
            key = hash_mix(hash_mix(key, host->attachments[i].address), network->prefix_bits);
            key = hash_mix(key, hash_text(network->dns_name));
        }
    }
    for (uint32_t i = 0; i < topology->published_count; i++) {
        key = hash_mix(key, hash_bytes(&topology->published[i], sizeof(*topology->published)));
    }
    return key;
}

/* Covers the resolver files and the answers before time 0. */
static uint64_t dns_key(const struct spec_dns *dns, uint32_t node_count)
{
    uint64_t key = hash_mix(hash_text(dns->domain), hash_text(dns->options));
    key = hash_mix(hash_mix(key, dns->ttl_s), dns->has_ipv6 + 2U * dns->removes_down_nodes);
    for (uint32_t i = 0; i < dns->name_count; i++) {
        const struct spec_dns_name *name = &dns->names[i];
        const struct spec_selector *selector = &name->targets[0].selector;
        key = hash_mix(hash_mix(key, hash_text(name->name)), hash_mix(name->port, name->ttl_s));
        key = hash_mix(key, hash_bytes(&selector->nodes, sizeof(selector->nodes)));
        key = hash_mix(key, selector->role);
    }
    return dns->topology != NULL ? hash_mix(key, topology_key(dns->topology, node_count)) : key;
}

/* A fixed path stands for other files in each checkout. 0: the options have none. */
static uint64_t checkout_key(const struct node *node, const struct spec_program *program)
{
    const struct spec_paths *paths = spec_paths_of(node->world->spec);
    struct spec_group group = *node->group;
    group.program = program;
    for (uint32_t option = 0; option < SPEC_PROGRAM_OPTIONS; option++) {
        const char *text = NULL;
        for (uint32_t i = 0; (text = spec_option_text(&group, option, i)) != NULL; i++) {
            if (strstr(spec_paths_show(paths, text), FIXED_PATH_TOP) != NULL) {
                return hash_mix(hash_text(paths->directory), paths->umask);
            }
        }
    }
    return 0;
}

uint64_t setup_run_key(const struct node *node)
{
    const struct run_spec *spec = node->world->spec;
    struct arena arena;
    arena_init(&arena);
    const struct spec_program *program = spec_program_for_setup(node->group->program, &arena);
    uint64_t key = hash_mix(hash_mix(node->index, spec->group_count), (uint64_t)spec_date_ns(spec));
    for (uint32_t i = 0; i < spec->node_count; i++) {
        key = hash_mix(key, hash_text(node->world->nodes[i].env.name));
    }
    key = spec->dns != NULL ? hash_mix(key, dns_key(spec->dns, spec->node_count)) : key;
    for (uint32_t i = 0; i < spec->group_count; i++) { /* names, addresses and placeholders */
        const struct spec_group *other = &spec->groups[i];
        key = hash_mix(hash_mix(key, hash_text(other->name)), other->count);
        key = hash_mix(hash_mix(key, other->spare_count), hash_text(other->model->name));
    }
    key = hash_mix(hash_mix(key, spec_program_hash(program)), checkout_key(node, program));
    arena_release(&arena);
    return hash_mix(key, setup_run_is_trial(node) && first_boot_is_at_risk(node));
}

/* PATH decides where programs are found, and a command may write those paths to its disk. Machines
 * with different CPUs may share a cache. */
uint64_t setup_run_code(const struct node *node)
{
    const bool is_virtual = node->group->program->cpu_model == SPEC_CPU_VIRTUAL;
    const uint64_t cpu = is_virtual ? virtual_cpu_current() : virtual_cpu_host();
    const char *path = getenv("PATH");
    struct arena arena;
    arena_init(&arena);
    const uint64_t programs =
        models_hash_program(spec_program_for_setup(node->group->program, &arena));
    arena_release(&arena);
    return hash_mix(hash_mix(programs, code_hash_file("/proc/self/exe")),
                    hash_mix(hash_text(path != NULL ? path : ""), cpu));
}

/* ----------------------------------------------------------------------------------- the child */

static void simplify(struct spec_group *group, sq_node node, struct arena *arena)
{
    group->nodes_per_host = 1;
    group->host = (struct spec_host){.cores = 1, .queue_limit = UINT32_MAX};
    group->client_count = 0;
    if (node - group->first < group->count) {
        group->program = spec_program_for_setup(group->program, arena);
    }
}

static struct run_spec *derive(const struct node *node, struct arena *arena)
{
    const struct run_spec *whole = node->world->spec;
    struct run_spec *spec = arena_alloc(arena, sizeof(*spec));
    const struct spec_link link = {
        .latency_ns = NS_PER_MS, .is_fifo = true, .is_tcp = true, .tcp_retries = 15};
    *spec = (struct run_spec){
        .paths = whole->paths,
        .name = whole->name,
        .limit_ns = NS_PER_S, /* only the startup phase runs */
        .cpu_limit_ns = whole->cpu_limit_ns,
        .event_limit = UINT64_MAX,
        .date_shift_ns = whole->date_shift_ns,
        .groups = arena_memdup(arena, whole->groups, whole->group_count * sizeof(*spec->groups)),
        .group_count = whole->group_count,
        .node_count = whole->node_count,
        .link_default = link,
        .link_clients = link,
        .dns = whole->dns,
        .disk = {.capacity_bytes = INT64_MAX, .sector_bytes = DISK_PAGE_BYTES},
    };
    for (uint32_t i = 0; i < spec->group_count; i++) {
        struct spec_group *group = &spec->groups[i];
        struct spec_group *parts = arena_alloc_array(arena, group->part_count, sizeof(*parts));
        for (uint32_t k = 0; k < group->part_count; k++) {
            parts[k] = group->parts[k];
            simplify(&parts[k], node->index, arena);
        }
        group->parts = parts;
        simplify(group, node->index, arena);
    }
    if (setup_run_is_trial(node)) { /* they decide whether the program can write assertions */
        spec->checks = whole->checks;
        spec->check_count = whole->check_count;
        spec->templates = whole->templates;
    }
    return spec;
}

/* The first violation of the command, and the number of its system calls. */
struct failure {
    const struct world *world;
    uint64_t calls;
    struct text text;
    struct signature signature;
};

static void keep_failure(void *context, sq_node, sq_time, uint64_t, const char *name,
                         const char *text)
{
    struct failure *failure = context;
    if (failure->text.length == 0) {
        const struct signature *given = failure->world->signature;
        text_add(&failure->text, text != NULL ? text : name);
        failure->signature =
            given != NULL ? *given : signature_of_name(SPEC_RUNS_CHECK, name, strlen(name));
    }
}

static void count_calls(void *context, const struct sq_seen *seen)
{
    if (seen->what == SQ_SEE_COUNTER && strcmp(seen->text, "process.calls") == 0) {
        ((struct failure *)context)->calls += seen->a;
    }
}

static void write_all(int file, const char *data, size_t size)
{
    while (size > 0) {
        const ssize_t count = write(file, data, size);
        if (count <= 0) {
            _exit(MACHINE_REFUSED);
        }
        data += count;
        size -= (size_t)count;
    }
}

/* The parent reads the text in place of a result. */
static void pass_host_error(void *context, const char *text)
{
    write_all(*(const int *)context, text, strlen(text));
    _exit(MACHINE_REFUSED);
}

static void print_context(void *, FILE *out)
{
    (void)fputs("  while running the option 'setup' or 'cacheFirstBoot'\n", out);
}

static void write_inputs(const struct notes *notes, const struct spec_paths *paths,
                         const struct timespec *began, struct trailer *trailer, FILE *out)
{
    const char *inputs = notes->inputs.items;
    struct map hashes;
    map_init(&hashes);
    trailer->inputs_size = notes->inputs.count;
    if (notes->inputs.count > 0) {
        (void)fwrite(inputs, 1, notes->inputs.count, out);
    }
    for (size_t at = 0; at < notes->inputs.count; at += strlen(inputs + at) + 1) {
        const uint64_t state =
            inputs_state(&hashes, paths, (enum sq_input)(inputs[at] - '0'), inputs + at + 1, began);
        (void)fwrite(&state, sizeof(state), 1, out);
        trailer->input_count++;
    }
    map_release(&hashes);
}

/* The disk that the child's first run has left. If `data` is NULL, the node still has it. */
static struct startup_image captured;

struct content {
    struct node *node;
    const struct notes *notes;
    const struct failure *failure;
    struct timespec began;
    int draft_error;
};

/* Writes everything but the checksum. */
static void encode(const struct content *content, FILE *out)
{
    const struct notes *notes = content->notes;
    const struct failure *failed = content->failure;
    const struct text *failure = &failed->text;
    struct trailer trailer = {
        .note_count = notes->items.count,
        .failure_size = failure->length > 0 ? sizeof(failed->signature) + failure->length + 1 : 0,
        .draft_error = (uint64_t)content->draft_error,
        .unsynced = captured.unsynced};
    if (failure->length == 0) {
        trailer.image_size = captured.data != NULL ? fwrite(captured.data, 1, captured.size, out)
                                                   : disk_image_write(&content->node->env, out);
    }
    for (uint32_t i = 0; i < notes->items.count; i++) {
        (void)fwrite(vec_at(&notes->items, i), sizeof(struct notes_item), 1, out);
    }
    if (ferror(out) != 0) { /* errno has the reason */
        return;
    }
    write_inputs(notes, spec_paths_of(content->node->world->spec), &content->began, &trailer, out);
    if (failure->length > 0) {
        (void)fwrite(&failed->signature, sizeof(failed->signature), 1, out);
        (void)fwrite(text_of(failure), 1, failure->length + 1, out);
    }
    (void)fwrite(&trailer, offsetof(struct trailer, checksum), 1, out);
}

static bool append_checksum(FILE *out)
{
    const size_t size = (size_t)ftello(out);
    uint8_t *data = mmap(NULL, size, PROT_READ, MAP_PRIVATE, fileno(out), 0);
    if (data == MAP_FAILED) {
        return false;
    }
    const uint64_t checksum = checksum_of(data, size);
    munmap(data, size);
    return fwrite(&checksum, sizeof(checksum), 1, out) == 1;
}

/* Fills an empty file, which may be -1. Returns 0, or an errno after emptying the file again. */
static int write_result(const struct content *content, int file)
{
    static char buffer[BUFFER_BYTES];
    FILE *out = fdopen(fcntl(file, F_DUPFD_CLOEXEC, 0), "w");
    if (out == NULL) {
        return errno;
    }
    (void)setvbuf(out, buffer, _IOFBF, sizeof(buffer));
    encode(content, out);
    const bool is_written = fflush(out) == 0 && ferror(out) == 0 && append_checksum(out);
    if (fclose(out) == 0 && is_written) {
        return 0;
    }
    const int error = errno != 0 ? errno : EIO;
    return ftruncate(file, 0) == 0 && lseek(file, 0, SEEK_SET) == 0 ? error : EIO;
}

/* Writes the result to `file`, or else to the memfd `memory`. Returns the one that has it. */
static int store(struct content content, int file, int memory)
{
    if (content.draft_error == 0) {
        content.draft_error = write_result(&content, file);
    }
    const int error = content.draft_error != 0 ? write_result(&content, memory) : 0;
    if (error != 0) {
        machine_refused("cannot store the disk image: %s", strerror(error));
    }
    return content.draft_error != 0 ? memory : file;
}

/* Runs the setup, or one boot of a trial. */
static void run_node(struct node *node, const struct run_spec *spec, struct failure *failure)
{
    static struct sq_observer observer;
    struct world *world = node->world;
    observer =
        (struct sq_observer){.context = failure, .on_always = keep_failure, .on_seen = count_calls};
    *failure = (struct failure){.world = world};
    text_init(&failure->text);
    world_reset(world, spec, SEED, &observer);
    const enum world_end end = world_run(world, INT64_MAX, UINT64_MAX);
    node_crash(node, SQ_LIFE_EXIT); /* ends its remaining processes, and closes their files */
    if (end == WORLD_CPU_LIMIT) {
        machine_refused("the command exceeded time.cpuLimit; raise that limit");
    }
    ASSERT(end == WORLD_TIME_LIMIT || failure->text.length > 0);
}

/* Saves the node's disk, which a second boot would change. */
static struct startup_image capture(struct node *node, const struct failure *first)
{
    ASSERT(captured.data == NULL);
    const struct content content = {.node = node, .notes = &node->world->notes, .failure = first};
    const int memory = memfd_create("squall-setup", MFD_CLOEXEC);
    struct setup_result result;
    if (!setup_result_open(&result, store(content, setup_cache_scratch(), memory))) {
        machine_refused("out of memory for the disk image");
    }
    return result.image;
}

static const struct startup_image *find_captured(struct world *, sq_node)
{
    return &captured;
}

/* Repeats the first boot, and cuts the power in place of the clean stop, which could sync data that
 * a running node leaves at risk. A further boot shows whether the node needs the lost data. */
static enum startup_unsynced find_unsynced(struct node *node, const struct run_spec *spec)
{
    static struct failure failure;
    node->world->find_image = NULL;
    first_boot_set_abrupt(true);
    run_node(node, spec, &failure);
    first_boot_set_abrupt(false);
    if (failure.text.length > 0) {
        return STARTUP_UNSYNCED_VITAL;
    }
    disk_lose_unsynced(node->disk, SPEC_SURVIVAL_NOTHING, 0);
    if (!disk_had_unsynced(node->disk)) {
        return STARTUP_UNSYNCED_NOTHING;
    }
    captured = (struct startup_image){0};
    captured = capture(node, &failure);
    node->world->find_image = find_captured;
    run_node(node, spec, &failure);
    return failure.text.length > 0 ? STARTUP_UNSYNCED_VITAL : STARTUP_UNSYNCED_SOME;
}

/* Boots the node from the captured disk. Adds a failure unless that works and saves time. */
static void try_second_boot(struct node *node, const struct run_spec *spec, bool is_at_risk,
                            struct failure *first)
{
    static struct failure second;
    const bool is_demanded = first_boot_is_demanded(&node->env);
    if (!is_demanded && captured.size < TRIAL_BYTES_MIN) {
        text_add(&first->text, "it writes little data");
        return;
    }
    struct startup_image whole = capture(node, first);
    captured = whole;
    node->world->find_image = find_captured;
    run_node(node, spec, &second);
    if (second.text.length > 0) {
        text_printf(&first->text, "in a second boot, %s", text_of(&second.text));
    } else if (!is_demanded && first->calls < TRIAL_CALLS_FACTOR * second.calls) {
        text_add(&first->text, "a second boot is not much faster");
    } else if (is_at_risk) {
        whole.unsynced = find_unsynced(node, spec);
        captured = whole;
    }
}

[[noreturn]] static void run_child(struct node *node, const struct setup_draft *draft, int file)
{
    struct assert_context context = {print_context, &file, pass_host_error};
    struct world *world = node->world;
    const bool is_trial = setup_run_is_trial(node);
    const bool is_at_risk = first_boot_is_at_risk(node);
    struct spec_group own = *node->group;
    struct failure failure;
    struct timespec began;
    struct arena arena;
    assert_context_set(&context);
    arena_init(&arena);
    clock_gettime(CLOCK_REALTIME, &began);
    const struct run_spec *spec = derive(node, &arena);
    own.first = node->index;
    own.program = spec_program_for_setup(own.program, &arena);
    world->trace.sinks = NULL;
    world->trace.is_detailed = false;
    world->setup_group = &own;
    world->find_image = NULL;
    run_node(node, spec, &failure);
    struct notes notes = world->notes;
    notes_init(&world->notes);
    if (failure.text.length == 0) {
        captured.size = disk_image_write(&node->env, NULL);
    }
    if (is_trial && failure.text.length == 0) {
        try_second_boot(node, spec, is_at_risk, &failure);
    }
    if (is_trial && failure.text.length > 0) { /* each run's own first boot repeats them */
        vec_clear(&notes.items);
    }
    const int error = setup_cache_reserve(draft, failure.text.length == 0 ? captured.size : 0);
    store((struct content){node, &notes, &failure, began, error}, draft->file, file);
    _exit(0);
}

/* ---------------------------------------------------------------------------------- the parent */

/* The function polls, because a worker that sleeps for long counts as blocked (patience.h). */
int setup_run(struct node *node, const struct setup_draft *draft)
{
    const pid_t parent = getpid();
    const int file = memfd_create("squall-setup", MFD_CLOEXEC);
    const pid_t child = file < 0 ? -1 : fork();
    if (child < 0) {
        machine_refused("cannot start setup: %s", strerror(errno));
    }
    if (child == 0) {
        if (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || getppid() != parent) {
            _exit(MACHINE_REFUSED);
        }
        run_child(node, draft, file);
    }
    int status = -1;
    while (waitpid(child, &status, WNOHANG) == 0) {
        nanosleep(&(struct timespec){0, POLL_NS}, NULL);
    }
    if (status != 0) {
        char text[512] = "";
        const bool has_text = WIFEXITED(status) && pread(file, text, sizeof(text) - 1, 0) > 0;
        const bool is_trial = setup_run_is_trial(node);
        machine_refused("%s '%s': %s", is_trial ? "first boot of node" : "setup of group",
                        is_trial ? node->env.name : spec_part_of(node->group, node->index)->name,
                        has_text ? text : "its process ended unexpectedly");
    }
    if (lseek(file, 0, SEEK_END) > 0) {
        return file;
    }
    close(file);
    return fcntl(draft->file, F_DUPFD_CLOEXEC, 0);
}

bool setup_result_open(struct setup_result *result, int file)
{
    struct stat status;
    struct trailer trailer;
    const bool has_trailer =
        file >= 0 && fstat(file, &status) == 0 && status.st_size >= (off_t)sizeof(trailer);
    const size_t size = has_trailer ? (size_t)status.st_size : 0;
    uint8_t *data = has_trailer ? mmap(NULL, size, PROT_READ, MAP_PRIVATE, file, 0) : MAP_FAILED;
    *result = (struct setup_result){0};
    if (file >= 0) {
        close(file);
    }
    if (data == MAP_FAILED) {
        return false;
    }
    memcpy(&trailer, data + size - sizeof(trailer), sizeof(trailer));
    if (trailer.checksum != checksum_of(data, size - sizeof(trailer.checksum))) {
        munmap(data, size);
        return false;
    }
    const uint8_t *notes = data + trailer.image_size;
    const uint8_t *inputs = notes + (trailer.note_count * sizeof(struct notes_item));
    const uint8_t *states = inputs + trailer.inputs_size;
    const uint8_t *failure = states + (trailer.input_count * sizeof(uint64_t));
    ASSERT(failure + trailer.failure_size + sizeof(trailer) == data + size);
    *result = (struct setup_result){
        .mapping = data,
        .size = size,
        .image = {.data = data,
                  .size = trailer.image_size,
                  .unsynced = (enum startup_unsynced)trailer.unsynced},
        .notes = notes,
        .note_count = trailer.note_count,
        .inputs = (const char *)inputs,
        .states = states,
        .input_count = trailer.input_count,
        .draft_error = (int)trailer.draft_error,
    };
    if (trailer.failure_size > 0) {
        memcpy(&result->image.signature, failure, sizeof(result->image.signature));
        result->image.failure = (const char *)failure + sizeof(result->image.signature);
    }
    return true;
}

void setup_result_close(struct setup_result *result)
{
    if (result->mapping != NULL) {
        munmap(result->mapping, result->size);
    }
    *result = (struct setup_result){0};
}
