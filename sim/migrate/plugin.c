/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/migrate/plugin.h"

#include "sim/base/host_view.h"

constexpr uint32_t INTERFACE_OLDEST = 18;
constexpr uint32_t INTERFACE_OLDEST_BUNDLED = 2;

bool migrate_check_interface(uint32_t version, const char *path, struct err *err)
{
    const uint32_t oldest = host_view_is_rooted() ? INTERFACE_OLDEST_BUNDLED : INTERFACE_OLDEST;
    return (version >= oldest && version <= SQ_ABI_VERSION) ||
           err_set(err, ERR_INPUT,
                   "plugin '%s' was built for ABI version %u, but this squall loads versions %u to "
                   "%u; rebuild it with this squall's headers",
                   path, version, oldest, SQ_ABI_VERSION);
}

const struct sq_model *migrate_model(const struct sq_model *model, struct arena *arena)
{
    const uint32_t version = model->abi_version;
    const size_t size = version < 4    ? offsetof(struct sq_model, signals)
                        : version < 9  ? offsetof(struct sq_model, describe)
                        : version < 14 ? offsetof(struct sq_model, end)
                        : version < 18 ? offsetof(struct sq_model, fault_model)
                                       : sizeof(*model);
    if (model->size != size) {
        return nullptr;
    }
    struct sq_model *copy = arena_alloc(arena, sizeof(*copy));
    memcpy(copy, model, size);
    /* A member of version 9 lies in the table of version 4, where it was padding. */
    copy->steps = version >= 9 ? copy->steps : 0;
    copy->name_count = copy->names != nullptr ? copy->name_count : 0;
    return copy;
}

bool migrate_has_priority(const struct sq_model *model)
{
    return model->abi_version >= 5;
}
