/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Threads, processes, signals and timers in the shared memory (shm.h). The host's kernel knows
 * none of this state, so it does not depend on the host and it survives a real execve(2). */
#ifndef SQUALL_PROCESS_SHM_TASK_H
#define SQUALL_PROCESS_SHM_TASK_H

#include "sim/process/shm/shm_base.h"
#include "sim/process/shm/shm_counters.h"
#include "sim/process/shm/shm_entry.h"
#include "sim/process/shm/shm_handoff.h"
#include "sim/process/shm/shm_memory.h"
#include "sim/process/shm/shm_meter.h"

#include <signal.h>

#define SHM_LIMITS        16 /* resources of getrlimit(2) */
#define SHM_TASK_NAME     16 /* bytes of PR_SET_NAME, with the NUL */
#define SHM_SIGNAL_MAX    64
#define SHM_SIGNAL_QUEUE  1024 /* queued signals of a node above which real-time signals fail */
#define SHM_SIGNALS       (SHM_SIGNAL_QUEUE + 32 * (SHM_THREADS + SHM_PROCESSES))
#define SHM_SIGNAL_TIMERS 256

/* The credentials of each process that squall starts without an image. */
#define SHM_NOBODY ((struct credentials){.user = 65534, .group = 65534})

/* In a signal set, bit i is signal i + 1. */
#define SIGNAL_BIT(signal) (UINT64_C(1) << ((signal) - 1))

/* A futex word with the values of enum shm_turn_state. shm.h explains the turn. */
typedef uint32_t shm_turn;

enum shm_turn_state {
    TURN_AWAY,
    TURN_HERE,
    TURN_AWAITED, /* the owner sleeps in futex(2) and needs a wake */
};

enum shm_thread_state {
    THREAD_FREE,
    THREAD_READY, /* running or runnable */
    THREAD_BLOCKED,
    THREAD_DELAYED, /* only its deadline wakes it */
};

/* The settings that a thread inherits from its creator and keeps in execve(2). 0 is the default. */
struct shm_thread_settings {
    uint64_t excluded_cpus; /* the complement of its affinity mask */
    int64_t timer_slack_ns;
    uint32_t policy; /* of sched_setscheduler(2), with SCHED_RESET_ON_FORK */
    uint32_t io_priority;
};

struct shm_thread {
    uint32_t state;   /* enum shm_thread_state */
    uint32_t process; /* index in shm.process */
    int32_t tid;      /* as the program sees it */
    char name[SHM_TASK_NAME];
    struct shm_thread_settings settings;

    /* Wake conditions. */
    uint32_t was_woken;   /* another thread woke it; the waiter clears this */
    uint32_t has_signal;  /* a signal may be deliverable */
    uint32_t awaits_disk; /* a disk request is in flight, and nothing else wakes it */
    uint32_t is_stopped;  /* by SIGSTOP or a similar signal */
    int64_t until_ns;
    uint64_t has_seen; /* shm->events when it last polled; UINT64_MAX: it awaits no event */

    uint64_t futex;        /* key of the futex that it waits on; 0: none */
    uint64_t futex_memory; /* its mappings_key; 0: not known yet */
    uint32_t futex_bits;
    uint64_t queued; /* position in the futex queue: the lowest wakes first */

    uint64_t blocked;    /* signal mask */
    uint64_t awaited;    /* signals that it accepts in sigtimedwait(2) */
    uint64_t saved_mask; /* applies again after a call such as ppoll(2) */
    uint32_t has_saved_mask;
    uint32_t stack_flags; /* of sigaltstack(2) */
    uint64_t stack_base;
    uint64_t stack_size;

    uint64_t spare_bytes; /* of its stack, which do not count as resident */
    uint64_t clear_tid;   /* address from set_tid_address(2) */
    uint64_t robust_list; /* address from set_robust_list(2) */
    int64_t cpu_ns;
    int64_t owed_ns;    /* CPU costs that it has not spent yet (shm_compute.h) */
    int64_t counted_ns; /* the part of them that cpu_ns includes */
    int64_t rested_ns;  /* cpu_ns when it last waited */
    uint64_t ticket;    /* position in the queue for a global lock: the lowest pays; 0: none */
    bool is_computing;  /* it waits until the simulated CPU has spent them */
    bool has_waited;    /* in the current system call */
    bool is_spinning;   /* squall lets it sleep, but on Linux it would be running */
    bool is_worker;     /* it runs only in the node's kernel, and programs do not see it */
    bool polls_console; /* its current poll(2) or select(2) includes the input of a console */

