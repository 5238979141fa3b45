/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Queries the dynamic linker for the loaded files and their dependencies. The C library and
 * squall's other own dependencies are not code under test. libraft, SQLite and libdqlite always
 * are, whichever file loaded them. Libraries that a plugin opens with dlopen are not detected. */
#include "sim/worker/software/code_hash.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"

#include <dlfcn.h>
#include <link.h>
#include <stdio.h>
#include <string.h>

#define OBJECTS_MAX 256

/* Libraries that are code under test, and the word for them in the version of a built-in model. */
static const struct {
    const char *file;
    const char *word;
} libraries[] = {
    {"libraft.so", "libraft"}, {"libsqlite3.so", "sqlite"}, {"libdqlite.so", "dqlite"}};

/* A loaded file and all its dependencies, in the order in which they are named. */
struct objects {
    const struct link_map *items[OBJECTS_MAX];
    uint32_t count;
};

static bool has(const struct objects *objects, const struct link_map *object)
{
    for (uint32_t i = 0; i < objects->count; i++) {
        if (objects->items[i] == object) {
            return true;
        }
    }
    return false;
}

static void add(struct objects *objects, const char *name)
{
    void *handle = dlopen(name, RTLD_LAZY | RTLD_NOLOAD);
    struct link_map *object = NULL;
    if (handle == NULL) {
        return;
    }
    if (dlinfo(handle, RTLD_DI_LINKMAP, &object) == 0 && !has(objects, object) &&
        objects->count < OBJECTS_MAX) {
        objects->items[objects->count++] = object;
    }
    dlclose(handle);
}

static void add_needed(struct objects *objects, const struct link_map *object)
{
    const char *strings = NULL;
    for (const ElfW(Dyn) *entry = object->l_ld; entry->d_tag != DT_NULL; entry++) {
        if (entry->d_tag == DT_STRTAB) {
            strings = (const char *)entry->d_un.d_ptr; /* the linker has added its address */
        }
    }
    for (const ElfW(Dyn) *entry = object->l_ld; entry->d_tag != DT_NULL; entry++) {
        if (entry->d_tag == DT_NEEDED && strings != NULL) {
            add(objects, strings + entry->d_un.d_val);
        }
    }
}

/* `name` is the linker's name of the object, or NULL for the program. */
static void find_objects(struct objects *objects, const char *name)
{
    objects->count = 0;
    add(objects, name);
    for (uint32_t i = 0; i < objects->count; i++) {
        add_needed(objects, objects->items[i]);
    }
}

/* Is the object a library under test? If `version` is given, only that model's libraries count. */
static bool is_library(const struct link_map *object, const char *version)
{
    const char *slash = strrchr(object->l_name, '/');
    const char *file = slash == NULL ? object->l_name : slash + 1;
    for (uint32_t i = 0; i < ARRAY_COUNT(libraries); i++) {
        if (strncmp(file, libraries[i].file, strlen(libraries[i].file)) == 0) {
            return version == NULL || strstr(version, libraries[i].word) != NULL;
        }
    }
    return false;
}

uint64_t code_hash_file(const char *path)
{
    char chunk[16384];
    uint64_t hash = 0;
    FILE *file = fopen(path, "rb");
    if (file == NULL) {
        return 0;
    }
    for (size_t got = fread(chunk, 1, sizeof(chunk), file); got > 0;
         got = fread(chunk, 1, sizeof(chunk), file)) {
        hash = hash_mix(hash, hash_bytes(chunk, got));
    }
    fclose(file);
    return hash;
}

/* The file that a function is in; "": the program. */
static const char *file_of(const void *address)
{
    struct link_map *object = NULL;
    Dl_info info;
    const bool is_found = dladdr1(address, &info, (void **)&object, RTLD_DL_LINKMAP) != 0;
    return is_found && object != NULL ? object->l_name : "";
}

/* `version` is that of a built-in model. */
static uint64_t hash_code(const void *address, const char *version)
{
    struct objects program;
    struct objects own;
    const char *file = file_of(address);
    const bool is_plugin = file[0] != '\0';
    uint64_t hash = 0;
    find_objects(&program, NULL);
    find_objects(&own, is_plugin ? file : NULL);
    for (uint32_t i = 0; i < own.count; i++) {
        const struct link_map *object = own.items[i];
        if (is_library(object, is_plugin ? NULL : version) ||
            (is_plugin && !has(&program, object))) {
            hash = hash_mix(hash, code_hash_file(object->l_name));
        }
    }
    return hash;
}

uint64_t code_hash(const struct sq_model *model)
{
    void *address = NULL;
    ASSERT(model != NULL);
    ASSERT(model->boot != NULL);
    memcpy(&address, &model->boot, sizeof(address));
    return hash_code(address, model->version);
}

uint64_t code_hash_of_checker(const struct sq_checker *checker)
{
    void *address = NULL;
    ASSERT(checker != NULL);
    memcpy(&address, &checker->begin, sizeof(address));
    return hash_code(address, "");
}
