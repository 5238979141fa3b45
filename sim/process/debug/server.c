/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The packets are those of "Remote Protocol" in gdb's manual. An empty reply means that a packet is
 * not supported. */
#include "sim/process/debug/server.h"

#include "sim/process/debug/objects.h"

#include <stdio.h>
#include <sys/wait.h>

#define FAILED     "E01"
#define DATA_BYTES (REMOTE_PACKET_BYTES / 2 - 32)

static uint8_t buffer[DATA_BYTES];

static const struct shm *shm_of(const struct server *server)
{
    return server->tracee.threads.shm;
}

static const char *program_of(const struct server *server)
{
    return shm_of(server)->process[server->tracee.threads.process].program;
}

/* gdb has its own signal numbers. */
static uint32_t gdb_signal(int signal)
{
    static const uint8_t different[32] = {[SIGBUS] = 10,     [SIGUSR1] = 30, [SIGUSR2] = 31,
                                          [SIGSTKFLT] = 143, [SIGCHLD] = 20, [SIGCONT] = 19,
                                          [SIGSTOP] = 17,    [SIGTSTP] = 18, [SIGURG] = 16,
                                          [SIGIO] = 23,      [SIGPWR] = 32,  [SIGSYS] = 12};
    const uint32_t number = (uint32_t)signal;
    return number < 32    ? different[number] != 0 ? different[number] : number
           : number == 32 ? 77
           : number == 64 ? 78
                          : number + 12;
}

/* -------------------------------------------------------------------------------------- threads */

static void add_thread_id(const struct server *server, uint32_t slot, struct text *text)
{
    text_printf(text, "p%x.%x", (unsigned)server->pid, (unsigned)shm_of(server)->thread[slot].tid);
}

/* SHM_THREADS: the id means all threads or any thread, or its thread has exited. */
static uint32_t take_thread(const struct server *server, const char **at)
{
    if (remote_take(at, "p")) {
        (void)remote_take_number(at);
    }
    const uint64_t tid = remote_take_number(at);
    for (uint32_t slot = 0; slot < shm_of(server)->threads; slot++) {
        if (threads_has(&server->tracee.threads, slot) &&
            (uint64_t)shm_of(server)->thread[slot].tid == tid) {
            return slot;
        }
    }
    return SHM_THREADS;
}

static void list_threads(const struct server *server, struct text *xml)
{
    char buffer_of_name[SYSCALL_NAME_SIZE];
    text_add(xml, "<threads>");
    for (uint32_t slot = 0; slot < shm_of(server)->threads; slot++) {
        const struct shm_thread *thread = &shm_of(server)->thread[slot];
        if (!threads_has(&server->tracee.threads, slot)) {
            continue;
        }
        text_add(xml, "<thread id=\"");
        add_thread_id(server, slot, xml);
        text_add(xml, "\" name=\"");
        objects_add_xml(xml, thread->name);
        text_add(xml, "\">");
        if (thread->state == THREAD_BLOCKED && thread->entry.call != ENTRY_NO_CALL) {
            text_printf(xml, "blocked in %s",
                        syscall_name((uint32_t)thread->entry.call, buffer_of_name));
        }
        text_add(xml, "</thread>");
    }
    text_add(xml, "</threads>");
}

static void answer_stop(struct server *server, const char *, struct text *reply)
{
    const struct server_stop *stop = &server->stop;
    text_printf(reply, "T%02x", gdb_signal(stop->signal));
    if (stop->is_exec) {
        struct text name;
        text_init(&name);
        objects_add_name(&server->tracee, program_of(server), &name);
        text_add(reply, "exec:");
        remote_add_hex(reply, text_of(&name), strlen(text_of(&name)));
        text_release(&name);
        text_add(reply, ";");
    } else if (stop->event == TRACEE_BREAKPOINT) {
        text_add(reply, "swbreak:;");
    } else if (stop->event == TRACEE_WATCHPOINT) {
        text_printf(reply, "watch:%llx;", (unsigned long long)server->tracee.watched);
    }
    text_add(reply, "thread:");
    add_thread_id(server, stop->slot, reply);
    text_add(reply, ";");
}

