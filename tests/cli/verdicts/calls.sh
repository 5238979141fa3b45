#!/bin/bash
# The calls between programs in an outage test: what fails, what is measured, and what is only named.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# The worker calls each of HOSTS once in a PERIOD. After a failure, it evaluates FAILED.
cat >calls.yaml <<'END'
squall: 2
name: calls
system:
  groups:
    - name: east
      model: process
      nodes: 1
      options: &site
        protocol: http
        ready: {port: 80}
        command: [busybox, sh, -c, "echo hi >jobs; exec busybox httpd -f -h ."]
    - {name: west, model: process, nodes: 1, options: *site}
    - name: worker
      model: process
      nodes: 1
      options:
        protocol: none
        environment: {HOSTS: east-1, PERIOD: "5", FAILED: "", REQUEST: GET /jobs HTTP/1.0}
        command:
          - busybox
          - sh
          - -c
          - >-
            while busybox sleep $PERIOD; do for host in $HOSTS; do
            printf "$REQUEST\r\n\r\n" | busybox nc $host 80 >/dev/null || eval "$FAILED"; done; done
client: {timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}}
load:
  pages: {target: west, executor: constant-arrival-rate, rate: 1/s, requests: [{path: /jobs, success: [2xx]}]}
outages: {case: kill-east}
seeds: 1
END
worker=system.groups.worker.options.environment
calls() { squall run calls.yaml --allow-processes -j1 --recheck 0% --restart "$@"; }
dies=(--set "$worker.FAILED=HOSTS=")
untested='[claims("untested") | .name] == ["untested-calls: worker/east"]'

expect_outcome 0 'none(claims("untested"))' '.outages[0].recovery_s == 0' '.outage_loads[0].away_s == 60' -- calls

# Only the run without faults has a call of this job.
expect_outcome 1 '.outages[0].recovery == "never"' -- calls "${dies[@]}" --set $worker.PERIOD=30
shows "'GET /jobs'"
expect_outcome 0 -- calls "${dies[@]}" --set 'accept=[untested-service: worker]'
expect_outcome 1 -- calls --set "$worker.FAILED=REQUEST='PUT /jobs HTTP/1.0'"

# The cause quotes the error at which the calls stopped, and not a later one.
expect_outcome 1 '.causes[0].output | test("east|10[.]")' -- \
    calls --set "$worker.FAILED=HOSTS=; busybox sleep 9; echo later error; echo fine"

# The first failure is at 15 s, and the outage ends at 75 s.
expect_outcome 0 '.outages[0].recovery_s | . > 120 and . < 130' -- calls --set "$worker.FAILED=busybox sleep 180"
expect_outcome 1 -- calls --set "$worker.FAILED=busybox sleep 180" --set outages.within=80s

# A protocol that squall does not parse fails only if its traffic ends.
expect_outcome 0 "$untested" '.outages[0].recovery_text != "immediate"' -- calls --set "$worker.REQUEST=1 job"
expect_outcome 1 -- calls --set "$worker.REQUEST=1 job" "${dies[@]}"

lost='[claims("interference") | .name] == ["lost-redundancy: worker/east"]'
balanced=(--set "$worker.HOSTS=east-1 west-1" --set "$worker.PERIOD=2")
expect_outcome 0 "$lost" -- calls "${balanced[@]}" --set "$worker.FAILED=HOSTS='west-1 west-1'"
expect_outcome 0 'none(claims("interference"), claims("untested"))' -- calls --set "$worker.FAILED=HOSTS=west-1"

# Each kind of call has its own signature. This worker has two loops, and those in DIES end at their first failure.
# shellcheck disable=SC2016
loop='while busybox sleep 5; do printf "GET /$1 HTTP/1.0\r\n\r\n" | busybox nc east-1 80 >/dev/null || case $DIES in *$1*) break; esac; done'
loops()
{
    calls --set "system.groups.worker.options.command=[busybox, sh, -c, 'loop() { $loop; }; loop commands & loop jobs; exec busybox sleep 9999']" \
        --set "$worker.DIES=$1" --set "knownDefects=[${2:+{signature: \"$2\", reason: planted\}}]" "${@:3}"
}
brief=(--set 'outages={case: kill-east, minDuration: 6s, maxDuration: 6s, within: 80s}')
commands='missing-calls worker/east:80 GET /commands' jobs='missing-calls worker/east:80 GET /jobs' stem='requests-recover worker'
new() { echo "[.findings[] | select(.accepted | not) | .signature] == [\"$1\"]"; }
expect_outcome 1 "$(new "$stem $commands")" '.findings[0].runs == 2' -- loops commands '' "${brief[@]}" --seeds 1..2
expect_outcome 0 '.findings[0].accepted' '.coverage.weakness == null' -- loops commands "$stem $commands" "${brief[@]}"
expect_outcome 1 "$(new "$stem $jobs")" -- loops jobs "$stem $commands" "${brief[@]}"
expect_outcome 1 "$(new "$stem $jobs")" '.causes[0].text | test("GET /jobs")' -- loops commands+jobs "$stem $commands" "${brief[@]}"
expect_outcome 0 '.unmatched_signatures == []' -- loops commands+jobs "$stem" "${brief[@]}"

# An accepted failure of another check hides no dead worker.
logged=("${brief[@]}" --set 'system.groups.worker.options.forbiddenLog={quiet: complaint}' --set 'knownDefects=[{signature: "quiet*", reason: planted}]')
expect_outcome 1 "$(new "$stem $jobs")" -- calls "${logged[@]}" --set "$worker.FAILED=echo complaint; HOSTS="
expect_outcome 0 '.findings[0].accepted' -- calls "${logged[@]}" --set "$worker.FAILED=echo complaint"

# A callee's accepted errors do not cover the calls that are missing.
expect_outcome 1 "$(new "requests-recover east $jobs")" -- calls "${brief[@]}" --set "$worker.FAILED=REQUEST='PUT /jobs HTTP/1.0'" \
    --set 'knownDefects=[{signature: "requests-recover east failed-calls worker/east:80", reason: planted}]'

eventually=(--set outages=null --set 'time={warmup: 0s, limit: 125s}'
    --set 'faults=[{name: crash, kind: NodeChaos, action: kill, selector: {group: east}, at: 32s, duration: 6s}]'
    --set 'checks=[{eventually: {name: recovers, predicate: goodput >= 0.9 * baseline, within: 20s}}]')
expect_outcome 1 "$(new "recovers $jobs")" -- loops commands+jobs "recovers $commands" "${eventually[@]}"
expect_outcome 0 '.findings[0].accepted' -- loops commands+jobs recovers "${eventually[@]}"

finish
