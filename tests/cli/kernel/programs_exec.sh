#!/bin/bash
# Programs that start programs, and static programs, in `model: process`.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

compile()
{
    ${CC:-cc} -D_GNU_SOURCE "$@" || exit 2
}

cat >node.yaml <<END
squall: 2
name: node
time: {warmup: 0s, limit: 3s}
system: {model: process, nodes: 1, options: {command: [sh, ./node.sh], environment: {HOST: $work}, protocol: none}}
load: {app: {rate: 1/s}}
accept: [untested-load]  # the load only keeps the run going
checks: [{always: process.runs}]
seeds: 1
END

# script COMMANDS: the node runs them in a shell, and then sleeps.
script()
{
    printf '%s\nexec sleep 1000\n' "$1" >node.sh
}

# shellcheck disable=SC2120 # `expect` passes arguments
replay()
{
    squall replay node.yaml --allow-processes --seed 1 --program-log "$@"
}

# ------------------------------------------------------------------------------------------------------ as on Linux
compile -fPIE -c "$root/tests/process/exec.c"
compile -o dynamic exec.o -pthread
compile -o static -static exec.o -pthread
compile -o static-pie -static-pie exec.o -pthread
mkdir native
expect 0 'as on Linux' -- sh -c 'cd native && ../dynamic'
for program in dynamic static static-pie; do
    expect 0 'n1 +as on Linux' -- replay --set "system.options.command=[./$program, stay]"
done
script "\$HOST/static && cp \$HOST/static-pie . && ./static-pie && echo both passed"
expect 0 'both passed' -- replay
expect 0 '!NONDETERMINISM' -- squall run node.yaml --allow-processes -j1 --seeds 1..2 --recheck 100% --out twice

# ------------------------------------------------------------------------------------------------------- addresses
script "\$HOST/dynamic addresses; env -i \$HOST/static addresses; \$HOST/static-pie addresses"
expect 0 'addresses 0x' -- replay
grep -E 'addresses|digest' "$log" >here
elsewhere=$work/a-directory-with-a-much-longer-name
mkdir -p "$elsewhere/bin" "$elsewhere/lib/squall"
cp "$squall_path" "$elsewhere/bin"
cp "${squall_path%/*}/squall-load" "$elsewhere/lib/squall"
"$elsewhere/bin/squall" replay node.yaml --allow-processes --seed 1 --program-log | grep -E 'addresses|digest' >there
holds 'addresses do not depend on where squall is installed' cmp here there
rm "$elsewhere/lib/squall/squall-load"
expect 5 squall-load -- "$elsewhere/bin/squall" replay node.yaml --allow-processes --seed 1

# ---------------------------------------------------------------------------------------------------------- guards
# The dynamic linker calls `choose` before any constructor, also that of squall's library.
cat >escape.c <<END
#include <fcntl.h>
#include <stdio.h>
#include <sys/syscall.h>
static long result;
static void nothing(void) {}
static void (*choose(void))(void)
{
#ifdef __x86_64__
    __asm__ volatile("syscall" : "=a"(result) : "a"(SYS_creat), "D"("$work/escaped"), "S"(0600) : "rcx", "r11", "memory");
#else /* openat(AT_FDCWD, path, O_WRONLY | O_CREAT, 0600) */
    __asm__ volatile("mov x0, -100; mov x1, %1; mov x2, 0101; mov x3, 0600; mov x8, 56; svc 0; mov %0, x0"
                     : "=r"(result) : "r"("$work/escaped") : "x0", "x1", "x2", "x3", "x8", "memory");
#endif
    return nothing;
}
void chosen(void) __attribute__((ifunc("choose")));
int main(void) { chosen(); printf("result %ld\n", result); }
END
compile -o escape escape.c -Wl,-z,now
compile -o escape-static -static escape.c
holds 'the program creates the file outside squall' sh -c './escape && rm escaped && ./escape-static && rm escaped'
expect 3 'result -13' fatal-refusal -- replay --set 'system.options.command=[./escape]' --format "json=$json"
json "$json" '.verdict == "unknown" and .reason == "fatal-refusal" and .status == 3'
for program in escape escape-static; do
    script "env -i \$HOST/$program; LD_PRELOAD= setsid \$HOST/$program"
    expect 0 'result -13' '!result [0-9]' -- replay # not squall's wording
done
holds 'no program has written outside its node' [ ! -e escaped ]

cp dynamic privileged && chmod u+s privileged
script "\$HOST/privileged addresses; echo status \$?"
expect 0 'status 126' '!addresses 0x' -- replay
expect 0 'refused-call: execve \(setuid' -- squall run node.yaml --allow-processes -j1 --out setuid

cp /bin/sleep "daemon$$"
script "setsid -f \$HOST/daemon$$ 1000; sleep 1; echo started"
expect 0 'started' -- replay
holds 'a daemon ends with its node' sh -c "! ps -eo stat,args | grep -v '^Z' | grep -q '[/]daemon$$'"

# ---------------------------------------------------------------------------------------------- libraries and reuse
library()
{
    echo "int answer(void) { return $1; }" >answer.c
    compile -shared -fPIC -o lib/libanswer.so answer.c
}

asker()
{
    printf '#include <stdio.h>\nint answer(void);\nint main(void) { printf("%s %%d\\n", answer()); }\n' "$1" >asker.c
    compile -o asker asker.c -Llib -lanswer "-Wl,-rpath,\$ORIGIN/lib"
}

mkdir lib
library 1
asker answer
script "cp \$HOST/asker .; ./asker; echo status \$?; cp -R \$HOST/lib .; ./asker"
expect 0 'libanswer.so: cannot open shared object file' 'status 127' 'answer 1' -- replay

printf '#!/bin/sh\n%s/asker\n' "$work" >wrapper && chmod +x wrapper
script "\$HOST/wrapper"
run()
{
    squall run node.yaml --allow-processes -j1 --out reuse
}
expect 0 -- run
expect 0 '!@changed-input' -- run
simulated 0 reuse
library 2
expect 0 @changed-input "libanswer.so'" -- run
simulated 1 reuse
asker reply
expect 0 @changed-input "asker'" -- run
echo true >>wrapper
expect 0 @changed-input "wrapper'" -- run

finish