static void answer_current(struct server *server, const char *request, struct text *reply)
{
    if (request[0] == '\0') { /* else it is qCRC */
        text_add(reply, "QC");
        add_thread_id(server, server->stop.slot, reply);
    }
}

static void answer_select(struct server *server, const char *request, struct text *reply)
{
    const uint32_t slot = take_thread(server, &request);
    server->selected = slot != SHM_THREADS ? slot : server->stop.slot;
    text_add(reply, "OK");
}

static void answer_alive(struct server *server, const char *request, struct text *reply)
{
    text_add(reply, take_thread(server, &request) != SHM_THREADS ? "OK" : FAILED);
}

static void answer_tls(struct server *server, const char *request, struct text *reply)
{
    struct debug_registers registers;
    const uint32_t slot = take_thread(server, &request);
    const uint64_t offset = remote_take_number(&request);
    const uint64_t block =
        slot != SHM_THREADS && tracee_get(&server->tracee, slot, &registers)
            ? objects_find_tls(&server->tracee, &registers, remote_take_number(&request))
            : 0;
    if (block == 0) {
        text_add(reply, FAILED);
        return;
    }
    text_printf(reply, "%016llx", (unsigned long long)block + offset);
}

/* ------------------------------------------------------------------------ registers and memory */

static void answer_registers(struct server *server, const char *, struct text *reply)
{
    struct debug_registers registers;
    if (!tracee_get(&server->tracee, server->selected, &registers)) {
        registers = (struct debug_registers){0}; /* the loader has not started its program */
    }
    debug_encode(&registers, buffer);
    remote_add_hex(reply, buffer, DEBUG_REGISTER_BYTES);
}

/* The node's kernel would overwrite the registers of a thread that waits in it. */
static void answer_set_registers(struct server *server, const char *request, struct text *reply)
{
    struct debug_registers registers;
    if (server->selected != server->tracee.live) {
        text_add(reply, "E.the thread is in a system call or at a signal; first use stepi");
        return;
    }
    if (remote_take_hex(&request, buffer, sizeof(buffer)) != DEBUG_REGISTER_BYTES ||
        !debug_get(server->tracee.pid, &registers)) {
        text_add(reply, FAILED);
        return;
    }
    debug_decode(&registers, buffer);
    server->has_changed = true;
    text_add(reply, debug_set(server->tracee.pid, &registers) ? "OK" : FAILED);
}

static void answer_read(struct server *server, const char *request, struct text *reply)
{
    const uint64_t address = remote_take_number(&request);
    const uint64_t wanted = remote_take_number(&request);
    const size_t size = tracee_read(&server->tracee, address, buffer,
                                    wanted < sizeof(buffer) ? wanted : sizeof(buffer));
    remote_add_hex(reply, buffer, size);
    text_add(reply, size == 0 ? FAILED : "");
}

static void answer_write(struct server *server, const char *request, struct text *reply)
{
    static uint8_t data[REMOTE_PACKET_BYTES / 2];
    const uint64_t address = remote_take_number(&request);
    const uint64_t size = remote_take_number(&request);
    const bool is_written = remote_take_hex(&request, data, sizeof(data)) == size &&
                            tracee_write(&server->tracee, address, data, size);
    server->has_changed = server->has_changed || is_written;
    text_add(reply, is_written ? "OK" : FAILED);
}

/* The types are breakpoint (0), hardware breakpoint (1), write (2), read (3) and access (4). The
 * CPU cannot watch only reads, so gdb then asks for accesses. */
