#!/bin/bash
# Programs see the virtual CPU, whether or not the host can make cpuid fault: tests/process/virtual_cpu.c.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

if ! grep -qw avx2 /proc/cpuinfo || ! grep -qw aes /proc/cpuinfo; then
    skip "$topic" 'the host cannot provide x86-64-v3 with AES-NI'
    finish
    exit
fi
source=$root/tests/process/virtual_cpu.c
compile -o bin/probe -Wl,-z,noseparate-code "$source"
compile -o bin/probe-static -static -s "$source"
compile -o bin/probe-hidden -DHIDDEN "$source"
"$root/scenarios/compose/make-image.sh" oci test probe || exit 2
cat >cpu.yaml <<'END'
squall: 2
name: cpu
time: {warmup: 0s, limit: 1s}
system: {model: process, nodes: 1, options: {command: [probe], protocol: none, oneShot: true}}
seeds: 1
END
sed 's|protocol: none|&, image: ./oci:test|' cpu.yaml >image.yaml
replay=(squall replay --allow-processes --seed 1 --program-log)
untrapped=(probe untrapped)
# not squall's wording
virtual=('name Simulated CPU, version 306c4, core 0$' 'registers 7$' 'avx2 1, avx512 0, hwcap2 0, constant a2$'
    'cache 16777216$' 'case 306c4$' 'state 836, kept 1$' 'generated 306c4 13, unused a2, read 1$')

# run OUT COMMAND [WRAPPER...]
run()
{
    "${@:3}" squall run cpu.yaml --allow-processes -j1 --recheck 0% --out "$1" --set "system.options.command=[$2]"
}

notes()
{
    rows "$1/results.sqlite" "SELECT count(*) FROM note WHERE subject LIKE 'cpuid in %'"
}

digest()
{
    rows "$1/results.sqlite" 'SELECT trace_hash FROM run'
}

expect 0 "${virtual[@]}" -- "${replay[@]}" cpu.yaml
expect 0 "${virtual[@]}" -- "${untrapped[@]}" "${replay[@]}" cpu.yaml
expect 0 "${virtual[@]}" -- "${untrapped[@]}" "${replay[@]}" image.yaml
expect 0 "${virtual[@]}" -- "${untrapped[@]}" "${replay[@]}" cpu.yaml --set 'system.options.command=[env, ./bin/probe-static]'
expect 0 'flags.* sse4_2 .* avx2 ' '!avx512|rdrand' 'Simulated CPU' -- \
    "${replay[@]}" cpu.yaml --set 'system.options.command=[cat, /proc/cpuinfo]' # not squall's wording
expect 0 '!Simulated CPU' 'constant a2' -- "${replay[@]}" cpu.yaml --set system.options.cpuModel=host

# Bytes that may be data stay unchanged. Only a host that cannot trap them has a note, and the same run.
expect 0 -- run certain probe "${untrapped[@]}"
holds 'replaced instructions cause no note' [ "$(notes certain)" = 0 ]
expect 0 -- run exposed probe-hidden "${untrapped[@]}"
holds 'a note names the file' [ "$(notes exposed)" = 1 ]
expect 0 -- run trapped probe-hidden
holds 'the note does not change the run' [ "$(digest trapped)" = "$(digest exposed)" ]
if grep -qw cpuid_fault /proc/cpuinfo; then
    holds 'a trapped instruction causes no note' [ "$(notes trapped)" = 0 ]
    expect 0 'hidden 306c4, byte a2' -- "${replay[@]}" cpu.yaml --set 'system.options.command=[probe-hidden, hidden]'
fi

# Generated code can reach the real cpuid, and so depend on the host and on the core. That is no nondeterminism.
sed 's/\[probe\]/[probe, mapped]/' cpu.yaml >mapped.yaml
for out in first second; do
    expect 0 -- "${untrapped[@]}" squall run mapped.yaml --allow-processes -j1 --recheck 100% --out $out
done
sqlite3 second/results.sqlite "UPDATE run SET trace_hash='0123456789abcdef'; DELETE FROM recheck; UPDATE shard SET host='other'"
exposed='any(.differences[]; is({kind: "instruction", candidate: true}))'
expect_replay 4 '.cause == "unknown"' "$exposed" -- squall replay second --allow-processes
expect 0 -- squall merge both first second
expect_outcome 3 '.nondeterministic == 0' -- squall gate both
stored both 'SELECT count(*) FROM v_nondeterministic' 0
cp -r second trapping
sqlite3 trapping/results.sqlite "DELETE FROM shard_host WHERE name='host-cpu'"
expect_replay 4 '.cause == "unknown"' "$exposed" -- "${untrapped[@]}" squall replay trapping --allow-processes
if [ "$(nproc)" -gt 1 ]; then
    expect 4 'again +[a-z]+ trace' 'core +DIFFERS' '!NONDETERMINISM' -- "${untrapped[@]}" squall doctor mapped.yaml --allow-processes -j2
fi

# A replay takes the smaller CPU of a stored run, and so does a bundle. The lowest 7 features are x86-64-v2 with AES-NI.
expect 0 -- squall run cpu.yaml --allow-processes -j1 --recheck 0%
sqlite3 out/cpu/results.sqlite "UPDATE input SET state=(1<<62)+127 WHERE path='/proc/cpuinfo'"
changed=$(squall replay cpu.yaml --allow-processes --seed 1 --format json 2>/dev/null | jq -r .digest)
holds 'the smaller CPU has another run' [ "$changed" != "$(digest out/cpu)" ]
sqlite3 out/cpu/results.sqlite "UPDATE run SET trace_hash='$changed'"
smaller=('version 206c1' 'avx2 0' 'state 0, kept 1')
expect 0 "${smaller[@]}" -- "${replay[@]}" cpu.yaml --pack smaller.tgz
rm -r out
expect 0 "${smaller[@]}" '!@changed-cpu' -- squall replay smaller.tgz --allow-processes --program-log

finish
