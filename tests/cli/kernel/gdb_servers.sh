#!/bin/bash
# `squall replay --gdb` on a terminal, with Redis from the host and from an image, and with a Go program.
# shellcheck source=tests/cli/lib.sh disable=SC2016 # gdb expands its own variables
. "$(dirname "$0")/../lib.sh"
exec </dev/null

terminal=(python3 "$root/tests/cli/shared/terminal.py")
prompt='<\(gdb\) '
# gdb would spend most of its time on the debug files of libc.
export XDG_CONFIG_HOME=$work/config
mkdir -p config/gdb
echo 'set debug-file-directory' >config/gdb/gdbinit
if ! gdb -q -batch -ex run --args true 2>&1 | grep -q 'exited normally'; then
    skip 'replay --gdb' 'the host cannot run programs under gdb'
    finish
    exit
fi

cat >redis.yaml <<'END'
squall: 2
name: redis
time: {warmup: 0s, limit: 2s}
system:
  model: process
  nodes: 1
  options: {command: [redis-server, --save, "", --protected-mode, "no"], protocol: redis, ready: {port: 6379}}
load:
  writes: {rate: 20/s, workload: {recordCount: 5}}
faults:
  - {name: crash, kind: NodeChaos, action: kill, at: 1s, duration: 100ms}
checks:
  - always: {invariant: no-lost-acked-write}
END

# debug_redis OPTION...: stops in a command after the restart, and at the request that misses a lost write.
debug_redis()
{
    local replay=(squall replay redis.yaml --allow-processes --seed 1 "$@")
    expect 1 -- "${replay[@]}"
    local same
    same="digest $(run_digest "$log")"
    expect 1 "$same" -- "${terminal[@]}" '<in aeMain ' "$prompt" '>info threads\n' '<bio_' "$prompt" \
        '>break setCommand\n' "$prompt" '>continue\n' '<Breakpoint 1,.* setCommand' "$prompt" \
        '>backtrace\n' '<in processCommand ' "$prompt" '>finish\n' '<in call ' "$prompt" \
        '>delete\n' "$prompt" '>continue\n' '<no longer exists' "$prompt" '>quit\n' -- "${replay[@]}" --gdb --until 1500ms
    expect 1 "$same" 'breakpoint 1,.* getCommand' -- "${replay[@]}" --gdb-command 'tbreak getCommand' \
        --gdb-command continue --gdb-command continue
}

if command -v redis-server >/dev/null; then
    debug_redis
    "$root/scenarios/compose/make-image.sh" images redis redis-server
    debug_redis --set system.options.image=redis --set 'system.options.imagePath=[./images]'
else
    skip "$topic: Redis" 'redis-server is not installed'
fi

cat >go.yaml <<'END'
squall: 2
name: go
time: {warmup: 0s, limit: 1s}
system:
  model: process
  nodes: 1
  options: {command: [./debugged], protocol: none}
checks: [{always: {invariant: process.runs}}]
END
if ! command -v go >/dev/null; then
    skip "$topic: Go" 'Go is not installed'
    finish
    exit
fi
holds 'Go builds the program' env CGO_ENABLED=0 go build -gcflags '-N -l' -o debugged "$root/tests/process/debugged.go"
replay=(squall replay go.yaml --allow-processes --seed 1)
expect 0 -- "${replay[@]}"
expect 0 "digest $(run_digest "$log")" -- "${terminal[@]}" "$prompt" '>info threads\n' '<\n +5 +Thread' "$prompt" \
    '>break main.add\n' "$prompt" '>continue\n' '<hit Breakpoint 1, main.add' "$prompt" '>next\n' '<atomic.AddInt64' "$prompt" \
    '>backtrace\n' '<in main.work ' "$prompt" '>ignore 1 50\n' "$prompt" '>continue\n' '<hit Breakpoint 1, main.add' "$prompt" \
    '>delete\n' "$prompt" '>continue\n' '<no longer exists' "$prompt" '>quit\n' -- "${replay[@]}" --gdb --until 200ms
# A panic stops at the instruction that has caused it.
expect 0 '^#0 .*main.add .*debugged.go:20$' -- "${replay[@]}" --set 'system.options.command=[./debugged, crash]' --gdb-command backtrace
finish
