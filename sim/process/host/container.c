/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/host/container.h"

#include "sim/base/base.h"
#include "sim/process/host/images.h"
#include "sim/process/host/kept_state.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#define REAL_TIME_MIN 34        /* SIGRTMIN, as Docker counts */
#define WRAPPING_PID  (1 << 21) /* half of kernel.pid_max */
#define RUNTIME_PIDS  6         /* Docker's runtime uses the pids up to this one */

static struct pack_list list_of(const struct sq_value *value)
{
    return (struct pack_list){(uint32_t)value->number, value->text};
}

/* The option, or the image's setting if the option is empty. */
static const char *or_image(const struct sq_value *option, const char *setting)
{
    return option->text[0] != '\0' ? option->text : setting;
}

static size_t size_of_list(const struct sq_value *list)
{
    const char *end = list->text;
    for (int64_t i = 0; i < list->number; i++) {
        end = next_text(end);
    }
    return (size_t)(end - list->text);
}

struct container_command container_command(const struct sq_value *options)
{
    const struct pack *image = images_root(options);
    struct container_command line = {list_of(&options[OPTION_ENTRYPOINT]),
                                     list_of(&options[OPTION_COMMAND])};
    if (image != NULL && line.entrypoint.count == 0) {
        line.entrypoint = image->config.entrypoint;
        line.command = line.command.count > 0 ? line.command : image->config.command;
    }
    if (line.entrypoint.count == 1 && line.entrypoint.text[0] == '\0') {
        line.entrypoint.count = 0;
    }
    return line;
}

struct pack_list container_environment(const struct sq_value *options)
{
    const struct pack *image = images_root(options);
    return image != NULL ? image->config.environment : (struct pack_list){0, ""};
}

/* Reads "SIGINT", "INT", "2" or "SIGRTMIN+3". 0: it is no signal. */
static int parse_signal(const char *text)
{
    text += strncasecmp(text, "SIG", 3) == 0 ? 3 : 0;
    for (int signal = 1; signal <= SIGSYS; signal++) {
        if (strcasecmp(text, sigabbrev_np(signal)) == 0) {
            return signal;
        }
    }
    const long base = strncasecmp(text, "RTMIN", 5) == 0   ? REAL_TIME_MIN
                      : strncasecmp(text, "RTMAX", 5) == 0 ? SHM_SIGNAL_MAX
                                                           : 0;
    char *end = NULL;
    const long offset = strtol(text + (base != 0 ? 5 : 0), &end, 10);
    return *end == '\0' && offset > -base && offset <= SHM_SIGNAL_MAX - base ? (int)(base + offset)
                                                                             : 0;
}

int container_stop_signal(const struct sq_value *options)
{
    const struct pack *image = images_root(options);
    const int chosen = parse_signal(options[OPTION_STOP_SIGNAL].text); /* 0 for `auto` */
    if (chosen != 0 || image == NULL || image->config.stop_signal[0] == '\0') {
        return chosen != 0 ? chosen : SIGTERM;
    }
    return parse_signal(image->config.stop_signal);
}

/* ---------------------------------------------------------------------------------- validation */

static const char *check_without_image(const struct sq_value *options)
{
    static char reason[128];
    static const struct {
        enum process_option option;
        const char *name;
    } only_for_images[] = {{OPTION_UPGRADE_IMAGE, "upgradeImage"},
                           {OPTION_IMAGE_PATH, "imagePath"},
                           {OPTION_IMAGE_HINT, "imageHint"},
                           {OPTION_ENTRYPOINT, "entrypoint"},
                           {OPTION_USER, "user"},
                           {OPTION_EXTRA_GROUPS, "extraGroups"},
                           {OPTION_WORKING_DIRECTORY, "workingDirectory"},
                           {OPTION_INIT, "init"}};
    for (size_t i = 0; i < ARRAY_COUNT(only_for_images); i++) {
        const enum process_option option = only_for_images[i].option;
        if (options[option].number != 0 ||
            (option != OPTION_INIT && options[option].text[0] != '\0')) {
            (void)snprintf(reason, sizeof(reason),
                           "%s: this option applies only to a container. Set 'image', or remove it",
                           only_for_images[i].name);
            return reason;
        }
    }
    return options[OPTION_COMMAND].number == 0
               ? "command: no program is given; for example, write 'command: [redis-server]'"
               : NULL;
}

