/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Declarations that the files of the model share. The program of a node runs in its own
 * processes, which share memory (shm.h) with squall. It sees only what the node's kernel in
 * preload/ simulates. */
#ifndef SQUALL_PROCESS_PROCESS_H
#define SQUALL_PROCESS_PROCESS_H

#include "sim/base/signature.h"
#include "sim/host/program/program_options.h"
#include "sim/process/host/stopwatch.h"
#include "sim/process/shm/shm_socket.h"
#include "squall.h"
#include "sim/process/host/hang.h"

#include <string.h>
#include <sys/types.h>

#define PATH_SIZE     4096
#define TIMER_PROGRAM 0                /* tag of the timer for the next deadline of a thread */
#define TIMER_SHELL   UINT64_MAX       /* a shell command may have timed out */
#define TIMER_ROLE    (UINT64_MAX - 1) /* the option `roleCommand` is due */
#define TIMER_DNS     (UINT64_MAX - 2) /* a delayed DNS response is due */
#define TIMER_HEALTH  (UINT64_MAX - 3) /* the health check is due */
#define TIMER_SHARED  (UINT64_MAX - 4) /* another node has changed a shared volume */
#define TIMER_TIMEOUT (UINT64_MAX - 5) /* the caller of a built-in client may have given up */
#define CONSOLE       0 /* the socket behind standard input and output with TRANSPORT_STDIO */

struct process;
struct connection;

/* Why a client has given up a connection with TLS. */
enum client_failure {
    CLIENT_FINE,
    CLIENT_NO_TLS,   /* the server has sent other bytes */
    CLIENT_REJECTED, /* it does not accept the client's certificate, or its lack of one */
    CLIENT_ALERTED,  /* it has ended the connection for another reason */
};

/* How host/ calls the parts above it. model.c connects these to deploy/ and protocol/. */
struct process_hooks {
    /* Output for the node's log, or for the file of assertions. */
    void (*on_output)(struct process *process, struct shm_writer writer, bool is_assertions,
                      const char *data, size_t size);
    /* A process other than the main program has ended. */
    void (*on_process_end)(struct process *process, int32_t pid);
    /* The main program has ended. It does not return. */
    void (*on_exit)(struct process *process);
    /* The program has written to its standard output, which is a console. */
    void (*on_console)(struct process *process, const void *data, size_t size);
    /* The program has written to a connection of tcp_open, or has closed it. */
    void (*on_client_data)(struct process *process, struct connection *client, const void *data,
                           size_t size);
    void (*on_client_close)(struct process *process, struct connection *client, bool is_reset);
    /* It replaces on_client_close. */
    void (*on_client_failure)(struct process *process, struct connection *client,
                              enum client_failure failure);
};

