/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Exports disk history to git. The run advances one event at a time. After each event, the touched
 * files are compared chunk by chunk with the hashes of the repository's content, and differing
 * chunks are sent to git. An event therefore costs only its changes, and memory is a few bytes per
 * existing chunk. A file of several chunks is stored as a directory of them, or each write to a
 * large log would store a new copy. copy.sh in the tree reassembles them.
 *
 * A passive filter on each disk, and the trace, report the touched files. Both are called on the
 * stack of the code under test, so they only take notes. */
#include "sim/debug/disk_history_state.h"

#include "sim/base/directory.h"
#include "sim/base/mistakes.h"
#include "sim/debug/disk_history.h"

#include "sim/host/disk/disk_inode.h"
#include "sim/host/node.h"
#include "sim/worker/interrupt.h"
#include "sim/worker/run/seed_run.h"
#include "sim/worker/trace_format.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>

/* --------------------------------------------------------------------------------- taking notes */

static struct kept *keep(struct branch *branch, const char *name)
{
    const uint64_t hash = hash_text(name);
    const uint64_t *found = map_find(&branch->by_name, hash);
    if (found != NULL) {
        return (struct kept *)(uintptr_t)*found;
    }
    struct kept *kept = NULL;
    if (branch->free.count > 0) {
        kept = *(struct kept **)vec_pop(&branch->free);
    } else {
        kept = calloc(1, sizeof(*kept));
        ASSERT(kept != NULL);
        vec_init(&kept->parts, sizeof(uint64_t), PARTS_MAX);
    }
    (void)snprintf(kept->name, sizeof(kept->name), "%s", name);
    map_put(&branch->by_name, hash, (uint64_t)(uintptr_t)kept);
    return kept;
}

static void touch_in(struct branch *branch, const char *name, uint64_t from, uint64_t to)
{
    struct kept *kept = keep(branch, name);
    if (!kept->is_touched) {
        kept->is_touched = true;
        kept->from = from;
        kept->to = to;
        vec_append(&branch->touched, &kept);
    }
    kept->from = from < kept->from ? from : kept->from;
    kept->to = to > kept->to ? to : kept->to;
    if (to == UINT64_MAX) { /* the name may now refer to another file */
        kept->version = 0;
    }
}

/* Marks the bytes from `from` to `to` as possibly changed. A new directory's name ends in a slash,
 * and git has no empty directories. */
static void touch(struct recorded *recorded, const char *name, uint64_t from, uint64_t to)
{
    if (!recorded->is_own && name != NULL && name[0] != '\0' && name[strlen(name) - 1] != '/') {
        touch_in(&recorded->main, name, from, to);
        touch_in(&recorded->durable, name, from, to);
        node_set_add(&recorded->export->awake, recorded->node->index);
    }
}

void export_touch_all(struct recorded *recorded)
{
    const struct branch *const branches[] = {&recorded->main, &recorded->durable};
    const struct map_entry *entry;
    const char *name;
    for (uint32_t i = 0; i < ARRAY_COUNT(branches); i++) {
        for (uint32_t at = 0; (entry = map_next(&branches[i]->by_name, &at));) {
            touch(recorded, ((const struct kept *)(uintptr_t)entry->value)->name, 0, UINT64_MAX);
        }
    }
    for (uint32_t i = 0; (name = disk_list(recorded->node->disk, i)) != NULL; i++) {
        if (!disk_is_from_image(recorded->node->disk, i)) {
            touch(recorded, name, 0, UINT64_MAX);
        }
    }
}

/* Returns the text to which a line about the current event is added. */
static struct text *note(struct recorded *recorded, struct branch *branch)
{
    node_set_add(&recorded->export->awake, recorded->node->index);
    if (branch->events.length > 0) {
        text_add(&branch->events, "\n");
    }
    return &branch->events;
}

static void note_call(struct recorded *recorded, struct branch *branch,
                      const struct disk_call *call)
{
    if (branch->events.length < WORDS_BYTES) {
        const char *cause = cause_of(&recorded->cause, recorded->node);
        text_printf(note(recorded, branch), "%s%s", cause, *cause != '\0' ? ": " : "");
        trace_add_call(&branch->events, call);
    }
}

