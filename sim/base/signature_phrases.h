/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Phrases that are part of released failure signatures. Messages use them too. Never reword one:
 * the `knownDefects` of users' scenarios would stop matching. */
#ifndef SQUALL_BASE_SIGNATURE_PHRASES_H
#define SQUALL_BASE_SIGNATURE_PHRASES_H

#define PHRASE_DOUBLE_FREE   "freed a block twice"
#define PHRASE_INVALID_FREE  "freed an invalid pointer"
#define PHRASE_OUT_OF_MEMORY "was killed: out of memory (limit %llu MiB)"

#define PHRASE_EXITED      "exited with status %d"
#define PHRASE_KILLED      "was killed by signal %d (SIG%s)"
#define PHRASE_DEADLOCKED  "deadlocked"
#define PHRASE_STOPPING    " during an orderly stop"
#define PHRASE_NO_OUTPUT   "none"
#define PHRASE_OUTPUT      "; its last output:"
#define PHRASE_ERROR_REPLY "replied to '%s' with an error: %.*s"
#define PHRASE_NO_FILE     "cannot create '%.255s' on the disk: %s"

#define PHRASE_ENDLESS_LOOP "hangs in an endless loop"
#define PHRASE_WATCHDOG                                                                            \
    "watchdog reset the node, although no fault had been active since its host booted"
#define PHRASE_EVERY_START " at every start"

#define PHRASE_ENDED_EARLY      "ended before all nodes were ready"
#define PHRASE_NOT_READY        "was not ready after %.32s (readyTimeout): %s"
#define PHRASE_RESTARTED        "restarted, and "
#define PHRASE_NO_LISTENER      "nothing listens on port %.20s"
#define PHRASE_NO_LOG_LINE      "no log line matches '%.100s'"
#define PHRASE_COMMAND          "its command %s"
#define PHRASE_UNFINISHED       "did not finish"
#define PHRASE_TIMED_OUT        "did not finish within %.32s (commandTimeout)"
#define PHRASE_TOO_MUCH         "printed more than %u MiB"
#define PHRASE_NO_PROCESS       "did not start, because the node has too many processes"
#define PHRASE_NO_SHELL         "did not start, because /bin/sh cannot run"
#define PHRASE_NO_PROGRAM       "did not start, because its program cannot run"
#define PHRASE_HEALTH_TIMEOUT   "exceeded its timeout"
#define PHRASE_HEALTH_CHECK     "its health check %s"
#define PHRASE_STAYED_UNHEALTHY "was healthy before the faults, and stayed unhealthy after them"
#define PHRASE_UNHEALTHY        "became unhealthy: its health check %s"
#define PHRASE_INCOMPLETE       "its one-shot program has not completed"
#define PHRASE_SETUP_LATE       "did not exit within %d minutes of virtual time"
#define PHRASE_BOOT_TOO_BIG                                                                        \
    "files of the first boot do not fit on the disk; raise disk.default.capacity"
#define PHRASE_SETUP_TOO_BIG "files of setup do not fit on the disk; raise disk.default.capacity"

#define PHRASE_RESTART_LOOP     "is in a restart loop"
#define PHRASE_POD_UNREADY      "kept its pod from becoming ready"
#define PHRASE_POD_FAILED       "was in a pod that failed"
#define PHRASE_STARTUP_PROBE    "failed its startup probe"
#define PHRASE_READINESS_PROBE  "failed its readiness probe"
#define PHRASE_LIVENESS_PROBE   "failed its liveness probe"
#define PHRASE_POST_START       "failed its postStart hook"
#define PHRASE_HOOK_BUSY        "did not finish its hook"
#define PHRASE_CONTAINER_BUSY   "did not complete"
#define PHRASE_CONTAINER_EXITED "has exited"

#define PHRASE_CLIENT_ENDED                                                                        \
    "client on %s %s before its first response, %u times (if it starts before its server, give "   \
    "the server the option 'ready'); %s"
#define PHRASE_NO_CLIENT "%u of the client on %s cannot start: %s"
#define PHRASE_STDERR    "its stderr: "
#define PHRASE_NO_STDERR "its stderr is empty"

#define PHRASE_MISSING_CALLS " missing-calls "
#define PHRASE_FEWER_CALLS   " fewer-calls "
#define PHRASE_FAILED_CALLS  " failed-calls "

#define PHRASE_WRONG_BALANCE  "wrong-balance"
#define PHRASE_LEASE_OUTLIVED "lease-outlived-ttl"

#define PHRASE_NAME_END      "' failed"
#define PHRASE_BAD_ASSERTION "malformed assertion line: %s"
#define PHRASE_NOT_OBJECT    "it is not a JSON object"
#define PHRASE_NOT_BOOLEAN   "'hit', 'must_hit' and 'condition' must be true or false"
#define PHRASE_NOT_STRING    "'message' must be a string"
#define PHRASE_BAD_TYPE      "'assert_type' must be always, sometimes or reachability"

#endif