struct process {
    struct sq_env *env;
    const struct process_hooks *hooks;
    struct shm *shm;
    bool has_console; /* the protocol uses the program's standard input and output */
    bool is_client;   /* the protocol starts copies of the command, which is no server */
    /* Finds roles in the log lines of the protocol's server; NULL: it has no such lines. */
    void (*read_roles)(struct process *process, const char *line);
    bool (*prepare)(struct process *process); /* of the protocol, or NULL */
    pid_t pid;                    /* the real process group of all programs; 0: none has started */
    struct spawned *spawned;      /* a list (spawn.c) */
    uint8_t *staged[SHM_THREADS]; /* by thread: the data of a large write, or NULL */
    struct streams *streams;
    struct ssl_ctx_st *tls_context; /* NULL until a client uses TLS */
    int64_t client_round_trip_ns;   /* for a connection that opens now */
    sq_timer timeout_timer;
    sq_time timeout_at;          /* of that timer, which has the tag TIMER_TIMEOUT */
    struct unix_bridge *bridges; /* a list */
    struct dns_server *dns;      /* NULL until the first query */
    sq_timer timer;
    sq_time timer_at;
    const struct protocol_ops *protocol;
    void *protocol_state;               /* owned by the protocol; NULL at boot */
    struct connection *connections;     /* of the clients; NULL until the first one is needed */
    struct log *log;                    /* NULL until the first output */
    struct shell *shells;               /* a list of the running shell commands */
    struct health *health;              /* NULL: the node has no health check */
    struct ready *ready;                /* NULL: this start need not become ready */
    struct crash *crash;                /* NULL: no process has crashed (inspect.c) */
    bool has_been_ready;                /* since this start */
    struct blame *blame;                /* NULL until the first refusal */
    struct counter_file *counter_files; /* a list of the open files of gcov and Go */
    struct operator_stalls *stalls;
    struct program_memory *memory;
    struct shm_record_ended ended; /* the latest RECORD_ENDED */
    sq_time exhausted_at;          /* when a memory fault last failed an allocation or killed */
    bool is_exhausted;             /* that has happened since the start */
    bool is_over_limit;            /* the latest kill was for the option `memoryLimit` */
    sq_time resident_due_at;       /* the next comparison of the memory in use with that option */
    uint64_t resident_due_bytes;   /* or when the node has committed this much */
    uint32_t resting_samples;      /* further ones that may come before a long sleep */
    bool is_oom_killed;            /* the main program was the victim */
    char probe_result[256];        /* the latest log line about `roleCommand` */
    bool has_announced_exit;       /* a log line has matched the option `expectedExit` */
    bool has_ended_log;            /* the node goes down or the run ends, so no fault may follow */
    int stop_signal;               /* that an orderly stop has sent; 0: none */
    int end_status;                /* as from wait(2) */
    bool has_status;               /* false: a protocol has ended the program, or it is running */
    bool has_sent;                 /* data to another node or a client */
    bool is_killed;                /* on the host, because the run was cut */
    bool is_stopping;              /* the node goes down, so no timer may start */
    bool is_running;
    bool awaits_input; /* it was paused, and its queued input is being delivered */
    uint32_t pauses;   /* program_pauses() when it last ran */
    uint32_t turns;
    uint32_t connects;     /* that its programs have attempted */
    uint32_t disk_thread;  /* whose request the file system has taken last */
    uint32_t outbox_read;  /* bytes that were read, if the program has run ahead; else 0 */
    uint64_t calls_seen;   /* system calls that the digest covers */
    uint32_t computed;     /* slot + 1 of the thread that has just spent its CPU costs */
    int64_t cpu_ns;        /* real CPU time that was charged to the run */
    int64_t reaped_cpu_ns; /* of processes that no longer exist */
    struct hang_watch hang;
    struct cpu_segment *segment; /* of the recording of CPU time; NULL: none is in use */
    struct stopwatch stopwatch;
    char script_directory[PATH_SIZE]; /* of the latest Python script */
    uint32_t script_listings;         /* of that directory, which starting scripts will make */
    char end[96];                     /* how the program ended; "": it is running */
};

static inline struct process *process_of(const struct sq_env *env)
{
    return env->state;
}

/* The next string of a struct pack_list. */
static inline const char *next_text(const char *text)
{
    return text + strlen(text) + 1;
}

/* -------------------------------------------------------------------------- launch.c and run.c */

/* The path of the loader, or NULL if the file is missing. */
const char *launch_loader(void);
/* The loader's directory in the view of the host (sim/base/host_view.h), or NULL. */
const char *launch_own_directory(void);
/* Create the shared memory, and start the option `command` as shm->main_pid. A failure is a host
 * error, which does not return. */
void launch_begin(struct process *process);
void launch_main(struct process *process);
/* Copies the current addresses of all nodes to the shared memory. */
void launch_update_addresses(struct process *process);
/* The part of launch_spawn (spawn.h) that creates the process. */
int32_t launch_process(struct process *process, const char *const *words,
                       const char *const *variables, const struct shm_streams *streams);
/* Runs the program until no thread is runnable, and processes its outbox. Fails the run if the
 * program ends. */
