/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The interfaces between traps, dispatch, threads and signals. Handlers for files and descriptors
 * need only preload.h. */
#ifndef SQUALL_PRELOAD_KERNEL_H
#define SQUALL_PRELOAD_KERNEL_H

#include "sim/process/loader/loader.h"
#include "sim/process/shm/shm_signal.h"
#include "sim/process/preload/core/preload.h"
#include "sim/process/preload/core/slice.h"

#include <elf.h>
#include <sys/stat.h>
#include <ucontext.h>

/* The parent of the processes that squall starts, and of orphans. It belongs to root, and has no
 * entry in shm.process. In an image, the main program has this pid and takes precedence. */
#define INIT_PID 1

#define STACK_BYTES  (1L << 18)
#define STACK_STRIDE (2 * STACK_BYTES) /* the gap has the signal stacks (trap.c) and a guard */

/* The state of a thread that refers to the memory of its process. */
struct thread_private {
    ucontext_t *context; /* the registers of the program at the last trap */
    void **recovery;     /* where a fault in trap_guarded continues; NULL: outside of it */
    long result;         /* of an interposed call that traps only to receive a signal */
    bool has_result;
    bool is_uncounted;
    bool has_stack;
    bool never_waits; /* for a descriptor (fd_lend) */
    struct shm_description *lent;
    uint32_t clock_reads; /* since its last call of another kind */
    uint32_t end_reads;   /* that found no data, since it last waited or transferred any */
    uint64_t unlocks;     /* of mutexes, since its last system call */
    void *suspended; /* its stack pointer while another thread of the process has the real thread */
};
extern struct thread_private thread_privates[SHM_THREADS];

static inline struct thread_private *private_self(void)
{
    return &thread_privates[self];
}

static inline struct shm_process *own_process(void)
{
    return &shm->process[process_self()];
}

/* --------------------------------------------------------------------------------------- trap.c */

/* Installs the real signal handlers, which also catch a crash of the loader. False: it failed. */
bool trap_install(void);
/* Gives them a stack for the thread in this slot. False: it failed. */
bool trap_begin(uint32_t slot);
/* The stack on which they run for a thread. */
static inline stack_t trap_stack(uint32_t slot)
{
    return (stack_t){.ss_sp = POINTER(void, STACKS_ADDRESS + slot * STACK_STRIDE),
                     .ss_size = STACK_BYTES};
}
/* Calls a handler. Returns TRAP_FAULT if it accessed an invalid address. */
long trap_guarded(syscall_handler *handler, const long *arg);
#define TRAP_FAULT (-513)

struct trap_clone {
    uint32_t slot;
    bool is_thread;
    bool shares_memory; /* a thread, or a child of vfork(2) */
    bool has_tls;
    long tls;
    long stack;     /* of the program; 0: that of the caller */
    long child_tid; /* the new thread stores its tid here; 0: nowhere */
};
/* Creates a thread or a real process. At its first turn, it returns 0 from the caller's trapped
 * system call. Returns the real pid of a process, 0 for a thread, or -errno. */
long trap_clone(const struct trap_clone *request);
/* Makes a new thread call `run` at its first turn. False: the host has no memory for its stack. */
bool trap_start_worker(uint32_t slot, void (*run)(void));
/* Interposed and patched calls run on this stack. A thread sets it whenever it gets the turn. */
static inline void trap_use_stack(uint32_t slot)
{
    arch_call_stack = (uintptr_t)trap_stack(slot).ss_sp + STACK_BYTES;
}

/* ----------------------------------------------------------------------------------- context.c */

/* Suspends a thread, and resumes another one of its process, whose own call returns `value`. */
uint32_t context_switch(uint32_t from, uint32_t to, uint32_t value);

/* ---------------------------------------------------------------------------------- dispatch.c */

