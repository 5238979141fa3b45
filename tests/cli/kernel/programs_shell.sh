#!/bin/bash
# `squall replay` with --shell, --exec and --copy-files.
# shellcheck source=tests/cli/lib.sh disable=SC2016 # the node's shell expands the variables
. "$(dirname "$0")/../lib.sh"
exec </dev/null

cat >node.yaml <<END
squall: 2
name: node
time: {warmup: 0s, limit: 3s, cpuLimit: 60s}
system:
  model: process
  nodes: 2
  options:
    protocol: none
    environment: {COLOR: green}
    command:
      - sh
      - -c
      - |
        mkdir -p deep/er; echo kept >deep/er/kept; sync; echo lost >lost; ln -s $work/outside link; mkfifo fifo
        i=0; while :; do i=\$((i + 1)); echo \$i >next; mv next count; sleep 0.25; done
faults:
  - {name: kill, kind: NodeChaos, action: kill, selector: {node: n2}, at: 1s, duration: 500ms}
  - {name: pause, kind: NodeChaos, action: pause, selector: {node: n2}, at: 2s, duration: 500ms}
END
replay=(squall replay node.yaml --allow-processes --seed 1)
early=("${replay[@]}" --until 600ms --node n2)
terminal=(python3 "$root/tests/cli/shared/terminal.py")

# ------------------------------------------------------------------------------------------------------------------ --exec
"${replay[@]}" --until 600ms >stopped
"${replay[@]}" >whole
expect 7 "$(run_digest stopped)" '^green 3$' -- "${early[@]}" --exec 'echo $COLOR $(cat count); exit 7'
snapshot exec no_numbers
expect 0 '^ran$' -- "${early[@]}" --expect-hash "$(run_digest whole)" --exec 'echo ran'
expect 4 '!^ran$' -- "${early[@]}" --expect-hash 0123456789abcdef --exec 'echo ran'
# Standard output has only the command's bytes.
printf '\0\033[1m\377' >bytes
"${early[@]}" --exec cat <bytes >copied 2>"$log"
expect 0 -- cmp bytes copied
# The node keeps running beyond its faults and the time limit.
expect 0 '^2[0-9]$' -- "${early[@]}" --exec 'sleep 5; cat count'
expect 137 -- "${early[@]}" --exec 'kill -9 $$'
expect 124 @stopped-early -- "${early[@]}" --exec 'sleep infinity' --exec-timeout 1s
expect 124 @stopped-early -- "${early[@]}" --set time.cpuLimit=1s --exec 'while :; do i=$((i + 1)); done'
expect 0 '^3$' '^7$' -- sh -c 'echo "cat count; sleep 1; cat count" | "$@"' sh "${early[@]}" --shell
expect 2 @no-match -- "${replay[@]}" --until 1200ms --node n2 --exec true
expect 2 @no-match -- "${replay[@]}" --until 2200ms --node n2 --exec true
snapshot paused about n2
expect 2 @no-failure -- "${replay[@]}" --stop-before-failure --node n1 --exec true
# The shell outlives the crash that it came to see.
expect 0 '^last words$' 'status 3' -- "${replay[@]}" --node n1 --stop-before-failure --exec 'sleep 1; cat note' \
    --set 'system.options.command=[sh, -c, "echo last words >note; sleep 0.5; exit 3"]'
# The same when the program has run ahead of the simulation.
printf '#include <unistd.h>\nint main(void) { usleep(500000); usleep(100); usleep(100); return 3; }\n' >ahead.c
${CC:-cc} -o ahead ahead.c || exit 2
expect 0 '^alive$' 'status 3' -- "${replay[@]}" --stop-before-failure --exec 'sleep 1; echo alive' \
    --set system.nodes=1 --set 'faults=[]' --set 'system.options.command=[./ahead]'

# ---------------------------------------------------------------------------------------------------------------- terminal
# Ctrl-C ends a command, Ctrl-Z stops one, and Ctrl-D ends `cat` and then the shell.
prompt='<n2\$ '
expect 5 '^count=3$' '^status=130$' '^got:typed$' '^stopped=1$' -- "${terminal[@]}" \
    "$prompt" '>echo count=$(cat count)\n' \
    "$prompt" '>sh -c "echo asleep=$?; exec sleep infinity"\n' '<asleep=0' '>\x03' "$prompt" '>echo status=$?\n' \
    "$prompt" '>sh -c "echo reading=$?; exec sed s/^/got:/"\n' '<reading=0' '>typed\n\x04' \
    "$prompt" '>sh -c "echo waiting=$?; exec cat"\n' '<waiting=0' '>\x1a' "$prompt" '>echo stopped=$(jobs -s | wc -l); kill -9 %1; wait\n' \
    "$prompt" '>stty -echo; (exit 5)\n' "$prompt" '>\x04' -- "${early[@]}" --shell
expect 130 -- "${terminal[@]}" '<busy=0' '>\x03' -- "${early[@]}" --exec 'echo busy=$?; sleep 0.1; while :; do i=$((i + 1)); done'

