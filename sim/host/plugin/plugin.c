/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * dlopen with all symbols resolved at once, so that a missing one is an error here and not in the
 * middle of a run. A pointer of a table that is not there yet is no symbol: what a plug-in of a
 * newer header would find behind the end of an older squall's tables is garbage, and only its
 * version tells. */
#include "sim/host/plugin/plugin.h"

#include "sim/base/architecture.h"
#include "sim/base/arena.h"
#include "sim/base/host_view.h"
#include "sim/base/vec.h"
#include "sim/host/plugin/foreign_calls.h"
#include "sim/host/plugin/load_address.h"
#include "sim/host/plugin/plugin_memory.h"
#include "sim/host/plugin/plugin_output.h"
#include "sim/host/plugin/shared_objects.h"
#include "sim/migrate/plugin.h"

#include <assert.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <link.h>
#include <stddef.h>
#include <string.h>
#include <unistd.h>

struct plugin {
    const struct sq_model *table; /* in the plug-in, where it may be a static variable */
    const struct sq_model *model; /* its copy */
    const struct sq_model *(*entry)(void);
    struct statics *statics;
    const char *const *foreign_calls;
    bool is_on_sqlite;
};

static struct vec plugins; /* struct plugin */

/* NULL: the model is built in. */
static const struct plugin *find(const struct sq_model *model)
{
    for (uint32_t i = 0; i < plugins.count; i++) {
        const struct plugin *plugin = vec_at(&plugins, i);
        if (plugin->model == model || plugin->table == model) {
            return plugin;
        }
    }
    return NULL;
}

bool plugin_is_any_loaded(void)
{
    return plugins.count > 0;
}

bool plugin_has_model(const struct sq_model *model)
{
    return find(model) != NULL;
}

struct statics *plugin_statics(const struct sq_model *model)
{
    const struct plugin *plugin = find(model);
    return plugin == NULL ? NULL : plugin->statics;
}

const char *const *plugin_foreign_calls(const struct sq_model *model)
{
    static const char *const none[] = {NULL};
    const struct plugin *plugin = find(model);
    return plugin == NULL ? none : plugin->foreign_calls;
}

bool plugin_is_on_sqlite(const struct sq_model *model)
{
    const struct plugin *plugin = find(model);
    return plugin != NULL && plugin->is_on_sqlite;
}

void plugin_begin(const struct sq_model *model)
{
    const struct plugin *plugin = find(model);
    if (plugin != NULL && statics_construct(plugin->statics)) {
        plugin->entry();
    }
}

/* It has just been loaded. */
static void add(struct plugin plugin)
{
    plugin.foreign_calls = foreign_calls_find(&plugin.is_on_sqlite);
    plugin_memory_redirect();
    plugin_output_redirect();
    plugin.statics = statics_new(plugin.model->prepare == NULL);
    vec_append(&plugins, &plugin);
}

static bool check_members(const struct sq_model *model, const char *path, struct err *err)
{
    if (model->name == NULL || model->boot == NULL) {
        return err_set(err, ERR_INPUT,
                       "plugin '%s': the model needs at least a name and a boot function", path);
    }
    for (uint32_t i = 0; i < model->option_count; i++) {
        if (model->options == NULL || model->options[i].name == NULL) {
            return err_set(err, ERR_INPUT, "plugin '%s': its option %u has no name", path, i + 1);
        }
    }
    for (uint32_t i = 0; i < model->signal_count; i++) {
        if (model->signals == NULL || model->signals[i].name == NULL) {
            return err_set(err, ERR_INPUT, "plugin '%s': its signal %u has no name", path, i + 1);
        }
    }
    for (uint32_t i = 0; i < model->name_count; i++) {
        if (model->names[i].name == NULL || model->names[i].kind > SQ_NAME_INVARIANT) {
            return err_set(err, ERR_INPUT,
                           "plugin '%s': entry %u of its names table has no name or no kind", path,
                           i + 1);
        }
    }
    return true;
}