/* Runs the handler of a call, and accounts for it. It may return RESTART_CALL. */
long syscall_run(long number, const struct syscall_args *args);
/* Adds a call to the detailed trace, if there is one. For handlers that do not return. */
void syscall_trace(long number, const long *arg, long result);
/* Call it before handling a trapped call. It may patch the site of the call. */
void syscall_count_trap(long number, const ucontext_t *context);
/* The handler for arch_patched_call. */
bool syscall_run_patched(long number, const struct syscall_args *args, long *result);
/* The number of syscall_run calls in this process. */
extern uint64_t syscall_entries;

/* ------------------------------------------------------------------------------------ report.c */

/* Waits for the debugger, if there is one. */
void report_send(struct shm_report report);

/* --------------------------------------------------------------------------------- scheduler.c */

/* Waits for the first turn of a new process. */
void scheduler_enter(uint32_t slot);
/* Passes the turn to `next`, and returns when the calling thread, in `slot`, has it. */
void scheduler_pass(uint32_t slot, uint32_t next);
/* Ends a counted call: charges its CPU time, and lets others run if it is their turn. */
void scheduler_account(bool may_switch);
/* Sleeps. No signal interrupts it. */
void scheduler_delay(int64_t ns);
/* Gives a thread that the caller has just woken a chance to run first. */
void scheduler_preempt(void);
/* Wakes squall without returning the turn, and waits until it has looked at the process. */
void scheduler_request(enum shm_request request);
/* The same for REQUEST_SAMPLE. */
void scheduler_request_sample(void);
/* Passes the turn on from a process whose slots are free. */
void scheduler_leave(bool to_squall);
/* The same for one thread. `sibling` is another thread of its process. */
[[noreturn]] void scheduler_leave_thread(uint32_t sibling);

/* ----------------------------------------------------------------------------------- compute.c */

/* Runtimes read the clock in tight loops, and on Linux that is no system call. */
static inline bool is_clock_call(void)
{
    return shm->call == SYS_clock_gettime || shm->call == SYS_gettimeofday || shm->call == SYS_time;
}

/* Every return from the node's kernel to the program's code passes through here. */
static inline void thread_enter_program(void)
{
    if (shm->recording.is_on) {
        slice_resume();
    }
    shm->running = (uint32_t)self + 1;
}

/* The same for a signal that enters the node's kernel between two system calls. */
static inline void thread_leave_program(void)
{
    shm->running = 0;
    slice_suspend(true);
}

/* Charges the call itself, and returns the thread's costs since its previous call. */
int64_t compute_end_call(void);
/* Waits until the simulated CPU has spent the thread's costs, unless they are still small. */
void compute_pay(void);
/* Waits until the simulated CPU has done this much more work for the thread. */
void compute_spend(int64_t ns);
/* Adds to the CPU clocks of the thread and its process. */
void compute_count(int64_t ns);

/* ------------------------------------------------------------------------------------ memory.c */

/* As mmap(2), with a real descriptor. */
long memory_map(enum space_part part, const long *arg);
/* Returns zeroed memory that the program does not notice, or 0. */
uint64_t memory_map_own(uint64_t size);
/* Handles a call that only changes anonymous memory, protects or unmaps. False: it is another call,
 * or a memory fault is active. */
bool memory_handle(long number, const long *arg, long *result);
/* Changes a private mapping with this protection, even if it is read-only. The bytes must lie in
 * one page. False: the host has refused. */
bool memory_overwrite(void *address, const void *data, size_t size, long protection);
/* Counts the memory that the loader has committed for a new program. */
void memory_begin(void);
/* False: a memory fault leaves no room for a copy of the calling process. */
bool memory_may_fork(void);
/* Counts the memory of a new child, which has its thread. */
void memory_fork(uint32_t child, bool shares_memory);

/* -------------------------------------------------------------------- interpose.c and linker.c */