    struct shm_entry entry;
    struct shm_fault fault;
    int64_t blocked_ns;      /* when its current system call first blocked; SHM_NEVER: it has not */
    uint64_t thread_pointer; /* to its thread-local storage, when it last stopped running */
};

/* The kernel's struct sigaction. */
struct shm_action {
    uint64_t handler; /* 0: SIG_DFL; 1: SIG_IGN */
    uint64_t flags;
    uint64_t restorer;
    uint64_t mask;
};

struct shm_limit {
    uint64_t soft;
    uint64_t hard;
};

enum shm_process_state {
    PROCESS_FREE,
    PROCESS_LIVE,
    PROCESS_ZOMBIE,
};

/* The standard streams with which squall starts a process. */
struct shm_streams {
    uint32_t input;  /* a socket that squall fills; 0: none */
    bool has_stdout; /* the stream goes to RECORD_OUTPUT instead of the log */
    bool has_stderr;
    bool is_terminal; /* all three are the terminal (shm_terminal.h) */
};

/* The user ids or the group ids of a process. */
struct shm_ids {
    uint32_t real;
    uint32_t effective;
    uint32_t saved;
    uint32_t file; /* for the file system */
};

/* See credentials(7) and capabilities(7). */
struct shm_user {
    struct shm_ids users;
    struct shm_ids groups;
    struct privileges privileges;
    uint64_t permitted;
    uint64_t inheritable;
    uint64_t bounding;
    uint64_t ambient;
    uint32_t secure_bits;
    bool has_no_new_privileges;
};

struct shm_process {
    shm_turn turn;
    uint32_t state;  /* enum shm_process_state */
    uint32_t parent; /* index; SHM_PROCESSES: init, which is outside the node */
    int32_t pid;     /* as the program sees it, like the group and the session */
    int32_t group;
    int32_t session;
    int32_t real_pid;
    struct shm_user user;
    int32_t event;         /* CLD_EXITED or similar, until the parent has waited for it; 0: none */
    int32_t event_status;  /* the exit status or the signal */
    int32_t fatal_signal;  /* the next thread that runs ends the process; 0: none */
    uint32_t fatal_slot;   /* the thread that has sent that signal to its process, or received it */
    int32_t exit_signal;   /* for the parent */
    int32_t orphan_signal; /* of PR_SET_PDEATHSIG */
    int32_t nice;
    int16_t oom_score_adj;
    int16_t oom_score_adj_min; /* a lower value needs CAP_SYS_RESOURCE */
    bool is_undumpable;        /* PR_SET_DUMPABLE */
    bool is_thp_disabled;      /* PR_SET_THP_DISABLE */
    bool is_subreaper;         /* PR_SET_CHILD_SUBREAPER */
    bool is_required;          /* the run cannot continue if its program is not in the image */
    bool exceeds_nproc;        /* its latest change of user has exceeded RLIMIT_NPROC */
    uint32_t is_stopped;
    uint32_t is_launched; /* squall has started it, with `streams` */
    struct shm_streams streams;
    uint32_t exec_calls;   /* shm.calls plus 1 at its latest execve(2); 0: none since its fork */
    uint32_t signals_sent; /* count of the signals that were queued for it */
    int32_t next_timer_id;
    int64_t start_ns; /* the node's CLOCK_MONOTONIC at its creation */
    int64_t cpu_ns;
    int64_t cpu_timer_ns; /* earliest expiration of a timer on cpu_ns, or SHM_NEVER */
    int64_t children_cpu_ns;
    struct shm_io_counters io;
    struct shm_process_memory memory;
    struct shm_start start;
    uint64_t auxiliary_vector; /* its address; 0: no program has started */
    struct shm_limit limit[SHM_LIMITS];
    struct shm_action action[SHM_SIGNAL_MAX + 1]; /* by signal number */
    char name[SHM_TASK_NAME];                     /* of its main thread, which may have ended */
    char program[PROGRAM_PATH];                   /* the target of /proc/PID/exe */
};

/* A pending signal. */
struct shm_signal {
    uint32_t process;
    uint32_t thread; /* slot; SHM_THREADS: any thread of the process */
    siginfo_t info;
};

/* A timer of setitimer(2) or timer_create(2). */
struct shm_signal_timer {
    uint32_t is_used;
    int32_t id;       /* of timer_create; -1 - ITIMER_x for setitimer */
    uint32_t is_cpu;  /* it runs on the CPU time of its process */
    uint32_t is_date; /* absolute times use CLOCK_REALTIME */
    int32_t overruns; /* of its last signal */
    int64_t next_ns;  /* SHM_NEVER: disarmed */
    int64_t interval_ns;
    struct shm_signal signal; /* si_signo 0: it sends none */
};

#endif
