#!/bin/bash
# A seed has the same run in every checkout, and messages have the user's paths.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

one=$work/a
other="$work/much longer/and/deeper/b"
mkdir -p "$one"/{tests,common,build/bin,build/lib} outside
cd "$one" || exit 2
echo outside >"$work/outside/data"
echo 'int answer(void) { return 42; }' >answer.c
cat >probe.c <<'END'
#define _GNU_SOURCE
#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/stat.h>
#include <unistd.h>
int answer(void);
static void show_link(const char *path)
{
    char target[4096] = "";
    printf("link %s\n", readlink(path, target, sizeof(target) - 1) > 0 ? target : "missing");
}
static void show_file(const char *path)
{
    char text[64];
    struct stat by_name = {0}, by_descriptor = {0};
    const int file = open(path, O_RDONLY);
    if (stat(path, &by_name) != 0 || fstat(file, &by_descriptor) != 0 ||
        by_name.st_ino != by_descriptor.st_ino || by_name.st_mode != by_descriptor.st_mode) {
        printf("inconsistent %s\n", path);
    }
    printf("file %s %o %lu %u %ld\n", realpath(path, NULL), by_name.st_mode, by_name.st_ino, by_name.st_uid, by_name.st_mtime);
    snprintf(text, sizeof(text), "/proc/self/fd/%d", file);
    show_link(text);
    DIR *directory = fdopendir(file);
    for (struct dirent *entry; directory != NULL && (entry = readdir(directory)) != NULL;) {
        printf("entry %s %lu\n", entry->d_name, entry->d_ino);
    }
}
int main(int count, char **words)
{
    char line[4200];
    printf("answer %d %s %s %s\n", answer(), words[0], (char *)getauxval(AT_EXECFN), getenv("PATH"));
    show_link("/proc/self/exe");
    for (int i = 1; i < count; i++) {
        show_file(words[i]);
    }
    for (FILE *maps = fopen("/proc/self/maps", "r"); fgets(line, sizeof(line), maps) != NULL;) {
        printf("map %s", line);
    }
    fflush(stdout);
    return count == 2 ? 0 : pause();
}
END
cc -shared -fPIC -o build/lib/libanswer.so answer.c
# shellcheck disable=SC2016
cc -o build/probe probe.c -Lbuild/lib -lanswer -Wl,-rpath,'$ORIGIN/lib'
ln -s ../probe build/bin/probe
echo data | tee common/note >common/data
ln -s ../common/data tests/inside
ln -s "$work/outside/data" tests/outside
cat >common/say.sh <<'END'
#!/bin/sh
cd "$(dirname "$0")/../build" && echo "$1 $0 $(pwd -P) $(cat ../tests/inside ../common/note | uniq)" && exec probe ../tests/outside
END
chmod +x common/say.sh
cat >common/base.yaml <<END
squall: 2
name: checkouts
time: {warmup: 0s, limit: 1s}
system:
  model: process
  nodes: 1
  programPath: [../build/bin]
  options:
    protocol: none
    environment: {DATA: ./data}
    setup: [sh, -c, 'sh ./say.sh setup >prepared']
    ready: {command: 'cat prepared; echo \$DATA; ./say.sh ready'}
    command: [probe, ./, ../, ./data, ./inside, ./outside, ../build/lib/.., $work/outside/data]
checks: [always: {name: said, command: sh ./say.sh check}]
seeds: 1
END
echo '{squall: 2, extends: ../common/base.yaml}' >tests/test.yaml

# The copy has other inode numbers, dates and permissions, and its entries are created in another order.
mkdir -p "$other"
(umask 027 && find . -mindepth 1 | sort -r | tar -c --no-recursion -T - | tar -x -m --no-same-permissions -C "$other")
chmod 700 "$other"
cd "$work" || exit 2