/* Call it for each library before it is relocated. It faults if the library is damaged. */
void interpose_library(uintptr_t base);
/* Adds the executable to interpose_found. It faults if the executable is damaged. */
void interpose_examine_program(void);
/* Searches the constants of the executable, which may lack symbols. */
bool interpose_program_contains(const char *text);
/* True if a library or the executable exports a sanitizer. It faults if the latter is damaged. */
bool interpose_has_sanitizer(void);
/* What those libraries contain. */
extern struct interpose_found {
    bool has_sanitizer;
    bool has_leak_checker;
    bool has_lock_functions;  /* of libc, which are now wrapped */
    bool has_virtual_machine; /* the JVM or .NET */
    bool has_node;            /* Node.js */
    bool has_interpreter;     /* CPython or Ruby's MRI */
    bool is_free_threaded;    /* a build of CPython without the global lock */
} interpose_found;
/* True while glibc's dynamic linker has made all system calls of the program. These calls depend on
 * the installed libraries, so they are not counted or traced. */
extern bool linker_is_starting;
/* True if glibc's dynamic linker has made the current call. */
bool linker_is_caller(void);
/* Call these before and after each of its calls. The first may end the process with a host error.
 */
void linker_check_exit(long number, const long *arg);
void linker_observe(long number, const long *arg, long result);

/* ------------------------------------------------------------------------------------- meter.c */

/* Stops timing the program's code, because it makes a system call. False: the call counts as the
 * program's code, and must not pass the turn. */
bool meter_stop(void);
void meter_resume(void);
/* The real CPU time of the calling process; 0 if the meter is off. */
int64_t meter_clock(void);
/* Counts the time since meter_clock returned `before_ns` toward the start of a new process. */
void meter_fork(struct shm_process *child, int64_t before_ns);
/* The calling process has read this many requests. */
void meter_requests(uint32_t count);

/* ----------------------------------------------------------------- signal.c and signal_stack.c */

/* True if a handler must run, or the process must end, before the thread continues. */
bool signal_interrupts(void);
/* Call it with the result of a system call. False: signal_deliver has nothing to do. */
bool signal_finish_call(long result);
/* Applies the pending signals to the registers with which the program continues. `restart` is the
 * number of a call that returned RESTART_CALL, or -1. */
void signal_deliver(ucontext_t *context, long restart);
/* Delivers the signal of a faulting instruction, which cannot be blocked or ignored. */
void signal_fault(ucontext_t *context, const siginfo_t *info);
void signal_set_mask(uint64_t mask);
/* Gives every signal that is not ignored its default action. */
void signal_clear_handlers(struct shm_process *process);
/* A signal from the calling process for any thread of a process. */
struct shm_signal signal_from_self(uint32_t process, int number, int code);

/* Saves the context on the program's stack, and makes it enter the signal's handler. `mask`
 * applies when the handler returns. False: the stack is invalid or full. */
bool signal_push_frame(ucontext_t *context, const siginfo_t *info, uint64_t mask);

/* ------------------------------------------------------------------------------- credentials.c */

/* True if the calling process has an effective capability, such as CAP_KILL. */
bool credentials_can(int capability);
bool credentials_may_signal(const struct shm_process *target);
/* True if it may send these ids with SCM_CREDENTIALS. */
bool credentials_may_claim(struct credentials claimed);
/* Handles the options of prctl(2) for capabilities. Others fail with EPERM. */
long credentials_control(const long *arg);
/* Changes the credentials as execve(2) of this file does, and copies the ids to the handoff. */
void credentials_exec(const struct stat *program, uint32_t capabilities, struct handoff *handoff);
/* False if the program relies on file capabilities that the bounding set lacks. */
bool credentials_may_exec(uint32_t capabilities);

/* -------------------------------------------------------------------------------------- others */