const struct sq_model *plugin_copy(const struct sq_model *table, const char *path,
                                   struct arena *arena, struct err *err)
{
    if (table == NULL) {
        err_set(err, ERR_INPUT, "plugin '%s': " SQ_PLUGIN_SYMBOL "() returned NULL", path);
        return NULL;
    }
    if (!migrate_check_interface(table->abi_version, path, err)) {
        return NULL;
    }
    const struct sq_model *model = migrate_model(table, arena);
    if (model == NULL) {
        err_set(err, ERR_INPUT,
                "plugin '%s': its struct sq_model has the wrong size %u; rebuild it", path,
                table->size);
    }
    return model != NULL && check_members(model, path, err) ? model : NULL;
}

/* The libraries that a plugin has brought follow it in the dynamic linker's list. */
static void note_libraries(void *object)
{
    struct link_map *map = NULL;
    if (dlinfo(object, RTLD_DI_LINKMAP, (void *)&map) == 0) {
        for (map = map->l_next; map != NULL; map = map->l_next) {
            host_view_note(HOST_READ, map->l_name);
        }
    }
}

/* dlopen(3) reports a file of another architecture as missing. */
static void explain_failure(const char *path, const char *real, struct err *err)
{
    Elf64_Ehdr header = {0};
    const int file = open(real, O_RDONLY | O_CLOEXEC);
    const bool is_elf = file >= 0 && read(file, &header, sizeof(header)) == sizeof(header) &&
                        memcmp(header.e_ident, ELFMAG, SELFMAG) == 0;
    const struct architecture *other = is_elf ? architecture_of_elf(header.e_machine) : NULL;
    if (file >= 0) {
        close(file);
    }
    if (other != NULL && other != architecture_own()) {
        err_set(err, ERR_INPUT, "plugin '%s' is built for %s. Compile it for %s", path, other->name,
                architecture_own()->name);
    } else {
        err_set(err, ERR_INPUT, "cannot load plugin '%s': %s", path, dlerror());
    }
}

void *plugin_open(const char *path, const char *symbol, struct err *err)
{
    const char *real = host_view_read(path);
    if (access(real, R_OK) != 0) {
        err_set(err, ERR_INPUT, "cannot read plugin '%s'", path);
        return NULL;
    }
    void *object = dlopen(real, RTLD_NOW | RTLD_LOCAL | RTLD_NOLOAD);
    if (object == NULL) { /* reserving the address takes hundreds of system calls */
        struct load_address address;
        load_address_init(&address, path);
        object = dlopen(real, RTLD_NOW | RTLD_LOCAL);
        load_address_release(&address);
    }
    if (object == NULL) {
        explain_failure(path, real, err);
        return NULL;
    }
    note_libraries(object);
    void *found = dlsym(object, symbol);
    if (found == NULL) {
        err_set(err, ERR_INPUT, "plugin '%s' does not export %s()", path, symbol);
        dlclose(object);
    }
    return found;
}

const struct sq_model *plugin_load(const char *path, struct err *err)
{
    const struct sq_model *(*entry)(void) = NULL;
    shared_objects_remember();
    void *symbol = plugin_open(path, SQ_PLUGIN_SYMBOL, err);
    if (symbol == NULL) {
        return NULL;
    }
    static_assert(sizeof(entry) == sizeof(symbol), "POSIX: a function pointer fits a data pointer");
    memcpy(&entry, &symbol, sizeof(entry));
    const struct sq_model *table = entry();
    if (find(table) != NULL) {
        return find(table)->model;
    }
    static struct arena copies;
    if (plugins.item_size == 0) {
        arena_init(&copies);
        vec_init(&plugins, sizeof(struct plugin), UINT32_MAX);
    }
    const struct sq_model *model = plugin_copy(table, path, &copies, err);
    if (model != NULL) {
        add((struct plugin){.table = table, .model = model, .entry = entry});
    }
    return model;
}
