/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/program_memory.h"

#include "sim/base/order.h"
#include "sim/host/program/networks.h"
#include "sim/host/program/program_options.h"
#include "sim/spec/pod.h"

/* As PodLimits in Kubernetes. An init container runs together with the sidecars that precede it. */
uint64_t program_memory_pod_limit(struct sq_env *env)
{
    uint64_t app_bytes = 0;
    uint64_t sidecar_bytes = 0;
    uint64_t init_bytes = 0;
    struct sq_env *other = NULL;
    for (uint32_t i = 0; (other = networks_container(env, env->self, i)) != NULL; i++) {
        const struct spec_program *options = program_options(other);
        const uint64_t bytes = (uint64_t)options->memory_limit_bytes;
        if (bytes == 0 || options->pod[0] == '\0') {
            return 0;
        }
        if (options->container == SPEC_CONTAINER_INIT) {
            init_bytes = max_u64(init_bytes, sidecar_bytes + bytes);
        }
        sidecar_bytes += options->container == SPEC_CONTAINER_SIDECAR ? bytes : 0;
        app_bytes += options->container == SPEC_CONTAINER_APP ? bytes : 0;
    }
    return max_u64(init_bytes, app_bytes + sidecar_bytes);
}