/* Runs instead of a program if squall has started the process in an image (enter.c). */
[[noreturn]] void container_enter(void);
/* The last execve(2) has failed because the file is for another architecture. */
extern bool exec_is_foreign;
/* This process exits because the image has no such program that can run. */
extern bool container_lacks_program;
/* The result of getppid(2). */
int32_t task_parent_pid(const struct shm_process *process);
/* True if the process is `ancestor` or one of its descendants. */
bool task_descends_from(const struct shm_process *process, const struct shm_process *ancestor);
/* Prepares the main thread of a new program. */
void task_begin(void);
/* Gives the process the state that execve(2) leaves. The new program calls it first. */
void task_finish_exec(void);
/* Writes /proc/PID/ with the real pid of a process, and returns the address of its NUL. */
char *task_real_directory(uint32_t process, char *name);
/* Lets /proc/PID/cmdline show a title that the process has written over its arguments. */
void task_publish_title(void);
/* Frees the slot of a thread whose process continues, with the signals that were sent to it
 * alone. */
void task_free_thread(uint32_t slot);
/* Starts a worker in a free slot: a thread of this process that runs only `run`, inside the node's
 * kernel. It receives no signals, and ends with task_end_worker or with its process. */
void task_start_worker(uint32_t slot, void (*run)(void));
[[noreturn]] void task_end_worker(void);
/* A name that is too long is cut. */
void task_set_name(struct shm_thread *thread, const char *name);
/* Ends the calling process. `event` is CLD_EXITED or CLD_KILLED. */
[[noreturn]] void task_end(int event, int status);
/* The index of the process with this pid, or with a thread of this tid. 0 means the caller.
 * SHM_PROCESSES: there is none. */
uint32_t task_find_process(long id);
/* The slot of the thread with this tid. 0 means the caller. SHM_THREADS: there is none. */
uint32_t task_find_thread(long tid);

/* Releases the robust mutexes of a thread of this process, and wakes a thread that joins it. */
void futex_exit(const struct shm_thread *thread);
/* Deletes the timers of a process, or disarms those that signal one thread. */
void timer_exit_process(uint32_t process);
void timer_exit_thread(uint32_t slot);
/* Deletes the timers of timer_create(2). Those of setitimer(2) outlive execve(2). */
void timer_exec(uint32_t process);
/* Sets the resource limits of the first process. */
void limits_begin(void);
/* RLIMIT_NPROC. The first is for clone(2), the second for a change of the real user, and the third
 * for execve(2). */
bool limits_allow_task(void);
void limits_on_user(void);
bool limits_allow_exec(void);
/* Sends the signal of RLIMIT_CPU, whose soft limit the process has reached. */
void limits_exceed_cpu(void);
/* When the process would reach that limit if one thread kept running, or SHM_NEVER. */
int64_t limits_cpu_end_ns(void);
/* Sleeps in place of a busy loop. */
void scheduler_spin(int64_t until_ns);

enum clock_kind {
    CLOCK_IS_INVALID,
    CLOCK_IS_MONOTONIC,
    CLOCK_IS_DATE,
    CLOCK_IS_CPU,
};
/* Classifies a clockid_t, and reads it. */
enum clock_kind time_read(long clock, int64_t *ns);

/* The timer slack of the calling thread. */
int64_t time_slack_ns(void);

static inline struct timespec time_split(int64_t ns)
{
    return (struct timespec){ns / NS_PER_S, ns % NS_PER_S};
}

/* Puts squall's vDSO into the auxiliary vector. */
void vdso_install(Elf64_auxv_t *vector);
/* The program's auxiliary vector. */
extern const Elf64_auxv_t *auxv_vector;

/* ------------------------------------------------------------------------------------ frozen.c */

/* Freezes the process for a snapshot. Returns when it resumes, and in each of its copies. */
void frozen_serve(void);
/* In a new real process: makes it end with squall. */
void frozen_follow_squall(bool has_twin);
/* The real process that simulates the node's disk. */
long frozen_squall_pid(void);
/* Opens a descriptor of that process again, as limits_open does. */
long frozen_reopen(long descriptor, int access);

#endif
