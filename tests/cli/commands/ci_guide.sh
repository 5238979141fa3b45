#!/bin/bash
# Follows docs/guides/ci.md with a real server: the job runs without privileges under Docker's seccomp rules, and the replay command
# in its log gives the same failure in another checkout.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

guide=$root/docs/guides/ci.md
mkdir -p ci/scenarios installed/bin installed/lib/squall
squall new redis-sentinel ci/scenarios/redis-sentinel.yaml >/dev/null
is_missing()
{
    squall run "$1" --allow-processes --time-budget 0s --out probe --format json 2>/dev/null | grep -q '"id":"missing-program"'
}
if ! command -v redis-server >/dev/null || is_missing ci/scenarios/redis-sentinel.yaml; then
    skip "$topic" 'Redis or its Python client is not installed'
    finish
    exit
fi
# shellcheck disable=SC2016 # the backticks of a code block
sed -n '/^```sh ci.sh$/,/^```$/{/^```/!p}' "$guide" >ci/ci.sh
job=$(sed -n 's/^docker run .* squall-ci \(sh ci.sh .*\)/\1/p' "$guide")
# All Redis nodes lose their memory.
sed -i 's/selector: {role: follower}/selector: {group: redis}, mode: all/; s/^seeds:.*/seeds: 1/' ci/scenarios/redis-sentinel.yaml
cp -R ci laptop

# The other user may be unable to read the build directory.
cp "$squall_path" installed/bin/
cp "${squall_path%/*}/squall-load" installed/lib/squall/
cp "$(command -v redis-server)" installed/bin/redis-server
${CC:-cc} -D_GNU_SOURCE -iquote "$root" -o installed/bin/like-docker "$root/tests/process/like_docker.c" \
    "$root/sim/cli/doctor/container_filter.c" || exit 2
chmod 755 "$work"
chmod -R a+rwX ci

# on_machine DIRECTORY COMMAND...
on_machine()
{
    directory=$1
    shift
    env -i -C "$directory" HOME="$work/$directory" PATH="$work/installed/bin:/usr/bin:/bin" "$@"
}

in_container()
{
    set -- like-docker sh -c "$1"
    # Like `docker run --user`, this user has no entry in /etc/passwd.
    [ "$(id -u)" -ne 0 ] || set -- setpriv --reuid 54321 --regid 54321 --clear-groups "$@"
    on_machine ci "$@"
}

expect 1 -- in_container "$job"
replay=$(grep -m 1 -o 'squall replay .*--expect-hash.*' "$log")
holds 'the JUnit file has the failure' grep -q '<failure' ci/squall-redis-sentinel.xml
expect 1 '"identical": ?true' -- on_machine laptop sh -c "$replay --format json"

echo 'print("changed", file=__import__("sys").stderr)' | cat - ci/scenarios/redis_client.py >laptop/scenarios/redis_client.py
cp -R ci/out laptop/
expect 4 '"kind":"file","name":"[^"]*/laptop/scenarios/redis_client.py"' -- on_machine laptop sh -c "$replay --format json"

finish
