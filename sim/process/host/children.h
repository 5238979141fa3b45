/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Waiting for the real processes of programs. In a twin (sim/host/program/snapshot.h), some of them
 * are children of the twin's parent, which waits for those on request. */
#ifndef SQUALL_PROCESS_CHILDREN_H
#define SQUALL_PROCESS_CHILDREN_H

#include <stdint.h>
#include <sys/wait.h>

/* waitid(2) with WEXITED and further options. False: there is no such process. */
bool children_wait(idtype_t type, pid_t id, siginfo_t *info, int options);
/* Kills and reaps a process group, if it still has a process of ours. */
void children_end_group(pid_t group);
/* The real CPU time of a process, which may be a zombie. */
int64_t children_cpu_ns(pid_t pid);
/* The part of it in user mode. Most kernels advance this clock only at their ticks. */
int64_t children_user_ns(pid_t pid);

/* In a twin: sends the requests to this datagram socket. */
void children_delegate(int socket);
/* In its parent: serves one request from the other end. */
void children_serve(int socket);

#endif