const char *container_check_options(const struct sq_value *options)
{
    const char *directory = options[OPTION_WORKING_DIRECTORY].text;
    const char *group = options[OPTION_EXTRA_GROUPS].text;
    if (!container_has_image(options)) {
        return check_without_image(options);
    }
    if (options[OPTION_REQUIRES].number > 0) {
        return "requires: a container cannot run programs of the host. Add them to the image, and "
               "remove this option";
    }
    if (directory[0] != '\0' && directory[0] != '/') {
        return "workingDirectory: the path is relative. Write an absolute path, such as /app";
    }
    for (int64_t i = 0; i < options[OPTION_EXTRA_GROUPS].number; i++, group = next_text(group)) {
        if (group[0] == '\0' || i + 1 == GROUPS_MAX) {
            return "extraGroups: write at most 63 names or numbers, none of them empty";
        }
    }
    return NULL;
}

static const char *refuse_image(const struct sq_value *options, const char *option)
{
    static char reason[128];
    const struct container_command line = container_command(options);
    const bool is_empty = line.entrypoint.count + line.command.count == 0;
    if (is_empty && options[OPTION_ENTRYPOINT].number > 0) {
        return "entrypoint: it discards the image's CMD, so no program is left. Set 'command'";
    }
    (void)snprintf(reason, sizeof(reason), "%s: %s", option,
                   is_empty ? "it has neither an ENTRYPOINT nor a CMD. Set 'command'"
                            : "its STOPSIGNAL is not a signal. Set 'stopSignal'");
    return is_empty || container_stop_signal(options) == 0 ? reason : NULL;
}

const char *container_refuse(const struct sq_value *options)
{
    struct sq_value upgraded[OPTION_COUNT];
    const char *wrong = container_check_options(options);
    if (wrong != NULL || !container_has_image(options)) {
        return wrong;
    }
    wrong = refuse_image(options, "image");
    if (wrong != NULL || images_upgrade(options) == NULL) {
        return wrong;
    }
    memcpy(upgraded, options, sizeof(upgraded));
    upgraded[OPTION_IMAGE] = options[OPTION_UPGRADE_IMAGE];
    if (options[OPTION_UPGRADE].number > 0) {
        upgraded[OPTION_COMMAND] = options[OPTION_UPGRADE];
    }
    return refuse_image(upgraded, "upgradeImage");
}

/* ---------------------------------------------------------------------------------------- boot */

/* Without a container, a restart gets no new pid namespace. A stale pid file then names no process.
 */
static int32_t next_host_pid(const struct process *process)
{
    const int32_t last = kept_state_of(process->env)->last_id;
    return last >= SHM_FIRST_PID && last < WRAPPING_PID ? last + 1 : SHM_FIRST_PID;
}

void container_begin(struct process *process)
{
    const struct sq_value *options = process->env->options;
    const struct pack *image = images_root(options);
    struct shm *shm = process->shm;
    struct shm_container *settings = &shm->container;
    shm->has_image = image != NULL;
    shm->has_init = options[OPTION_INIT].number != 0;
    shm->main_pid = image != NULL ? CONTAINER_PID : next_host_pid(process);
    shm->last_id = image != NULL ? RUNTIME_PIDS : shm->main_pid;
    if (image == NULL) {
        return;
    }
    const char *user = or_image(&options[OPTION_USER], image->config.user);
    const char *directory =
        or_image(&options[OPTION_WORKING_DIRECTORY], image->config.working_directory);
    const size_t groups_size = size_of_list(&options[OPTION_EXTRA_GROUPS]);
    if (strlen(user) >= sizeof(settings->user) || groups_size >= sizeof(settings->groups) ||
        strlen(directory) + 1 >= sizeof(settings->directory)) {
        note_host_error(process, "cannot start the program",
                        "the name of its user, its groups or its working directory is too long");
    }
    (void)snprintf(settings->user, sizeof(settings->user), "%s", user);
    (void)snprintf(settings->directory, sizeof(settings->directory), "%s%s",
                   directory[0] == '/' ? "" : "/", directory);
    memcpy(settings->groups, options[OPTION_EXTRA_GROUPS].text, groups_size);
}