static void change_point(struct server *server, const char *request, bool adds, struct text *reply)
{
    struct tracee *tracee = &server->tracee;
    const uint64_t type = remote_take_number(&request);
    const uint64_t address = remote_take_number(&request);
    const uint64_t size = remote_take_number(&request);
    const struct debug_watchpoint range = {address, (uint32_t)size, type == 4};
    bool is_done = true;
    if (type == 0 && adds) {
        is_done = tracee_add_breakpoint(tracee, address);
    } else if (type == 0) {
        tracee_remove_breakpoint(tracee, address);
    } else if (type != 2 && type != 4) {
        return;
    } else if (adds) {
        is_done = size == range.size && tracee_add_watchpoint(tracee, range);
    } else {
        tracee_remove_watchpoint(tracee, range);
    }
    text_add(reply, is_done ? "OK" : FAILED);
}

static void answer_insert(struct server *server, const char *request, struct text *reply)
{
    change_point(server, request, true, reply);
}

static void answer_remove(struct server *server, const char *request, struct text *reply)
{
    change_point(server, request, false, reply);
}

/* -------------------------------------------------------------------------------------- queries */

/* `request` ends in "OFFSET,LENGTH". */
static void answer_part(const void *data, size_t size, const char *request, struct text *reply)
{
    const char *colon = strrchr(request, ':');
    request = colon != NULL ? colon + 1 : request;
    uint64_t offset = remote_take_number(&request);
    uint64_t length = remote_take_number(&request);
    offset = offset < size ? offset : size;
    length = length < DATA_BYTES ? length : DATA_BYTES;
    text_add(reply, length < size - offset ? "m" : "l");
    remote_add_binary(reply, (const char *)data + offset,
                      length < size - offset ? length : size - offset);
}

static void answer_transfer(struct server *server, const char *request, struct text *reply)
{
    Elf64_auxv_t vector[OBJECTS_VECTOR_MAX];
    struct text text;
    text_init(&text);
    if (remote_take(&request, "auxv:read:")) {
        answer_part(vector, objects_read_vector(&server->tracee, vector), request, reply);
    } else if (remote_take(&request, "features:read:")) {
        text_add(&text, "<target><architecture>" DEBUG_ARCHITECTURE
                        "</architecture><osabi>GNU/Linux</osabi></target>");
    } else if (remote_take(&request, "threads:read:")) {
        list_threads(server, &text);
    } else if (remote_take(&request, "libraries-svr4:read:")) {
        objects_list(&server->tracee, &text);
    } else if (remote_take(&request, "exec-file:read:")) {
        objects_add_name(&server->tracee, program_of(server), &text);
    }
    if (text_of(&text)[0] != '\0') {
        answer_part(text_of(&text), strlen(text_of(&text)), request, reply);
    }
    text_release(&text);
}

static void answer_file(struct server *server, const char *request, struct text *reply)
{
    files_answer(&server->files, request, reply);
}

static void answer_monitor(struct server *server, const char *request, struct text *reply)
{
    char command[16];
    struct text text;
    command[remote_take_hex(&request, command, sizeof(command) - 1)] = '\0';
    text_init(&text);
    if (strcmp(command, "status") == 0) {
        server->describe(&text);
    } else {
        text_add(&text, "monitor status: shows the virtual time and the node's processes\n");
    }
    text_add(reply, "O");
    remote_add_hex(reply, text_of(&text), strlen(text_of(&text)));
    remote_send(&server->remote, reply);
    text_clear(reply);
    text_add(reply, "OK");
    text_release(&text);
}

static void answer_supported(struct server *, const char *, struct text *reply)
{
    text_printf(reply,
                "PacketSize=%x;QStartNoAckMode+;multiprocess+;swbreak+;exec-events+;"
                "vContSupported+;qXfer:features:read+;qXfer:auxv:read+;qXfer:threads:read+;"
                "qXfer:libraries-svr4:read+;qXfer:exec-file:read+",
                REMOTE_PACKET_BYTES);
}

static void answer_no_acknowledgments(struct server *server, const char *, struct text *reply)
{
    server->remote.acknowledges = false;
    text_add(reply, "OK");
}

