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

#define PATH_SIZE 4096

enum process_option {
    OPTION_COMMAND,
    OPTION_ARGUMENTS,
    OPTION_ENVIRONMENT,
    OPTION_FILES,
    OPTION_PROTOCOL,
    OPTION_WORKLOAD,
    OPTION_SERVICES,
    OPTION_PORT,
    OPTION_CONNECTIONS,
    OPTION_WAIT,
    OPTION_WAIT_TIMEOUT,
    OPTION_READS,
    OPTION_TELL,
    OPTION_COUNT,
};

enum process_protocol { PROTOCOL_REDIS, PROTOCOL_MAELSTROM, PROTOCOL_NONE };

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
    void *client;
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
    struct clients *clients; /* redis.c */
    struct console *console; /* maelstrom.c */
    uint32_t services_asked; /* how often */
    char line[256];          /* that it is printing */
    size_t line_length;
    char last_line[256]; /* the latest one that was not empty */
    bool is_running;
    char script_directory[PATH_SIZE]; /* of a Python script, until it is first listed; else "" */
    char end[96];                     /* how it ended; "": it runs */
};

static inline bool speaks(const struct process *process, enum process_protocol protocol)
{
    return process->env->options[OPTION_PROTOCOL].number == (int64_t)protocol;
}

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
uint32_t stream_open(struct process *process, uint32_t port, uint32_t address, void *client);
/* The client has hung up. */
void stream_close(struct process *process, uint32_t socket);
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

/* --------------------------------------------------------------------------------------- redis.c
 */

void redis_request(struct process *process, const struct sq_request *request);
void redis_receive(struct process *process, void *receiver, const void *data, size_t size);
/* The program has closed the connection. */
void redis_closed(struct process *process, void *closed);
void redis_tell(struct process *process, int64_t which);

/* ----------------------------------------------------------------------------------- maelstrom.c
 */

/* The node gets its first message when there are the services that it may ask. */
void maelstrom_begin(struct process *process);
/* Tells the node who it is. */
void maelstrom_greet(struct process *process);
void maelstrom_request(struct process *process, const struct sq_request *request);
/* From another node. */
void maelstrom_deliver(struct process *process, const void *data, size_t size);
/* What the node has written. */
void maelstrom_receive(struct process *process, const void *data, size_t size);

/* --------------------------------------------------------------------------------------- reply.c
 */

/* Compares the bodies of a Maelstrom request and of a reply that is no error. Returns NULL if they
 * match, else the difference. The text is valid until the next call. */
const char *maelstrom_reply_mismatch(const char *request, const char *reply);

/* ------------------------------------------------------------------------------------ services.c
 */

#define TIMER_SERVICES 1 /* tag of a timer; that of the program has 0 */

/* Greets the node (maelstrom_greet) as soon as they answer. */
void maelstrom_services_await(struct sq_env *env);
/* A message to one of Maelstrom's services; false: it is to nobody that is there. */
bool maelstrom_services_request(struct process *process, const char *line);

#endif
