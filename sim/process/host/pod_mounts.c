/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/host/pod_mounts.h"

#include "sim/base/base.h"
#include "sim/host/program/program_options.h"
#include "sim/process/host/mount_options.h"
#include "sim/spec/program_pod.h"

#include <limits.h>
#include <resolv.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#define PROJECTED "projected:"
#define HOST_PATH SPEC_SHARED_CLAIM "host_" /* Kubernetes does not apply fsGroup to it */
#define FILE_MODE 0644

enum fs_pod_kind pod_mounts_kind(const char *source)
{
    static const char *const prefixes[] = {[FS_POD_CLAIM] = "claim:",
                                           [FS_POD_SHARED_CLAIM] = SPEC_SHARED_CLAIM,
                                           [FS_POD_EMPTY] = "pod:",
                                           [FS_POD_PROJECTED] = PROJECTED};
    for (uint32_t kind = FS_POD_NONE + 1; kind < ARRAY_COUNT(prefixes); kind++) {
        if (strncmp(source, prefixes[kind], strlen(prefixes[kind])) == 0) {
            return (enum fs_pod_kind)kind;
        }
    }
    return FS_POD_NONE;
}

/* ------------------------------------------------------------------------------ projected files */

struct file_options {
    uint32_t mode;
    bool is_base64;
};

/* Applies a value of `volumeFileOptions`, which may be NULL. False: it is invalid. */
static bool read_file_options(const char *text, struct file_options *file)
{
    for (text = text != NULL ? text : ""; *(text += strspn(text, ", ")) != '\0';) {
        const size_t length = strcspn(text, ", ");
        const size_t digits = strncmp(text, "mode=", 5) == 0 ? strspn(text + 5, "01234567") : 0;
        if (length == 6 && strncmp(text, "base64", length) == 0) {
            file->is_base64 = true;
        } else if (digits > 0 && length == 5 + digits && strtoul(text + 5, NULL, 8) <= 0777) {
            file->mode = (uint32_t)strtoul(text + 5, NULL, 8);
        } else {
            return false;
        }
        text += length;
    }
    return true;
}

/* True if `path` is `directory`, a slash and more. */
static bool is_inside(const char *path, const char *directory)
{
    return strncmp(path, directory, strlen(directory)) == 0 && path[strlen(directory)] == '/';
}

static struct file_options options_of(const struct spec_program *options, const char *name)
{
    const struct spec_entries all = options->volume_file_options;
    struct file_options file = {.mode = FILE_MODE};
    for (uint32_t i = 0; i < all.count; i++) {
        (void)read_file_options(is_inside(name, all.items[i].name) ? all.items[i].text : NULL,
                                &file);
    }
    (void)read_file_options(spec_find_entry(all, name), &file);
    return file;
}

static void find_files(struct sq_env *env, const char *volume, struct fs_pod_point *pod)
{
    const struct spec_program *options = program_options(env);
    const struct spec_entries all = options->volume_files;
    struct fs_content *files = env->mem->alloc(env, (all.count + 1) * sizeof(*files));
    pod->files = files;
    for (uint32_t i = 0; i < all.count; i++) {
        const struct spec_entry *entry = &all.items[i];
        if (!is_inside(entry->name, volume)) {
            continue;
        }
        const struct file_options own = options_of(options, entry->name);
        struct fs_content *file = &files[pod->file_count++];
        *file = (struct fs_content){.path = entry->name + strlen(volume) + 1,
                                    .mode = S_IFREG | own.mode,
                                    .data = entry->text,
                                    .size = strlen(entry->text)};
        if (own.is_base64) {
            unsigned char *bytes = env->mem->alloc(env, file->size + 1);
            const int size = b64_pton(entry->text, bytes, file->size + 1);
            ASSERT(size >= 0);
            file->data = bytes;
            file->size = (size_t)size;
        }
    }
}

/* ----------------------------------------------------------------------------------- validation */

static const char *complain(const char *option, const char *name, const char *reason)
{
    static char text[512];
    (void)snprintf(text, sizeof(text), "%s: '%.200s' %s", option, name, reason);
    return text;
}

/* True if the volume of a name in `volumeFiles` or `volumeFileOptions` is mounted. */
static bool is_mounted(struct spec_entries mounts, const char *name)
{
    for (uint32_t i = 0; i < mounts.count; i++) {
        const char *source = mounts.items[i].text;
        if (pod_mounts_kind(source) == FS_POD_PROJECTED &&
            (strcmp(name, source + strlen(PROJECTED)) == 0 ||
             is_inside(name, source + strlen(PROJECTED)))) {
            return true;
        }
    }
    return false;
}

/* Kubernetes keeps the names that begin with ".." for its links. */
static bool is_file_name(const char *name)
{
    const char *slash = strchr(name, '/');
    for (const char *at = slash; at != NULL; at = strchr(at + 1, '/')) {
        if (strcspn(at + 1, "/") > NAME_MAX) {
            return false;
        }
    }
    return slash != NULL && strncmp(slash + 1, "..", 2) != 0 &&
           mount_options_is_plain_path(slash + 1);
}

