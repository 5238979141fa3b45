#!/bin/bash
# check-history: accepted input, refused input, and histories without evidence.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# op F INVOKED COMPLETED [TYPE]: prints the two records of an operation.
op()
{
    printf '{:process 0 :type :invoke :f :%s :value %s}\n' "$1" "$2"
    printf '{:process 0 :type :%s :f :%s :value %s}\n' "${4:-ok}" "$1" "$3"
}

# timed PROCESS F VALUE TIME: the same in JSON, with times.
timed()
{
    printf '{"process":%s,"type":"%s","f":"%s","value":%s,"time":%s}\n' "$1" invoke "$2" "$3" "$4" "$1" ok "$2" "$3" "$4"
}

# Processes, times and values.
{ timed 0 write 3 10; timed '"web-2"' read 4 20; } >h
expect 1 'client "web-2"' '!warning' -- squall check-history h -m register
{ timed 0 write 3 10; timed 0 read 3 90; timed 1 write 4 50; } >h
expect 0 @unordered-history 'warning: .* 5' -- squall check-history h -m register
{ timed 0 write '{"x":2,"y":[0.50]}' 10; timed 0 read '{"y":[5e-1],"x":2.0}' 20; } >h
expect 0 -- squall check-history h -m register
{ op write '#{1 2}' '#{1 2}'; op read nil '#{2 1}'; } >h
expect 0 '; 1 key' -- squall check-history h -m register
{ op write 3 3; op read nil nil; } >h
expect 1 'read -> nil' -- squall check-history h -m register
op txn '[[:w 1 1] [:w 2 1]]' '[[:w 1 1]]' >h
expect 2 @invalid-history '^h:2:.* 1' -- squall check-history h -m rw-register

# Strings.
{ op put '"a\n"' '"a\n"'; op append '"é"' '"é"'; op get nil '"a\né"'; } >h
expect 0 'kv, 3 operations' -- squall check-history h -m kv
expect 0 -- squall check-history h -m kv -c sequential
expect 0 -- squall check-history h -m kv -c causal
expect 2 @invalid-history '--model kv' -- squall check-history h -m append
{ op append '"b"' '"b"'; op get nil '"ab"'; } >h
expect 1 'read -> "ab" ' -- squall check-history h -m kv
expect 0 -- squall check-history h -m kv --initial '"a"'
expect 3 'undecided' -- squall check-history h -m kv --initial '"a"' --budget 1
op put 5 5 >h
expect 2 @invalid-history 'kv .* 5' -- squall check-history h -m kv

# Logs. Messages show the offsets of the file.
sends()
{
    op send '[[:send 1 :a]]' '[[:send 1 [7 :a]]]'
    op send '[[:send 1 :b]]' '[[:send 1 [30 :b]]]'
    op send '[[:send 1 :c]]' '[[:send 1 [45 :c]]]'
}
for level in linearizable elements; do
    { sends; op poll '[[:poll]]' '[[:poll {1 [[7 :a] [30 :b] [45 :c]]}]]'; } >h
    expect 0 -- squall check-history h -m log -c $level
    { sends; op poll '[[:poll]]' '[[:poll {1 [[7 :a] [45 :c]]}]]'; } >h
    expect 1 -- squall check-history h -m log -c $level
    sends >h
    expect 3 -- squall check-history h -m log -c $level
    snapshot "log-without-read-$level"
done
{ sends; op poll '[[:poll]]' '[[:poll {1 [[20 :b]]}]]'; } >h
expect 1 ' 20, .* #2 .* 30' -- squall check-history h -m log -c elements

# Banks. Account 2 has no transfer.
transfer='{:from 0 :to 1 :amount 6}'
{ op transfer "$transfer" "$transfer"; op read nil '{0 34 1 6 2 10}'; } >h
expect 2 @missing-initial-state " 50.*--initial '\{0 50\}'" -- squall check-history h -m bank
expect 3 'undecided' -- squall check-history h -m bank --initial '{0 40 2 10}' --budget 1
for level in linearizable sequential serializable causal elements; do
    expect 0 -- squall check-history h -m bank -c $level --initial '{0 40 2 10}'
done
op read nil '{0 34 1 nil 2 10}' >>h
expect 1 'wrong-total' -- squall check-history h -m bank -c elements --initial '{0 40 2 10}'
op read nil '{0 40}' >h
expect 0 -- squall check-history h -m bank --initial '{0 40}'

# Queues.
enqueues()
{
    op enqueue 5 5
    op enqueue 6 6
}
for level in linearizable elements; do
    { enqueues; op drain nil '[5 6]'; } >h
    expect 0 -- squall check-history h -m queue -c $level
    { enqueues; op drain nil '[6]'; } >h
    expect 1 -- squall check-history h -m queue -c $level
    { enqueues; op drain nil nil info; } >h
    expect 3 -- squall check-history h -m queue -c $level
    snapshot "queue-without-read-$level"
done
{ enqueues; op drain nil '[6 5]'; } >h
expect 1 -- squall check-history h -m queue
expect 0 -- squall check-history h -m queue -c elements
{ enqueues; op dequeue nil 5; } >h
expect 0 -- squall check-history h -m queue
expect 3 '\b1 [a-z]+ 2 ' -- squall check-history h -m queue -c elements
snapshot unread-elements

# Sets.
{ op add 1 1; op read nil '[1]'; op add 2 2; op read nil nil info; } >h
expect 3 '\b1 [a-z]+ 2 ' '#4 .* 2$' -- squall check-history h -m set -c elements
expect 0 @no-effect 'warning: --initial ' -- squall check-history h -m set --initial 0
{ op add '[:a 1]' '[:a 1]'; op add '[:b 1]' '[:b 1]'; op read '[:a nil]' '[:a [1]]'; } >h
expect 3 ' 1 .* :b' -- squall check-history h -m set

# No model passes an empty history. The list of models comes from the command.
: >empty
models=$(squall check-history empty -m '?' 2>&1 | sed -n 's/.*: \(register, \)/\1/p' | tr -d ,)
holds 'the models are listed' test -n "$models"
for model in $models; do
    expect 3 '\b0 [a-z]+' -- squall check-history empty -m "$model"
done

# No model passes if the reads succeed but every update fails or times out.
while IFS='|' read -r model update argument reader request result; do
    for type in fail info; do
        { op "$update" "$argument" "$argument" $type; op "$reader" "$request" "$result"; } >h
        expect 3 -- squall check-history h -m "$model"
        tail -n 2 "$log" >>reasons
    done
done <<'END'
register|write|1|read|nil|nil
cas-register|cas|[nil 1]|read|nil|nil
multi-register|write|{1 1}|read|nil|{1 nil}
append|append|1|read|nil|[]
set|add|1|read|nil|[]
counter|add|1|read|nil|0
queue|enqueue|1|drain|nil|[]
list-append|txn|[[:append 1 1]]|txn|[[:r 1 nil]]|[[:r 1 []]]
rw-register|txn|[[:w 1 1]]|txn|[[:r 1 nil]]|[[:r 1 nil]]
bank|transfer|{:from 0 :to 1 :amount 1}|read|nil|{0 0 1 0}
log|send|[[:send 1 1]]|poll|[[:poll]]|[[:poll {}]]
kv|put|"a"|get|nil|""
END
expect 0 -- sort -u reasons
snapshot no-update
# An unacknowledged update that a read observes is evidence, and a violation outranks missing evidence.
{ op write 1 1 info; op read nil 1; } >h
expect 0 -- squall check-history h -m register
{ op write 1 1 fail; op read nil 1; } >h
expect 1 -- squall check-history h -m register

finish
