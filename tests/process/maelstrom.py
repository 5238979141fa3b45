#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs Maelstrom's unmodified demo nodes under their workloads. Each must pass the checks that it
guarantees and violate the others: some are deliberately naive, and none persists anything.

    maelstrom.py SQUALL MAELSTROM [PART OF A NAME]...

MAELSTROM is a checkout of github.com/jepsen-io/maelstrom, of which nothing is kept here. Scripts run when their
interpreter is there. What has to be built is run when it was: by `make` in demo/c++, `cargo build --release` in
demo/rust, `./build` in demo/java, `go build ./cmd/maelstrom-echo` in demo/go. Clojure needs Debian's clojure,
libcheshire-clojure and libslingshot-clojure. What each demo did in each situation is printed, and seeds that are run
twice must have one digest.
"""
import json
import os
import shutil
import subprocess
import sys
import tempfile
from typing import NamedTuple

sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
import report  # noqa: E402

# What happens to nodes; those that ask a service are cut off from that.
SITUATIONS = {
    'calm': '',
    'loss': '{kind: NetworkChaos, action: loss, loss: 10%, direction: both, mode: all, SIDES, at: 2s, duration: 6s}',
    'cut': '{kind: NetworkChaos, action: partition, SIDES, at: 2s, duration: 5s}',
    'kill': '{kind: NodeChaos, action: kill, selector: {group: node}, at: 4s, duration: 2s}',
}
# Of Maelstrom: what clients of squall ask, and what is checked.
WORKLOADS = {
    'echo': ('echo', 'type: unique-ids', ['unique-ids', 'process.echoes']),
    'unique-ids': ('unique-ids', 'type: unique-ids', ['unique-ids']),
    'broadcast': ('broadcast', 'type: set, recordCount: 1, writesPerKey: 100000', ['sound-by-type']),
    'g-set': ('g-set', 'type: set, recordCount: 1, writesPerKey: 100000', ['sound-by-type']),
    'g-counter': ('g-counter', 'type: counter, recordCount: 1', ['sound-by-type']),
    'lin-kv': ('lin-kv', 'type: compare-and-set', ['linearizable']),
    'kafka': ('kafka', 'type: log', ['log']),
    'txn-list-append': ('txn', 'type: list-append', ['strict-serializable']),
    'txn-rw-register': ('txn', 'type: rw-register', ['read-committed']),
}
CONSISTENCY = ['linearizable', 'strict-serializable', 'read-committed', 'read-uncommitted']
STORE = """      client: {{target: store, timeout: 1s, route: random}}
    - {{name: store, model: {store}}}
"""
SCENARIO = """squall: 2
name: demo
time: {{warmup: 1s, limit: 12s}}
regions: {{a: {{at: [0, 0]}}, b: {{at: [0, 9]}}, c: {{at: [8, 4.5]}}}} # 10 ms apart
system:
  groups:
    - name: node
      model: process
      nodes: {nodes}
      region: [a, b, c]
      options: {{command: {command}, protocol: maelstrom, workload: {workload}{services}}}
{store}load:
  a: &near {{rate: 7/s, target: node, region: a, workload: {{{load}}}}}
  b: {{<<: *near, region: b}}
  c: {{<<: *near, region: c}}