/* A call begins: the page cache changes now. */
static void on_call(struct disk_filter *filter, struct disk_call *call, uint32_t method_bit)
{
    struct recorded *recorded = (struct recorded *)filter;
    const struct run_spec *spec = recorded->export->world->spec;
    switch (call->method) {
    case DISK_OPEN:
        if ((method_bit & SPEC_IO_DIRECTORY) == 0 && (call->flags & SQ_OPEN_TRUNCATE) == 0) {
            return;
        }
        touch(recorded, call->name, 0, UINT64_MAX);
        break;
    case DISK_WRITE:
        touch(recorded, call->path, call->offset, call->offset + call->size);
        break;
    case DISK_TRUNCATE:
        touch(recorded, call->path, call->offset, UINT64_MAX);
        break;
    case DISK_LINK:
        touch(recorded, call->name_to, 0, UINT64_MAX);
        break;
    case DISK_ALLOCATE:
        touch(recorded, call->name, call->offset, UINT64_MAX);
        break;
    case DISK_RENAME:
        recorded->is_other |= call->name[strlen(call->name) - 1] == '/'; /* a whole directory */
        touch(recorded, call->name_to, 0, UINT64_MAX);
        touch(recorded, call->name, 0, UINT64_MAX);
        break;
    case DISK_REMOVE:
        touch(recorded, call->name, 0, UINT64_MAX);
        break;
    case DISK_SYNC: /* a failed sync may revert pages, and a mapping may have changed */
        if (spec_disk_of(spec, recorded->node->index, recorded->node->world->number)->failed_sync !=
                SPEC_FAILED_REVERTED &&
            (call->inode == NULL || call->inode->window == NULL)) {
            return;
        }
        touch(recorded, call->path, 0, UINT64_MAX);
        break;
    default:
        return;
    }
    note_call(recorded, &recorded->main, call);
}

/* Handles the end of a disk call. */
static void on_called(struct recorded *recorded, const struct disk_call *call)
{
    if (call->method == DISK_SYNC || call->method == DISK_SYNC_DIR) {
        recorded->is_synced = true;
        note_call(recorded, &recorded->durable, call);
    } else if (call->is_rotten) {
        touch(recorded, call->path, call->offset, call->offset + call->size);
        note_call(recorded, &recorded->main, call);
        text_add(&recorded->main.events, ": bit flip");
    }
}

static void on_gauge(struct recorded *recorded, const char *name, uint64_t value)
{
    struct gauge *gauge = NULL;
    for (uint32_t i = 0; i < recorded->gauges.count && gauge == NULL; i++) {
        struct gauge *one = vec_at(&recorded->gauges, i);
        gauge = strcmp(one->name, name) == 0 ? one : NULL;
    }
    if (gauge == NULL) {
        gauge = vec_push(&recorded->gauges);
        (void)snprintf(gauge->name, sizeof(gauge->name), "%s", name);
    }
    gauge->value = value;
    recorded->has_new_gauges = true;
}

static void on_life(struct recorded *recorded, const struct trace_record *record)
{
    trace_add_words(note(recorded, &recorded->main), recorded->export->world, record, NULL);
    trace_add_words(note(recorded, &recorded->durable), recorded->export->world, record, NULL);
    recorded->is_lively = true;
    if (record->word == SQ_LIFE_POWER || record->word == SQ_LIFE_WIPE) {
        recorded->is_other = true;
        recorded->is_synced = true;
        recorded->is_raw = true;
    } else if (record->word == SQ_LIFE_READY) {
        recorded->is_raw = false;
    }
    if (record->word != SQ_LIFE_READY && record->word != SQ_LIFE_PAUSE &&
        record->word != SQ_LIFE_RESUME) {
        recorded->has_new_gauges |= recorded->gauges.count > 0;
        vec_clear(&recorded->gauges); /* the gauges belonged to its process */
    }
}

static void on_record(struct trace_sink *sink, uint64_t number, const struct trace_record *record,
                      const void *subject)
{
    static const uint64_t value_mask = (UINT64_C(1) << 48) - 1;
    struct export *export = (struct export *)sink;
    export->is_on |= number <= 1; /* earlier records end the world's previous run */
    if (!export->is_on || record->node >= export->world->node_count) {
        return;
    }
    struct recorded *recorded = &export->nodes[record->node];
    cause_on_record(&recorded->cause, export->world, record, subject);
    switch (record->kind) {
    case TRACE_LIFE:
        on_life(recorded, record);
        break;
    case TRACE_DISK:
        if (subject != NULL) {
            on_called(recorded, subject);
        }
        break;
    case TRACE_SEEN:
        if (record->word >> 48 == SQ_SEE_GAUGE && subject != NULL) {
            on_gauge(recorded, subject, record->word & value_mask);
        }
        break;
    default:
        break;
    }
}

/* ------------------------------------------------------------------------------------- the run */

static bool run(struct export *export, struct disk_history_place until)
{
    struct world *world = export->world;
    uint64_t before;
    do {
        before = world_event(world);
        world_run(world, until.ns, before < until.event ? before + 1 : before);
        if (interrupt_seen()) {
            return false;
        }
        if (!node_set_is_empty(&export->awake) && !export_take_all(export)) {
            return false;
        }
    } while (world->end == WORLD_RUNNING && world_event(world) > before);
    return true;
}

