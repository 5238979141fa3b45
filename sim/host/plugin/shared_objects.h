/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Shared objects loaded with plugins: the plugins themselves, and the libraries that squall had not
 * already loaded. The unwinder (libgcc_s) is excluded, because the data that it caches about code
 * is valid for all processes. */
#ifndef SQUALL_SIM_SHARED_OBJECTS_H
#define SQUALL_SIM_SHARED_OBJECTS_H

#include <link.h>

struct object {
    const struct dl_phdr_info *info;
    bool is_new;     /* loaded with the most recent plugin */
    bool is_runtime; /* libstdc++ */
};

/* A relocation: a slot in which the linker stored an address that it looked up by name. */
struct reference {
    const char *name;
    void **place; /* may be in memory that is now read-only: see shared_objects_protected */
    void *own;    /* the object's own definition of that name; NULL: none */
};

/* Records the objects that are already loaded. Call it before loading a plugin. */
void shared_objects_remember(void);
void shared_objects_each(void (*visit)(void *context, const struct object *object), void *context);
void shared_objects_each_reference(const struct object *object,
                                   void (*visit)(void *context, const struct reference *reference),
                                   void *context);
/* Visits all references of the objects loaded with the most recent plugin. `visit` may modify each
 * reference. `object` is a struct object. */
void shared_objects_change(void (*visit)(void *object, const struct reference *reference));
/* Reads the initial contents of the object's writable memory: as the linker left it, before any of
 * the object's code ran. The `size` bytes from `start` must be in one segment. False: the contents
 * are unknown. */
bool shared_objects_read_fresh(const struct object *object, const char *start, char *fresh,
                               size_t size);
/* Runs the object's constructors on the current fiber. */
void shared_objects_construct(const struct dl_phdr_info *info);
/* Finds the whole pages that the linker made read-only after relocation. False: there are none. */
bool shared_objects_protected(const struct object *object, char **start, char **end);

#endif