/* The first row whose prefix matches applies. It has a function or a fixed reply. */
static const struct {
    const char *prefix;
    void (*answer)(struct server *server, const char *request, struct text *reply);
    const char *reply;
} packets[] = {
    {"?", answer_stop, NULL},
    {"g", answer_registers, NULL},
    {"G", answer_set_registers, NULL},
    {"m", answer_read, NULL},
    {"M", answer_write, NULL},
    {"Z", answer_insert, NULL},
    {"z", answer_remove, NULL},
    {"Hg", answer_select, NULL},
    {"H", NULL, "OK"},
    {"T", answer_alive, NULL},
    {"qC", answer_current, NULL},
    {"qAttached", NULL, "0"}, /* `quit` then ends the replay */
    {"qGetTLSAddr:", answer_tls, NULL},
    {"qRcmd,", answer_monitor, NULL},
    {"qSupported", answer_supported, NULL},
    {"qSymbol", NULL, "OK"},
    {"qXfer:", answer_transfer, NULL},
    {"QStartNoAckMode", answer_no_acknowledgments, NULL},
    {"vCont?", NULL, "vCont;c;C;s;S"},
    {"vFile:", answer_file, NULL},
    {"vKill", NULL, "OK"},
    {"D", NULL, "OK"},
};

/* ------------------------------------------------------------------------------------- resuming */

/* The seed schedules the threads, and the run decides which signals they get. Only a step has any
 * effect. */
static void read_actions(struct server *server, const char *request)
{
    struct tracee_step *step = &server->tracee.step;
    bool continues = false;
    *step = (struct tracee_step){.slot = SHM_THREADS};
    for (const char *at = request; at != NULL; at = strchr(at + 1, ';')) {
        const char *id = at + 1 + strcspn(at + 1, ":;");
        if (at[1] != 's' && at[1] != 'S') {
            continues = true;
        } else if (step->slot == SHM_THREADS) {
            step->slot = remote_take(&id, ":") ? take_thread(server, &id) : server->stop.slot;
        }
    }
    step->is_alone = step->slot != SHM_THREADS && !continues;
}

static enum server_action answer(struct server *server, const char *request, struct text *reply)
{
    if (request == NULL || strcmp(request, "k") == 0) {
        return SERVER_QUITS;
    }
    if (text_glob("vCont;*", request)) {
        read_actions(server, strchr(request, ';'));
        return SERVER_RESUMES;
    }
    const char *rest = request;
    for (size_t i = 0; i < sizeof(packets) / sizeof(packets[0]) && rest == request; i++) {
        if (remote_take(&rest, packets[i].prefix) && packets[i].answer != NULL) {
            packets[i].answer(server, rest, reply);
        } else if (rest != request) {
            text_add(reply, packets[i].reply);
        }
    }
    remote_send(&server->remote, reply);
    return request[0] == 'D'              ? SERVER_DETACHES
           : text_glob("vKill*", request) ? SERVER_QUITS
                                          : SERVER_SERVES;
}

enum server_action server_serve(struct server *server, struct server_stop stop)
{
    enum server_action action = SERVER_SERVES;
    struct text reply;
    text_init(&reply);
    server->stop = stop;
    server->selected = stop.slot;
    (void)fflush(NULL);
    if (server->awaits_stop) {
        answer_stop(server, "", &reply);
        remote_send(&server->remote, &reply);
    }
    server->stop.is_exec = false;
    while (action == SERVER_SERVES) {
        text_clear(&reply);
        action = answer(server, remote_receive(&server->remote), &reply);
    }
    server->awaits_stop = action == SERVER_RESUMES;
    server->tracee.watched = 0;
    text_release(&reply);
    return action;
}

void server_report_end(struct server *server, int status)
{
    struct text reply;
    text_init(&reply);
    text_printf(&reply, "%c%02x;process:%x", WIFEXITED(status) ? 'W' : 'X',
                WIFEXITED(status) ? (unsigned)WEXITSTATUS(status) : gdb_signal(WTERMSIG(status)),
                (unsigned)server->pid);
    if (server->awaits_stop) {
        remote_send(&server->remote, &reply);
    }
    server->awaits_stop = false;
    text_release(&reply);
}
