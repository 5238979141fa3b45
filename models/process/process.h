/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A node that is a program of this machine: what the files of the model share. The program lives in
 * processes of its own, which have a piece of memory (page.h) with squall in common, and of the
 * world it sees what the library in preload/ shows it. */
#ifndef SQUALL_MODELS_PROCESS_PROCESS_H
#define SQUALL_MODELS_PROCESS_PROCESS_H

#include "shm.h"
#include "squall.h"

#include <sys/types.h>

#define PATH_SIZE     4096
#define TIMER_PROGRAM 0 /* tag of the timer for the next deadline of a thread */
#define CONSOLE       0 /* the socket behind standard input and output with TRANSPORT_STDIO */

enum process_option {
    OPTION_COMMAND,
    OPTION_ARGUMENTS,
    OPTION_ENVIRONMENT,
    OPTION_FILES,
#define PROTOCOL_OPTION(id, ...) OPTION_##id,
#include "protocol/protocols.def"
    OPTION_COUNT,
};

enum stream_kind {
    STREAM_NONE,
    STREAM_NODE,   /* to another node, or to this one */
    STREAM_CLIENT, /* to a client of squall, which `client` is */
    STREAM_CONSOLE,
};

/* What is at the other end of a socket of the program. */
struct stream {
    enum stream_kind kind;
    sq_node peer;
    uint64_t id;      /* of this end, unique among all that this node ever has */
    uint64_t peer_id; /* 0: not known yet */
    uint32_t sent;    /* messages that this end has sent, and heard from the other one */
    uint32_t heard;
    struct connection *client;
};

struct process {
    struct sq_env *env;
    struct shm *shm;
    pid_t pid; /* 0: there is none */
    char folder[SHM_NAME];
    struct stream streams[SHM_SOCKETS];
    uint64_t streams_made;
    sq_timer timer;
    sq_time timer_at;
    const struct protocol_ops *protocol;
    void *protocol_state;           /* owned by the protocol; NULL at boot */
    struct connection *connections; /* of the clients; NULL until the first one is needed */
    char line[256];                 /* that it is printing */
    size_t line_length;
    char last_line[256]; /* the latest one that was not empty */
    bool is_running;
    char script_directory[PATH_SIZE]; /* of a Python script, until it is first listed; else "" */
    char end[96];                     /* how it ended; "": it runs */
};

static inline struct process *process_of(const struct sq_env *env)
{
    return env->state;
}

/* ------------------------------------------------------------------------------------- program.c
 */

/* The library that is loaded into programs; NULL: it is not there. */
const char *launch_library(void);
/* Starts the program. False: why is in the trace. */
bool launch_start(struct process *process);
/* Lets it run until it is quiet, and does what it wants of the world. May end the process. */
void run_until_idle(struct process *process);
void launch_stop(struct process *process);

/* The name of a system call that the library answers. */
const char *run_syscall_name(uint32_t number);

/* --------------------------------------------------------------------------------------- notes.c
 */

/* Handle a RECORD_REFUSED and a RECORD_INPUT. */
void note_refusal(struct process *process, const struct shm_record *record, const char *data);
void note_input(struct process *process, const struct shm_record *record, const char *path);
/* Prepares note_input for the words of a command line, which end with NULL. */
void note_command(struct process *process, const char *program, char *const *words);
/* Ends the campaign's worker, or the command, with a host error: "NODE: WHAT: WHY". */
_Noreturn void note_host_error(struct process *process, const char *what, const char *why);
/* The same for a failed assertion. */
_Noreturn void note_assertion(struct process *process, const struct shm_assertion *failed);

/* ---------------------------------------------------------------------------------------- find.c
 */

/* A program as it will be run: the file, and before it the interpreters that it names. */
struct executable {
    char path[PATH_SIZE]; /* of what the kernel runs */
    char words[4][PATH_SIZE];
    uint32_t word_count; /* what stands before the arguments, with the program itself */
};

/* NULL: it can be run; else why not. The text is good until the next call. */
const char *executable_find(const char *name, struct executable *program);
/* TMPDIR, or /tmp. */
const char *temporary_directory(void);
/* Of the program, its interpreter, their libraries, and files that the command names. */
uint64_t executable_hash(const struct sq_value *command);

/* --------------------------------------------------------------------------------- libraries.c */

/* Continues the hash with the file and, if it is a program, the libraries that it begins with. */
uint64_t elf_deps_hash(const char *path, uint64_t hash);

/* -------------------------------------------------------------------------------------- stream.c
 */

/* A client of squall connects to the port; PAGE_SOCKETS: nobody listens. */
uint32_t stream_open(struct process *process, uint32_t port, uint32_t address,
                     struct connection *client);
/* What the program did with a socket. */
void stream_record(struct process *process, const struct shm_record *record, const void *data);
void stream_deliver(struct process *process, sq_node from, const void *data, size_t size);
void stream_broken(struct process *process, sq_node peer, enum sq_status how);
void stream_describe(const void *data, size_t size, char *text, size_t room);

/* ---------------------------------------------------------------------------------------- disk.c
 */

/* Fills the folder with what is on the disk, after putting there what the scenario wants. */
bool disk_restore(struct process *process);
/* Takes away the folders of squalls that are gone. */
void disk_clean(void);
/* Removes the directories of this process's nodes as well, before it ends. */
void disk_clean_own(void);
/* Takes the folder away. */
void disk_release(struct process *process);
/* A thread has asked. */
void disk_record(struct process *process, uint32_t thread);

#endif