void run_until_idle(struct process *process);
/* The same as the last action of an event handler. The program may run ahead (shm.h). */
void run_after_handler(struct process *process);
/* The same for TIMER_PROGRAM. */
void run_at_timer(struct process *process);
void launch_stop(struct process *process);

/* ---------------------------------------------------------------------------------- syscalls.c */

#define SYSCALL_NAME_SIZE 32
/* The name of a system call. For a number without a row, it is written to `buffer`. */
const char *syscall_name(uint32_t number, char buffer[SYSCALL_NAME_SIZE]);

/* --------------------------------------------------------------------------------- refusals.c */

/* Handle a RECORD_REFUSED and a RECORD_INPUT. */
void note_refusal(struct process *process, const struct shm_record *record, const char *data);
void note_input(struct process *process, const struct shm_record *record, const char *path);
/* Reports the lookup of a name outside the simulation. */
void note_refused_lookup(struct process *process, const char *name);
/* For a process that has exited with this status of enum start_failure (start_failure.c). */
[[noreturn]] void start_failure_report(struct process *process, const struct shm_process *failed,
                                       int status);
/* Reports a program that starts as an input. `operand` is its first argument that is not an
 * option, or NULL. */
void note_command(struct process *process, const char *program, const char *operand);
/* Ends the campaign's worker, or the command, with a host error: "NODE: WHAT: WHY". */
[[noreturn]] void note_host_error(struct process *process, const char *what, const char *why);
/* The same for a failed assertion. */
[[noreturn]] void note_assertion(struct process *process, const struct shm_assertion *failed);

/* -------------------------------------------------------------------------------- executable.c */

/* A resolved command: the file, preceded by the interpreters that it names. */
struct executable {
    char path[PATH_SIZE];   /* the file for execve(2) */
    char linker[PATH_SIZE]; /* its dynamic linker; "": it has none */
    char words[4][PATH_SIZE];
    uint32_t word_count; /* words before the arguments, including the program */
};

/* Returns NULL if the program can run, else the reason. The text is valid until the next call. */
const char *executable_find(const struct spec_program *options, const char *name,
                            struct executable *program);
/* The same for the command in another option than `command`, which may be empty. */
const char *executable_refuse(const struct spec_program *options, const char *option,
                              struct spec_texts command);
/* Hashes the program, its interpreter, their libraries, and the files that the command names. */
uint64_t executable_hash(const struct spec_program *options, struct spec_texts command);

/* ---------------------------------------------------------------------------------- elf_deps.c */

/* Adds the file to the hash and, for an ELF file, the shared libraries that it needs at startup. */
uint64_t elf_deps_hash(const char *path, uint64_t hash);

/* --------------------------------------------------------------------------------- host/tcp.c */

/* Starts the network stack of the node. */
void tcp_begin(struct process *process);
/* Connects a simulated client to the port. It may send immediately, but the program sees the socket
 * only after `client_round_trip_ns`. Returns the socket; SHM_SOCKETS: nothing listens. */
uint32_t tcp_open_client(struct process *process, uint32_t port, struct shm_address source,
                         struct connection *client);
/* Handles an outbox record about a socket. */
void tcp_record(struct process *process, const struct shm_record *record, const void *data);
void tcp_describe(const void *data, size_t size, char *text, size_t room);

/* --------------------------------------------------------------------------------------- udp.c */

/* Handles a RECORD_DATAGRAM. */
void udp_record(struct process *process, const void *data, size_t size);
/* True if a message from another node is for udp_receive, and not for TCP. */
bool udp_is_datagram(const void *data, size_t size);
/* Returns true if the program can see a change. */
bool udp_receive(struct process *process, sq_node from, const void *data, size_t size);
void udp_describe(const void *data, size_t size, char *text, size_t room);

/* -------------------------------------------------------------------------------------- disk.c */

/* Mounts the file system. */
void disk_mount(struct process *process);
/* Handles an outbox record about files. */
void disk_record(struct process *process, const struct shm_record *record, const void *data);

#endif
