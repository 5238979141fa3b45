/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The ways out of /proc and /sys in a container: `..`, and the links in /proc/PID. The host's
 * kernel must follow none of them, because they would lead to its own files. */
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/fs/file.h"

#define NUMBER_MAX 100000000

bool path_is_of_kernel(const char *text)
{
    return mount_after(text, "proc") != NULL || mount_after(text, "sys") != NULL;
}

/* Reads a component that is a number. Returns what follows it, or NULL. */
static const char *after_number(const char *at, int32_t *number)
{
    const char *first = at != NULL ? mount_skip_separators(at) : "";
    for (*number = 0, at = first; *at >= '0' && *at <= '9' && *number < NUMBER_MAX; at++) {
        *number = *number * 10 + (*at - '0');
    }
    return at > first && (*at == '/' || *at == '\0') ? at : NULL;
}

/* Reads /proc/PID of a live process. Returns what follows it, or NULL. */
static const char *after_process(const char *text, uint32_t *process)
{
    const char *at = mount_after(text, "proc");
    const char *own = mount_after(at, "self");
    int32_t number = 0;
    own = own != NULL ? own : mount_after(at, "thread-self");
    at = own != NULL ? own : after_number(at, &number);
    *process = own != NULL ? process_self() : task_find_process(number);
    if (at == NULL || *process == SHM_PROCESSES || shm->process[*process].state != PROCESS_LIVE) {
        return NULL;
    }
    const char *in_thread = after_number(mount_after(at, "task"), &number);
    return in_thread != NULL ? in_thread : at;
}

/* Points the path at the target of `cwd` or `fd/N`. Returns what follows the link, or NULL. */
static const char *follow_description(struct path *path, const char *at, uint32_t process)
{
    int32_t file = 0;
    const char *rest = mount_after(at, "cwd");
    if (rest != NULL) {
        path_of_directory(path, process);
        return rest;
    }
    rest = after_number(mount_after(at, "fd"), &file);
    const uint32_t index =
        rest != NULL && file < SHM_FILES ? shm->net.fd.descriptor[process][file].description : 0;
    if (index == 0) {
        return NULL; /* it is closed, or it is a memfd */
    }
    path_of_description(path, &shm->net.fd.description[index]);
    return rest;
}

/* Removes the first `..` and the component before it. NULL: the path has no `..`. */
static const char *remove_parent(struct path *path, const char *text)
{
    const char *previous = text;
    for (const char *at = mount_skip_separators(text); *at != '\0';) {
        const char *rest = mount_after(at, "..");
        if (rest != NULL) {
            const size_t length = (size_t)(previous - text);
            memmove(path->buffer, text, length);
            memmove(path->buffer + length, rest, strlen(rest) + 1);
            return path->buffer;
        }
        previous = at;
        at = mount_skip_separators(at + strcspn(at, "/"));
    }
    return NULL;
}

const char *path_follow_proc(struct path *path, const char *text, const char **rest)
{
    SHM_ASSERT(shm->has_image);
    while (path_is_of_kernel(text)) {
        uint32_t process = 0;
        const char *at = after_process(text, &process);
        const char *in_root = mount_after(at, "root");
        const char *after_program = mount_after(at, "exe");
        *rest = follow_description(path, at, process);
        if (*rest != NULL) {
            return NULL;
        }
        if (after_program != NULL && after_program[0] == '\0') {
            return shm->process[process].program;
        }
        const char *next = in_root == NULL      ? remove_parent(path, text)
                           : in_root[0] != '\0' ? in_root
                                                : "/";
        if (next == NULL) {
            break;
        }
        text = next;
    }
    return text;
}