static const char *check_file(const struct spec_program *options, uint32_t index)
{
    const struct spec_entries all = options->volume_files;
    const char *name = all.items[index].name;
    if (!is_file_name(name)) {
        return "must be the name of a volume, a slash, and a relative path without '..'";
    }
    for (uint32_t i = 0; i < all.count; i++) {
        if (is_inside(all.items[i].name, name)) {
            return "is both a file and a directory; rename one";
        }
        if (i != index && strcmp(all.items[i].name, name) == 0) {
            return "has more than one content; keep one";
        }
    }
    if (options_of(options, name).is_base64 && b64_pton(all.items[index].text, NULL, 0) < 0) {
        return "is not valid base64";
    }
    return is_mounted(options->mounts, name)
               ? NULL
               : "is in no volume of 'mounts'; add a mount 'projected:NAME', or remove the file";
}

static const char *check_files(const struct spec_program *options)
{
    for (uint32_t i = 0; i < options->volume_file_options.count; i++) {
        const struct spec_entry *entry = &options->volume_file_options.items[i];
        if (!read_file_options(entry->text, &(struct file_options){0})) {
            return complain("volumeFileOptions", entry->name,
                            "takes only 'base64' and a mode up to 0777, such as 'mode=0440'");
        }
        if (strchr(entry->name, '/') != NULL
                ? spec_find_entry(options->volume_files, entry->name) == NULL
                : !is_mounted(options->mounts, entry->name)) {
            return complain("volumeFileOptions", entry->name,
                            "is neither a name in 'volumeFiles' nor a mounted 'projected:' volume");
        }
    }
    for (uint32_t i = 0; i < options->volume_files.count; i++) {
        const char *reason = check_file(options, i);
        if (reason != NULL) {
            return complain("volumeFiles", options->volume_files.items[i].name, reason);
        }
    }
    return NULL;
}

static const char *check_exclusive_claims(const struct spec_program *options)
{
    for (uint32_t i = 0; i < options->exclusive_claims.count; i++) {
        const char *name = options->exclusive_claims.items[i];
        if (!spec_mounts_shared_claim(options, name)) {
            return complain("exclusiveClaims", name,
                            "is not the NAME of a 'shared-claim:NAME' in 'mounts'");
        }
    }
    return NULL;
}

const char *pod_mounts_check(const struct spec_program *options)
{
    static const char needs_pod[] = "applies only to a container of a pod; set the option 'pod'";
    const bool is_in_pod = options->pod[0] != '\0';
    const char *group = options->fs_group;
    for (uint32_t i = 0; i < options->mounts.count; i++) {
        const char *source = options->mounts.items[i].text;
        if (pod_mounts_kind(source) == FS_POD_NONE) {
            continue;
        }
        if (!is_in_pod || strchr(source, ':')[1] == '\0' || strchr(source, '/') != NULL) {
            return complain("mounts", source,
                            is_in_pod ? "needs a name without '/' after the colon" : needs_pod);
        }
    }
    if (!is_in_pod && (group[0] != '\0' || options->service_account[0] != '\0')) {
        return group[0] != '\0' ? complain("fsGroup", group, needs_pod)
                                : complain("serviceAccount", options->service_account, needs_pod);
    }
    if (group[strspn(group, "0123456789")] != '\0' || strtoull(group, NULL, 10) > INT32_MAX) {
        return complain("fsGroup", group, "must be a number from 0 to 2147483647");
    }
    if (group[0] == '\0' && options->fs_group_policy != SPEC_FS_GROUP_ALWAYS) {
        return complain("fsGroupChangePolicy", "OnRootMismatch", "needs 'fsGroup'");
    }
    const char *wrong = check_exclusive_claims(options);
    return wrong != NULL ? wrong : check_files(options);
}

/* --------------------------------------------------------------------------------------- points */

/* A new claim has the root directory of mkfs. The kubelet creates the others for all users. */
static uint32_t mode_of(enum fs_pod_kind kind, const struct fs_point *point)
{
    return point->mode != POD_MOUNTS_NO_MODE                     ? point->mode
           : kind == FS_POD_CLAIM || kind == FS_POD_SHARED_CLAIM ? 0755
           : point->is_temporary                                 ? 01777
                                                                 : 0777;
}

bool pod_mounts_agree(enum fs_pod_kind kind, const struct fs_point *one,
                      const struct fs_point *other)
{
    return one->is_temporary == other->is_temporary && mode_of(kind, one) == mode_of(kind, other) &&
           one->owner.user == other->owner.user && one->owner.group == other->owner.group &&
           one->capacity_bytes == other->capacity_bytes;
}