/* Runs to the start, and makes the existing files the first commit. */
static bool run_to_start(struct export *export)
{
    const struct disk_history_order *order = export->order;
    const int64_t from_ns = order->from_ns < order->until.ns ? order->from_ns : order->until.ns;
    if (from_ns > 0) {
        world_run(export->world, from_ns, order->until.event);
    }
    for (uint32_t i = 0; i < export->world->node_count; i++) {
        struct recorded *recorded = &export->nodes[i];
        if (from_ns > 0) {
            text_clear(&recorded->main.events);
            text_clear(&recorded->durable.events);
            text_add(note(recorded, &recorded->main), "initial contents");
            text_add(note(recorded, &recorded->durable), "initial contents");
        }
        recorded->is_lively = true;
        recorded->is_other = true;
        recorded->is_synced = true;
    }
    return export_take_all(export);
}

static void write_tag(const struct recorded *recorded, const char *commit)
{
    const char *text = recorded->export->order->failure_text;
    fprintf(recorded->import.to, "tag failure\nfrom %s\n", commit);
    export_write_who(recorded, "tagger", "squall");
    git_import_data(&recorded->import, text, strlen(text));
}

static void tag_failure(const struct export *export)
{
    for (uint32_t i = 0; i < export->world->node_count; i++) {
        struct recorded *recorded = &export->nodes[i];
        if (!recorded->is_own && recorded->main.has_commit) {
            write_tag(recorded, "refs/heads/main");
        } else if (!git_bare_tip(recorded->node->disk, recorded->failed)) {
            recorded->failed[0] = '\0';
        }
    }
}

static bool run_all(struct export *export)
{
    const struct disk_history_order *order = export->order;
    if (!run_to_start(export)) {
        return false;
    }
    const bool has_failure = order->failure_text != NULL &&
                             world_event(export->world) <= order->failure.event &&
                             world_now(export->world) <= order->failure.ns;
    if (has_failure) {
        if (!run(export, order->failure)) {
            return false;
        }
        tag_failure(export);
    }
    return run(export, order->until);
}

/* --------------------------------------------------------------------------- setup and teardown */

static void begin_branch(struct branch *branch, const char *name)
{
    branch->name = name;
    map_init(&branch->by_name);
    vec_init(&branch->touched, sizeof(struct kept *), FILES_MAX);
    vec_init(&branch->free, sizeof(struct kept *), FILES_MAX);
}

static void release_kept(struct kept *kept)
{
    vec_release(&kept->parts);
    free(kept);
}

static void release_branch(struct branch *branch)
{
    const struct map_entry *entry;
    for (uint32_t at = 0; (entry = map_next(&branch->by_name, &at));) {
        release_kept((struct kept *)(uintptr_t)entry->value);
    }
    while (branch->free.count > 0) {
        release_kept(*(struct kept **)vec_pop(&branch->free));
    }
    text_release(&branch->events);
    vec_release(&branch->free);
    vec_release(&branch->touched);
    map_release(&branch->by_name);
}

/* Begins the run. The listeners are attached first, because the nodes boot immediately. */
static void listen(struct export *export, const struct seed_request *run)
{
    struct world *world = export->world;
    const uint32_t count = run->spec->node_count;
    export->nodes = calloc(count, sizeof(*export->nodes));
    ASSERT(export->nodes != NULL);
    for (uint32_t i = 0; i < count; i++) {
        struct recorded *recorded = &export->nodes[i];
        recorded->export = export;
        recorded->node = &world->nodes[i];
        recorded->filter.apply = on_call;
        begin_branch(&recorded->main, "main");
        begin_branch(&recorded->durable, "durable");
        recorded->durable.is_durable = true;
        cause_init(&recorded->cause);
        vec_init(&recorded->gauges, sizeof(struct gauge), GAUGES_MAX);
    }
    export->sink.on_record = on_record;
    trace_sink_add(&world->trace, &export->sink);
    seed_run_begin(run);
    for (uint32_t i = 0; i < count; i++) {
        disk_filter_add(world->nodes[i].disk, &export->nodes[i].filter);
    }
}

static bool make_repositories(const struct export *export, const char *folder)
{
    bool is_fine = directory_create(folder, 0777, export->err);
    for (uint32_t i = 0; i < export->world->node_count && is_fine; i++) {
        struct recorded *recorded = &export->nodes[i];
        char path[PATH_MAX];
        (void)snprintf(path, sizeof(path), "%.3000s/%.200s.git", folder, recorded->node->env.name);
        is_fine = git_import_begin(&recorded->import, path, export->err);
    }
    return is_fine;
}

