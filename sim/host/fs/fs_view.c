/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A plugin's mappings of files. A view maps a window (fs_map.c) over a block of the node's heap, so
 * its address is the same in every run. Unmapping puts anonymous memory back in its place. */
#include "sim/host/fs/fs_state.h"

#include "sim/base/base.h"

#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

static thread_local bool are_guards_allowed;
static thread_local bool are_guards_banned;

/* The host's pages may be larger than the simulated disk's. A plugin sees the host's size. */
static size_t page_bytes(void)
{
    return (size_t)sysconf(_SC_PAGESIZE);
}

static struct fs_view *view_at(const struct fs *fs, uint32_t index)
{
    return vec_at(&fs->views, index);
}

static size_t whole_pages(size_t size)
{
    return (size + page_bytes() - 1) / page_bytes() * page_bytes();
}

static void require(const void *mapped)
{
    if (mapped == MAP_FAILED) {
        machine_refused("cannot map a file of a plugin: %s", strerror(errno));
    }
}

/* --------------------------------------------------------------------------------------- guards */

void fs_view_allow_guards(void)
{
    are_guards_allowed = true;
}

static bool protect(struct fs_range range, int protection)
{
    return mprotect((void *)(uintptr_t)range.start, range.end - range.start, protection) == 0;
}

static struct fs_range range_of(const void *start, size_t size)
{
    return (struct fs_range){(uintptr_t)start, (uintptr_t)start + size};
}

void fs_view_ban_guards(void)
{
    are_guards_banned = true;
}

bool fs_view_handle_fault(const void *address)
{
    const struct fs *fs = fs_first();
    while (fs != NULL && (fs->guards == NULL || !fs_guard_open(fs->guards, range_of(address, 1)))) {
        fs = fs->next;
    }
    return fs != NULL;
}

static void guard(struct fs *fs, const struct fs_view *view)
{
    struct fs_stores *stores = view->file->inode->window->stores;
    if (stores == NULL || !are_guards_allowed || are_guards_banned) {
        return;
    }
    if (fs->guards == NULL) {
        fs->guards = malloc(sizeof(*fs->guards));
        ASSERT(fs->guards != NULL);
        memset(fs->guards, 0, offsetof(struct fs_guards, guard));
        fs->guards->protect = protect;
    }
    fs_guard_add(fs->guards, (struct fs_guard){.range = range_of(view->start, view->size),
                                               .offset = (uint64_t)view->offset,
                                               .stores = stores,
                                               .protection = view->protection});
}

/* A view has at most one guard. */
static bool take_guard(const struct fs *fs, struct fs_range range, struct fs_guard *part)
{
    return fs->guards != NULL && fs_guard_take(fs->guards, range, part);
}

/* ---------------------------------------------------------------------------------------- views */

static void show(const struct fs_view *view)
{
    ASSERT(view->file->inode->window != NULL);
    require(mmap(view->start, view->size, view->protection,
                 MAP_FIXED | MAP_NORESERVE | (view->is_shared ? MAP_SHARED : MAP_PRIVATE),
                 view->file->inode->window->memory, view->offset));
}