void pod_mounts_describe(struct sq_env *env, const char *source, struct fs_point *point)
{
    const struct spec_program *options = program_options(env);
    const enum fs_pod_kind kind = pod_mounts_kind(source);
    const bool is_host_path = strncmp(source, HOST_PATH, strlen(HOST_PATH)) == 0;
    ASSERT(kind != FS_POD_NONE);
    point->source = FS_SOURCE_SHARED;
    point->shared_name = source;
    point->pod = (struct fs_pod_point){.kind = kind,
                                       .has_group = options->fs_group[0] != '\0' && !is_host_path,
                                       .trusts_root = options->fs_group_policy ==
                                                      SPEC_FS_GROUP_ON_ROOT_MISMATCH,
                                       .group = (uint32_t)strtoul(options->fs_group, NULL, 10)};
    point->mode = mode_of(kind, point);
    if (kind == FS_POD_PROJECTED) {
        point->is_read_only = true;
        point->is_temporary = true;
        find_files(env, source + strlen(PROJECTED), &point->pod);
    }
}

/* ------------------------------------------------------------------------------ service account */

/* Clients parse it before they connect to the API server. Its private key was never stored. */
static const char certificate[] =
    "-----BEGIN CERTIFICATE-----\n"
    "MIIBgjCCASegAwIBAgIUQg6+KiCnJNdtVs7V3HGuBnTSgOwwCgYIKoZIzj0EAwIw\n"
    "FTETMBEGA1UEAwwKa3ViZXJuZXRlczAgFw0yNjEyMzAwNzMxNDZaGA8yMTI2MTIw\n"
    "NjA3MzE0NlowFTETMBEGA1UEAwwKa3ViZXJuZXRlczBZMBMGByqGSM49AgEGCCqG\n"
    "SM49AwEHA0IABF02rMZIEzbrUKBjsaTqyy8P3q7SGZhbhplLW6Vp1iF0jo8xGUCP\n"
    "AFNExGKLqe9wCCpeg/AMiXam3Qtm5dSIzYGjUzBRMB0GA1UdDgQWBBR67DFw6pzV\n"
    "qodfEMGQVsuQVLKCLDAfBgNVHSMEGDAWgBR67DFw6pzVqodfEMGQVsuQVLKCLDAP\n"
    "BgNVHRMBAf8EBTADAQH/MAoGCCqGSM49BAMCA0kAMEYCIQDWo4AfNwrCbEVwVX8S\n"
    "jdL7OIWRdHkgEVQqX1JI1T9V0gIhAOL54blVjOjvLsVc9IrTydzoM/ALWr46Luyb\n"
    "KWkqr+6Z\n"
    "-----END CERTIFICATE-----\n";

#define CLAIMS_SIZE 640
#define TOKEN_SIZE  1024

/* Appends base64url without padding, and returns the new end. */
static char *encode(char *end, const char *text)
{
    const size_t size = strlen(text);
    const int length = b64_ntop((const unsigned char *)text, size, end, ((size + 2) / 3 * 4) + 1);
    ASSERT(length >= 0);
    for (; *end != '\0' && *end != '='; end++) {
        *end = (char)(*end == '+' ? '-' : *end == '/' ? '_' : *end);
    }
    *end = '\0';
    return end;
}

/* A JSON Web Token whose signature is invalid. */
static const char *make_token(struct sq_env *env, const char *namespace)
{
    char claims[CLAIMS_SIZE];
    char *token = env->mem->alloc(env, TOKEN_SIZE);
    (void)snprintf(claims, sizeof(claims),
                   "{\"exp\":4102444800,\"iss\":\"https://kubernetes.default.svc.cluster.local\","
                   "\"sub\":\"system:serviceaccount:%.63s:%.253s\"}",
                   namespace, program_options(env)->service_account);
    char *end = encode(token, "{\"alg\":\"RS256\"}");
    end = encode(stpcpy(end, "."), claims);
    encode(stpcpy(end, "."), "squall");
    return token;
}

struct fs_point pod_mounts_service_account(struct sq_env *env)
{
    const char *own = program_pod_options(env)->namespace_name;
    const char *namespace = own[0] != '\0' ? own : "default";
    const char *const contents[][2] = {
        {"ca.crt", certificate}, {"namespace", namespace}, {"token", make_token(env, namespace)}};
    struct fs_content *files = env->mem->alloc(env, ARRAY_COUNT(contents) * sizeof(*files));
    for (size_t i = 0; i < ARRAY_COUNT(contents); i++) {
        files[i] = (struct fs_content){.path = contents[i][0],
                                       .mode = S_IFREG | FILE_MODE,
                                       .data = contents[i][1],
                                       .size = strlen(contents[i][1])};
    }
    struct fs_point point = {.path = "/var/run/secrets/kubernetes.io/serviceaccount",
                             .mode = 01777};
    pod_mounts_describe(env, PROJECTED "/account", &point); /* no other name has a slash */
    point.pod.files = files;
    point.pod.file_count = ARRAY_COUNT(contents);
    return point;
}