client: {{route: nearest, timeout: 5s, count: 5}}
network: {{default: {{transport: datagram}}}}
faults: [{fault}]
checks: [{checks}]
seeds: {seeds}
"""


class Demo(NamedTuple):
    """`breaks`: the situations in which it must violate a check, as it promises nothing there; with '?': it may."""
    path: str
    workload: str
    breaks: str = ''
    why: str = ''
    store: str = ''  # what stands for the services of Maelstrom
    nodes: int = 3


FORGETS = 'what the killed process knew is gone'
ONCE = 'a message is told once, and may be lost'
NAMES = 'after a start it uses names of values again'
SOUND = 'sqlite-single, nodes: 1'
WEAK = 'crdt, nodes: 3, options: {interval: 100ms}'
DEMOS = [
    Demo('ruby/echo.rb', 'echo'),
    Demo('ruby/echo_full.rb', 'echo'),
    Demo('ruby/broadcast.rb', 'broadcast', 'loss cut kill', ONCE),
    Demo('ruby/g_set.rb', 'g-set', 'kill', FORGETS),
    Demo('ruby/pn_counter.rb', 'g-counter', 'kill', FORGETS),
    Demo('ruby/lin_kv_proxy.rb', 'lin-kv', store=SOUND),
    Demo('ruby/lin_kv_proxy.rb', 'lin-kv', 'calm loss cut kill', 'the store is weak, as lww-kv is', WEAK),
    Demo('ruby/datomic_list_append.rb', 'txn-list-append', 'loss cut? kill', 'a lost answer ends it; ' + NAMES, SOUND),
    Demo('ruby/raft.rb', 'lin-kv', 'kill?', 'its log is in memory'),
    Demo('python/echo.py', 'echo'),
    Demo('python/broadcast.py', 'broadcast', 'kill', FORGETS),
    Demo('python/raft.py', 'lin-kv', 'kill?', 'its log is in memory'),
    Demo('js/echo.js', 'echo'),
    Demo('js/echo_minimal.js', 'echo'),
    Demo('js/gossip.js', 'broadcast', 'kill', FORGETS),
    Demo('js/crdt_gset.js', 'g-set', 'kill', FORGETS),
    Demo('js/crdt_pn_counter.js', 'g-counter', 'kill', FORGETS),
    Demo('js/single_key_txn.js', 'txn-list-append', store=SOUND),
    Demo('js/multi_key_txn.js', 'txn-list-append', 'loss cut? kill', 'it appends again; ' + NAMES, SOUND),
    Demo('c++/echo', 'echo'),
    Demo('rust/echo', 'echo'),
    Demo('rust/broadcast', 'broadcast', 'loss cut kill', ONCE),
    Demo('rust/g_set', 'g-set', 'kill', FORGETS),
    Demo('rust/lin_kv', 'lin-kv', store=SOUND),
    Demo('go/maelstrom-echo', 'echo', 'refused'),
    Demo('java/echo', 'echo'),
    Demo('java/broadcast', 'broadcast', 'kill', FORGETS),
    Demo('java/g-set', 'g-set', 'kill', FORGETS),
    Demo('java/g-counter', 'g-counter', 'kill', FORGETS),
    Demo('java/txn-list-append', 'txn-list-append', 'kill', NAMES, SOUND),
    Demo('clojure/echo.clj', 'echo'),
    Demo('clojure/flake_ids.clj', 'unique-ids'),
    Demo('clojure/gossip.clj', 'broadcast', 'kill', FORGETS),
    Demo('clojure/gset.clj', 'g-set', 'kill', FORGETS),
    Demo('clojure/gcounter.clj', 'g-counter', 'kill', FORGETS),
    Demo('clojure/kafka_single_node.clj', 'kafka', 'kill', FORGETS, nodes=1),
    Demo('clojure/kafka.clj', 'kafka', store=SOUND),
    Demo('clojure/single_key_txn.clj', 'txn-list-append', store=SOUND),
    Demo('clojure/multi_key_txn.clj', 'txn-list-append', 'kill?', NAMES, SOUND),
    Demo('clojure/txn_rw_register_hat.clj', 'txn-rw-register', 'kill?', FORGETS),
    Demo('clojure/txn_rw_register_no_isolation.clj', 'txn-rw-register', 'calm kill', 'steps mix', nodes=1),
]
JVM = ['java', '-Xmx256M', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1']  # starts fast
JARS = ['clojure', 'cheshire', 'jackson-core', 'jackson-dataformat-smile', 'jackson-dataformat-cbor', 'slingshot']
# Demos in Clojure were written for babashka, which fetches libraries by itself.
PRELUDE = """(create-ns 'babashka.deps)
(intern 'babashka.deps 'add-deps (fn [& _] nil))
(alias 'deps 'babashka.deps)
"""


def command_of(demo: str, folder: str) -> list[str] | str:
    """How to run it, or what is missing."""
    language, name = demo.split('/', 1)
    path = os.path.join(folder, 'demo', demo)
    if language in ('python', 'ruby', 'js'):
        interpreter = shutil.which({'python': 'python3', 'ruby': 'ruby', 'js': 'node'}[language], path='/usr/bin')
        return [interpreter, path] if interpreter else f'{language} is not installed'
    if language == 'clojure':
        jars = [f'/usr/share/java/{jar}.jar' for jar in JARS]
        prelude = os.path.join(os.getcwd(), 'prelude.clj')
        with open(prelude, 'w', encoding='utf-8') as file:
            file.write(PRELUDE)
        has_all = all(os.path.exists(jar) for jar in jars) and os.path.exists('/usr/bin/java')
        return [*JVM, '-cp', ':'.join(jars), 'clojure.main', '-i', prelude, path] if has_all else 'a library is missing'
    if language == 'java':
        jar = os.path.join(folder, 'demo/java/target/lab-1.0-SNAPSHOT-jar-with-dependencies.jar')
        return [*JVM, '-jar', jar, name] if os.path.exists(jar) else 'not built'
    if language == 'rust':
        path = os.path.join(folder, 'demo/rust/target/release', name)
    return [path] if os.path.exists(path) else 'not built'


def situations_of(demo: Demo) -> list[str]:
    """Nodes that talk to nobody cannot be cut off."""
    if demo.breaks == 'refused':
        return ['calm']
    is_alone = demo.workload in ('echo', 'unique-ids') or demo.nodes == 1
    return ['calm', 'kill'] if is_alone else list(SITUATIONS)


def scenario_of(demo: Demo, command: list[str], situation: str) -> str:
    workload, load, checks = WORKLOADS[demo.workload]
    other = 'store' if demo.store else 'node'
    fault = SITUATIONS[situation].replace('SIDES', f'selector: {{group: node}}, target: {{group: {other}}}')
    kinds = [('consistency' if check in CONSISTENCY else 'invariant', check) for check in [*checks, 'process.runs']]
    return SCENARIO.format(nodes=demo.nodes, command=json.dumps(command), workload=workload, load=load,
                           seeds='1..3' if situation == 'loss' else '1' if 'java' in command else '1..2',
                           services=', services: store' if demo.store else '',
                           store=STORE.format(store=demo.store) if demo.store else '',
                           fault=fault.replace('{kind', f'{{name: {situation}, kind', 1),
                           checks=', '.join(f'{{always: {{{kind}: {check}}}}}' for kind, check in kinds))


def verdict_of(squall: str, scenario: str, situation: str) -> str:
    """`holds`, the first check that is violated, or what else came of it. One situation has each seed twice."""
    with open('demo.yaml', 'w', encoding='utf-8') as file:
        file.write(scenario)
    command = [squall, 'run', 'demo.yaml', '--allow-processes', '--restart', '--format', 'json', '--out', 'out',
               '--recheck', '100%' if situation == 'kill' else '0%']
    done = subprocess.run(command, check=False, capture_output=True, text=True)
    if done.returncode == 2:
        return 'refused: ' + done.stderr.split("' ", 1)[-1].splitlines()[0]
    outcome = json.loads(done.stdout)['outcomes'][0]
    checks = [claim for claim in outcome['claims'] if claim['kind'] == 'check' and claim['result'] == 'FAIL']
    if done.returncode == 1 and checks:
        return f'breaks {checks[0]["name"]}'
    return 'holds' if done.returncode == 0 else str(outcome['result']).lower()


def main() -> None:
    squall, folder = (os.path.abspath(path) for path in sys.argv[1:3])
    with tempfile.TemporaryDirectory() as work:
        os.chdir(work)
        for demo in DEMOS:
            if len(sys.argv) > 3 and not any(part in demo.path for part in sys.argv[3:]):
                continue
            command = command_of(demo.path, folder)
            if isinstance(command, str):
                report.skip(demo.path, command)
                continue
            for situation in situations_of(demo):
                verdict = verdict_of(squall, scenario_of(demo, command, situation), situation)
                breaks = demo.breaks.split()
                wanted = 'refused' if 'refused' in breaks else 'breaks' if situation in breaks else 'holds'
                is_broken = verdict.startswith('breaks')
                is_right = verdict.startswith(wanted) or (is_broken and situation + '?' in breaks)
                why = f'({demo.why})' if is_broken and demo.why else ''
                report.measured(is_right, f'{demo.path:40} {situation:5} {verdict:27} expected: {wanted} {why}')
    sys.exit(report.finish())


main()