static void hide(const struct fs *fs, void *start, size_t size)
{
    struct fs_guard part;
    (void)take_guard(fs, range_of(start, size), &part);
    ASSERT((uintptr_t)start % page_bytes() == 0 && size % page_bytes() == 0);
    require(mmap(start, size, PROT_READ | PROT_WRITE,
                 MAP_FIXED | MAP_NORESERVE | MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
}

/* fs->views.count: the address is in no view. */
static uint32_t find(const struct fs *fs, const void *address)
{
    uint32_t i = 0;
    while (i < fs->views.count &&
           (uintptr_t)address - (uintptr_t)view_at(fs, i)->start >= view_at(fs, i)->size) {
        i++;
    }
    return i;
}

int fs_view_map(struct sq_env *env, const struct fs_call *call, void **address)
{
    struct fs *fs = node_of(env)->fs;
    fs_call(env, &(struct fs_call){.op = FS_HOLD, .file = call->file});
    const bool is_aligned = call->offset >= 0 && (size_t)call->offset % page_bytes() == 0;
    const int64_t result = !is_aligned ? -EINVAL : fs_call(env, call);
    if (result < 0) {
        fs_call(env, &(struct fs_call){.op = FS_CLOSE, .file = call->file});
        return (int)result;
    }
    struct fs_view view = {.size = whole_pages((size_t)call->size),
                           .file = *(struct fs_file **)vec_at(&fs->files, call->file),
                           .offset = call->offset,
                           .protection = (int)call->mode,
                           .is_shared = (call->flags & MAP_TYPE) != MAP_PRIVATE};
    /* mprotect(2) is not simulated, so it could make any shared view writable. */
    const bool may_store = view.is_shared && fs_is_writable(view.file);
    if (may_store && !fs_map_may_store(call)) {
        fs_map_add_writer(fs, view.file->inode->window);
    }
    view.block = env->mem->alloc(env, view.size + page_bytes());
    view.start = (char *)view.block + (page_bytes() - (uintptr_t)view.block % page_bytes());
    show(&view);
    if (may_store) {
        guard(fs, &view);
    }
    vec_append(&fs->views, &view);
    *address = view.start;
    return 0;
}

/* A view shrinks if its start or end is unmapped. A hole in its middle stays mapped. */
int fs_view_unmap(struct sq_env *env, void *address, size_t size)
{
    struct fs *fs = node_of(env)->fs;
    const uint32_t index = fs == NULL ? 0 : find(fs, address);
    if (fs == NULL || index == fs->views.count) {
        return 1;
    }
    if (size == 0 || (uintptr_t)address % page_bytes() != 0) {
        return -EINVAL;
    }
    struct fs_view *view = view_at(fs, index);
    const size_t before = (size_t)((char *)address - view->start);
    if (size > view->size - before || whole_pages(size) == view->size - before) {
        hide(fs, address, view->size - before);
        view->size = before;
    } else if (before == 0) {
        hide(fs, address, whole_pages(size));
        view->start += whole_pages(size);
        view->offset += (int64_t)whole_pages(size);
        view->size -= whole_pages(size);
    }
    if (view->size == 0) {
        const struct fs_view gone = *view;
        *view = *(struct fs_view *)vec_pop(&fs->views);
        env->mem->free(env, gone.block);
        fs_file_release(fs, gone.file);
    }
    return 0;
}

int fs_view_sync(struct sq_env *env, const void *address, size_t size, int flags)
{
    const struct fs *fs = node_of(env)->fs;
    const uint32_t index = fs == NULL ? 0 : find(fs, address);
    if (fs == NULL || index == fs->views.count) {
        return 1;
    }
    const struct fs_view *view = view_at(fs, index);
    const size_t before = (size_t)((const char *)address - view->start);
    if (before % page_bytes() != 0 || (flags & ~(MS_ASYNC | MS_SYNC | MS_INVALIDATE)) != 0 ||
        (flags & (MS_ASYNC | MS_SYNC)) == (MS_ASYNC | MS_SYNC)) {
        return -EINVAL;
    }
    if ((flags & MS_SYNC) == 0 || !view->is_shared || size == 0) {
        return 0;
    }
    const size_t rest = view->size - before;
    return (int)fs_call(env, &(struct fs_call){.op = FS_MAP_SYNC,
                                               .inode = view->file->inode->serial,
                                               .offset = view->offset + (int64_t)before,
                                               .size = (int64_t)(size < rest ? size : rest)});
}

/* A private view keeps its old window, and with it the pages that the plugin has changed. */
void fs_view_renew(const struct fs *fs)
{
    for (uint32_t i = 0; i < fs->views.count; i++) {
        const struct fs_view *view = view_at(fs, i);
        struct fs_guard part;
        const bool is_guarded = take_guard(fs, range_of(view->start, view->size), &part);
        if (view->is_shared) {
            show(view);
        }
        if (is_guarded) {
            fs_guard_restore(fs->guards, part);
        }
    }
}

void fs_view_end(struct fs *fs)
{
    while (fs->views.count > 0) {
        const struct fs_view *view = vec_pop(&fs->views);
        hide(fs, view->start, view->size);
    }
    free(fs->guards);
    fs->guards = NULL;
}