/* Tags the failure in the node's own repository, unless that commit no longer exists. */
static bool tag_own(struct recorded *recorded, const char *folder)
{
    struct err *err = recorded->export->err;
    char object[PATH_MAX];
    (void)snprintf(object, sizeof(object), "%.3500s/objects/%.2s/%s", folder, recorded->failed,
                   recorded->failed + 2);
    if (recorded->failed[0] == '\0' || access(object, R_OK) != 0) {
        return true;
    }
    if (!git_import_resume(&recorded->import, folder, err)) {
        return false;
    }
    write_tag(recorded, recorded->failed);
    return git_import_end(&recorded->import, err);
}

/* Replaces a node's generated repository with the one that its process keeps. */
static bool copy_own(const struct export *export, const char *folder)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < export->world->node_count && is_fine; i++) {
        struct recorded *recorded = &export->nodes[i];
        if (recorded->is_own && git_bare_is_on(recorded->node->disk)) {
            char path[PATH_MAX];
            (void)snprintf(path, sizeof(path), "%.3000s/%.200s.git", folder,
                           recorded->node->env.name);
            is_fine = git_import_end(&recorded->import, export->err);
            directory_remove(path);
            is_fine = is_fine && git_bare_copy(recorded->node->disk, path, export->err) &&
                      tag_own(recorded, path);
            git_import_prune(path);
            if (is_fine && recorded->is_raw) {
                printf("  %s has not restarted since its power loss, so git may report its "
                       "repository as corrupt\n",
                       recorded->node->env.name);
            }
        }
    }
    return is_fine;
}

static bool end(struct export *export)
{
    struct world *world = export->world;
    bool is_fine = true;
    trace_sink_remove(&world->trace, &export->sink);
    for (uint32_t i = 0; i < world->node_count; i++) {
        struct recorded *recorded = &export->nodes[i];
        disk_filter_remove(recorded->node->disk, &recorded->filter);
        if (interrupt_seen()) {
            git_import_give_up(&recorded->import);
        }
        is_fine = git_import_end(&recorded->import, export->err) && is_fine;
        release_branch(&recorded->main);
        release_branch(&recorded->durable);
        vec_release(&recorded->gauges);
        cause_release(&recorded->cause);
    }
    text_release(&export->path);
    free(export->nodes);
    return is_fine;
}

bool disk_history_is_free(const char *folder, struct err *err)
{
    uint32_t count = 0;
    DIR *stream = opendir(folder);
    if (stream == NULL) {
        return errno == ENOENT ||
               err_input(err, MISTAKE_UNWRITABLE_FILE, "cannot write repositories to '%s': %s",
                         folder, strerror(errno));
    }
    while (readdir(stream) != NULL) {
        count++;
    }
    closedir(stream);
    return count <= 2 || err_input(err, MISTAKE_PROTECTED_FILE,
                                   "'%s' is not empty. Choose a new directory for the repositories",
                                   folder); /* `.` and `..` */
}

bool disk_history_write(const struct seed_request *run, const struct disk_history_order *order,
                        struct err *err)
{
    char unfinished[PATH_MAX];
    size_t length = strlen(order->folder);
    while (length > 1 && order->folder[length - 1] == '/') {
        length--;
    }
    (void)snprintf(unfinished, sizeof(unfinished), "%.*s.unfinished-%d", (int)length, order->folder,
                   (int)getpid());
    struct export *export = calloc(1, sizeof(*export));
    ASSERT(export != NULL);
    export->world = run->runner->world;
    export->order = order;
    export->err = err;
    struct interrupt interrupt;
    void (*const on_pipe)(int) = signal(SIGPIPE, SIG_IGN);
    listen(export, run);
    interrupt_heed(&interrupt); /* it replaces the handler that the run has just set */
    bool is_fine =
        make_repositories(export, unfinished) && run_all(export) && copy_own(export, unfinished);
    struct err ending = {0};
    export->err = is_fine ? err : &ending; /* the first error is reported */
    is_fine = end(export) && is_fine;
    if (is_fine && rename(unfinished, order->folder) != 0) {
        is_fine = err_system(err, MISTAKE_UNWRITABLE_FILE, "cannot create directory '%s': %s",
                             order->folder, strerror(errno));
    }
    if (is_fine) {
        printf("  its disks: git clone %s/%s.git\n", order->folder,
               export->world->nodes[0].env.name);
    } else {
        directory_remove(unfinished);
    }
    free(export);
    signal(SIGPIPE, on_pipe);
    interrupt_restore(&interrupt);
    return is_fine;
}