# ------------------------------------------------------------------------------------------------------------ --copy-files
expect 0 -- "${early[@]}" --copy-files seen
snapshot copy no_numbers
expect 0 '^kept$' '^lost$' '^3$' -- cat seen/deep/er/kept seen/lost seen/count
expect 0 "^$work/outside$" -- readlink seen/link
expect 0 -- "${replay[@]}" --until 1200ms --copy-files durable --durable
expect 0 -- test -s durable/n1/deep/er/kept -a -s durable/n2/deep/er/kept -a ! -s durable/n1/lost -a ! -e outside
expect 2 @protected-file -- "${early[@]}" --copy-files seen
expect 2 @unwritable-file -- "${early[@]}" --copy-files node.yaml
cat >mapped.c <<'END'
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>
int main(void)
{
    const int file = open("mapped", O_RDWR | O_CREAT, 0600);
    if (write(file, "old\n", 4) != 4) return 1;
    sync();
    memcpy(mmap(NULL, 4, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0), "new", 3);
    return pause();
}
END
${CC:-cc} -o mapped mapped.c || exit 2
expect 0 -- "${early[@]}" --set 'system.options.command=[./mapped]' --copy-files map-seen
expect 0 -- "${early[@]}" --set 'system.options.command=[./mapped]' --copy-files map-durable --durable
expect 0 '^map-seen/mapped:new$' '^map-durable/mapped:old$' -- grep -r . map-seen map-durable
expect 0 -- squall replay tiny.yaml --seed 1 --until 1s --node n1 --copy-files model
expect 0 '^[1-9]' -- sqlite3 model/store.db 'SELECT count(*) FROM kv'
cat >names.c <<'END'
#include "squall.h"
static enum sq_status boot(struct sq_env *env)
{
    static const char *const names[] = {"../up", "/root", "a/../../b", "..", "sub/file"};
    for (int i = 0; i < 5; i++) {
        sq_file file;
        env->disk->open(env, names[i], SQ_OPEN_CREATE, &file);
    }
    return SQ_OK;
}
const struct sq_model *squall_plugin_v1(void)
{
    static const struct sq_model model = {
        .abi_version = SQ_ABI_VERSION, .size = sizeof(model), .name = "names", .version = "1", .boot = boot};
    return &model;
}
END
plugin -o names.so names.c
scenario names.yaml <<<$'time: {warmup: 0s, limit: 1s}\nsystem: {model: ./names.so, nodes: 1}'
expect 0 -- squall replay names.yaml --until 1s --node n1 --copy-files odd/names
expect 0 '^5$' -- sh -c 'find odd/names -type f | wc -l'
expect 0 -- test -f odd/names/sub/file -a -f odd/names/%2E%2E%2Fup -a ! -e odd/up -a ! -e odd/b

# ---------------------------------------------------------------------------------------------------------------- mistakes
expect 2 @unsupported-by-model -- squall replay tiny.yaml --shell
expect 2 @missing-argument -- "${replay[@]}" --shell
expect 2 @unknown-node -- "${replay[@]}" --node n3 --shell
expect 2 @missing-argument -- "${early[@]}" --exec ''
expect 2 @missing-prerequisite -- "${early[@]}"
expect 2 @missing-prerequisite -- "${early[@]}" --shell --durable
expect 2 @missing-prerequisite -- "${early[@]}" --copy-files new --exec-timeout 1s
for other in --exec=true --copy-files=new --gdb --format=json; do
    expect 2 @conflicting-options -- "${early[@]}" --shell "$other"
done

# ------------------------------------------------------------------------------------------------------------------ images
if ! command -v busybox >/dev/null; then
    skip 'shells in images' 'busybox is not installed'
    finish
    exit
fi
mkdir -p alone/usr/local/bin
cp "$(command -v busybox)" alone/usr/local/bin
"$root/scenarios/compose/make-image.sh" -c '"User": "70", "Env": ["A=image"]' oci plain busybox || exit 2
"$root/scenarios/compose/make-image.sh" -d alone oci no-shell || exit 2
cat >image.yaml <<'END'
squall: 2
name: image
time: {warmup: 0s, limit: 2s}
system:
  groups:
    - name: a
      model: process
      nodes: 1
      options: {protocol: none, image: plain, imagePath: [./oci], user: "0", mounts: {/v: 'shared:v'},
                command: [sh, -c, 'echo own >/own; echo shared >/v/file; exec nc -ll -p 80 -e echo served']}
    - name: b
      model: process
      nodes: 1
      options: {protocol: none, image: plain, imagePath: [./oci], command: [sleep, "99"]}
    - name: c
      model: process
      nodes: 1
      options: {protocol: none, image: no-shell, imagePath: [./oci], command: [busybox, sleep, "99"]}
END
replay=(squall replay image.yaml --allow-processes --seed 1 --until 1s)
expect 0 '^70 image$' '^served$' -- "${terminal[@]}" '<b-1\$ ' '>echo $(id -u) $A; nc a-1 80\n' '<served\r' '<b-1\$ ' '>\x04' -- \
    "${replay[@]}" --node b-1 --shell
expect 0 '^a  b c$' -- "${replay[@]}" --node c-1 --exec "busybox echo 'a  b' c"
expect 127 -- "${replay[@]}" --node c-1 --exec absent
expect 2 @missing-program -- "${replay[@]}" --node c-1 --exec 'busybox ls | busybox wc'
expect 2 @missing-program -- "${replay[@]}" --node c-1 --shell
expect 0 -- "${replay[@]}" --node a-1 --copy-files container
expect 0 '^own$' '^shared$' -- cat container/own container/v/file
expect 0 -- test ! -e container/bin
finish