run=(squall run --allow-processes -j1 --recheck 0% -o results)
replay=(squall replay --seed 1 --allow-processes -o results --program-log)
expect 0 -- "${run[@]}" "$one/tests/test.yaml"
digest=$(sqlite3 results/results.sqlite 'SELECT trace_hash FROM run')
for checkout in "$one" "$other"; do
    expect 0 "digest $digest" "answer 42 probe $checkout/build/bin/probe $checkout/build/bin:" "link $checkout/build/probe$" \
        "map .* $checkout/build/lib/libanswer.so$" "file $checkout/common/data 100644 " "link $work/outside/data$" \
        "check $checkout/common/say.sh $checkout/build data$" '!inconsistent' '!/squall-host' -- "${replay[@]}" "$checkout/tests/test.yaml"
done
expect 0 -- "${replay[@]}" "$other/tests/test.yaml" --pack run.tgz --format "json=$json"
json "$json" 'all(.differences[]; .kind == "directory")'
expect 0 "digest $digest" -- squall replay run.tgz --allow-processes

# A stored run depends on the files of the current checkout, whether or not the first one still exists.
mv "$one" gone
expect 0 '!@changed-input' -- "${run[@]}" "$other/tests/test.yaml"
mv gone "$one"
echo other >"$other/common/note"
expect 0 '@changed-input' "$other/.*common/note" -- "${run[@]}" "$other/tests/test.yaml"

# A scenario in another directory can have the same run. A scenario that extends it finds its files too.
mkdir outside/moved
squall check --normalise "$one/tests/test.yaml" | sed 's|^system:$|&\n  directory: ../../a/tests|' >outside/moved/test.yaml
expect 0 "digest $digest" -- squall replay outside/moved/test.yaml --seed 1 --allow-processes
expect 0 "digest $digest" -- squall replay outside/moved/test.yaml --seed 1 --allow-processes --set "system.directory=$one/tests"
echo '{squall: 2, extends: ./moved/test.yaml}' >outside/again.yaml
expect 0 'answer 42' -- squall replay outside/again.yaml --seed 1 --allow-processes --program-log
echo '{squall: 2, extends: ./moved/test.yaml, system: {directory: ..}}' >outside/both.yaml
expect 2 @conflicting-keys -- squall check outside/both.yaml

# A private file stays private, even if the scenario's own file is.
chmod 600 "$one/tests/test.yaml" "$one/common/data"
expect 0 "file $one/common/data 100600 " -- squall replay "$one/tests/test.yaml" --seed 1 --allow-processes --program-log

# Python lists a script's directory for imports. Files that it cannot import must not move its objects.
mkdir -p script/deep/er
echo 'value = 42' >script/deep/er/module.py
cat >script/main.py <<'END'
import deep.er.module
print(deep.er.module.value, [id(item) for item in (object(), [], {}, *('x' * size for size in range(2, 60)))], flush=True)
END
printf 'import os\nprint(sorted(os.listdir(os.path.dirname(__file__))))\n' >script/list.py
scenario script/test.yaml <<'END'
time: {warmup: 0s, limit: 1s}
system: {model: process, nodes: 1, options: {protocol: none, oneShot: true, command: [python3, ./main.py]}}
END
python=(squall replay script/test.yaml --seed 1 --allow-processes --program-log)
expect 0 ' 42 ' -- "${python[@]}" --format "json=$json"
digest=$(jq -r .digest "$json")
mkdir -p script/{out,.venv,__pycache__,deep/er/__pycache__}
touch script/{README.md,regressions.txt,log,.main.py.swp,__pycache__/main.cpython-311.pyc}
expect 0 "digest $digest" -- "${python[@]}" --pack script.tgz
expect 0 'README.md' -- "${python[@]}" --set 'system.options.command=[python3, ./list.py]'

# Compose's PWD is fixed, except in the source of a mount. The import pins the project's name.
cd "$one" || exit 2
# shellcheck disable=SC2016
echo 'services: {a: {image: a, environment: {HERE: $PWD}, volumes: ["$PWD/common:/common"]}}' | tee "$other/compose.yaml" >compose.yaml
squall import compose.yaml 2>/dev/null | tee "$other/site.yaml" >site.yaml
cd "$work" || exit 2
for checkout in "$one" "$other"; do
    expect 0 '/common.: .\./common.$' 'HERE: .*/squall-scenario' '/squall-host' 'containerName: .a-a-' "!$work" -- squall check --normalise "$checkout/site.yaml"
done

finish
