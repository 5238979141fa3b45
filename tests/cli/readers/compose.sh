#!/bin/bash
# The key `system.compose` and `squall import` of Compose files. tests/import/compose_keys.py covers each Compose key.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

mkdir project
"$root/scenarios/compose/make-image.sh" project/images box busybox
cat >project/compose.yaml <<'END'
services:
  web1: &web
    image: box
    command: [sh, -c, 'cat /seed/text /run/secrets/word >/data/index.html; echo changed >/seed/text; exec httpd -f -h /data']
    volumes: [./seed:/seed, /data]
    secrets: [word]
    networks: [back]
    healthcheck: {test: [CMD, wget, -q, -O-, localhost], interval: 100ms}
  web2: {<<: *web, volumes: ['./seed:/seed:ro', /data], profiles: [large]}
  test:
    image: box
    command: [sh, -c, 'sleep 1; [ "$$(wget -q -O- web1 | xargs)" = "${WANTED:-hello world}" ]']
    depends_on: {web1: {condition: service_healthy}}
    networks: [back]
  monitor: {image: box, privileged: true}
networks: {back: {}}
secrets: {word: {file: ./word}}
END
mkdir project/seed
echo hello >project/seed/text
echo world >project/word
cat >shop.yaml <<'END'
squall: 2
name: shop
time: {warmup: 0s, limit: 3s}
system:
  compose: {files: project/compose.yaml, imagePath: project/images}
  groups:
    monitor: null
    test: {options: {oneShot: true}}
seeds: 1
END
run() { squall run shop.yaml --allow-processes -j1 --recheck 0% "$@"; }
groups() { squall check --normalise "$@" | python3 -c 'import json, sys, yaml; print(json.dumps(yaml.safe_load(sys.stdin)["system"]["groups"]))'; }

# ------------------------------------------------------------------------------------------------- verdicts
expect 0 '!warning' -- run
holds 'a bind mount leaves the host unchanged' grep -qx hello project/seed/text
expect 1 'test-1' -- run --set system.compose.variables.WANTED=other
expect 3 nothing-checked -- run --set system.groups.test.options.oneShot=auto
expect 1 'test-1' -- run --set 'faults=[{name: k, kind: NodeChaos, action: kill, selector: {node: web1}, at: 500ms, duration: 2s}]'
# shellcheck disable=SC2016 # Compose interpolates the variable
echo 'services: {test: {volumes: ["/run/docker.sock:/host.sock"], command: [sh, -c, "${USE:-:} /host.sock; sleep 1; wget -q -O- web1"]}}' >socket.yaml
socket='system.compose.files=[project/compose.yaml, socket.yaml]'
expect 0 @unenforced-compose-key -- run --set "$socket"
expect 3 'refused-connection: /host.sock' -- run --set "$socket" --set system.compose.variables.USE=stat
echo bye >project/word
expect 1 'test-1' -- run
echo world >project/word

# The stored sweep must compile to the same configurations.
cat >swept.yaml <<'END'
extends: shop.yaml
name: swept
sweep: {wanted=system.compose.variables.WANTED: [hello world, other]}
END
expect 1 '!warning' -- squall run swept.yaml --allow-processes -j1 --recheck 0%
stored out/swept 'SELECT count(DISTINCT cell_id) FROM run' 2

# ------------------------------------------------------------------------------------------------- groups
expect_json 0 'map(.name) == ["web1", "test"]' 'all(.cluster == null)' -- groups shop.yaml
expect_json 0 'map(.cluster) == ["web", "web", null]' '.[1].options.mounts["/seed"] == ["shared:./project/seed"]' -- \
    groups shop.yaml --set system.compose.profiles=large
cat >changed.yaml <<'END'
extends: shop.yaml
name: changed
system:
  compose: {profiles: large}
  groups:
    web: {options: {cpus: 2}}
    web2: {options: {cpus: 3}}
    own: {model: process, nodes: 1, options: {protocol: none, command: [sleep, '9']}}
END
expect_json 0 'map(.options.cpus) == [2, 3, 1, 1]' '.[3].options.networks == {back: []}' -- groups changed.yaml
sed 's/ web2:/ web3:/' changed.yaml >mistaken.yaml
expect 2 @unknown-group 'mistaken.yaml:7' -- squall check mistaken.yaml
sed '/monitor/d' shop.yaml >mistaken.yaml
expect 2 @unsupported-compose-key 'project/compose.yaml:15' -- squall check mistaken.yaml
expect 0 @no-effect -- squall check shop.yaml --set system.compose.ignore=privileged
echo WANTED=other >other.env
expect_json 0 '.[1].options.command[2] | contains("other")' -- groups shop.yaml --set system.compose.envFiles=other.env
expect 0 @no-effect WANTD -- squall check shop.yaml --set system.compose.variables.WANTD=other
expect 2 'absent.yaml' -- squall check shop.yaml --set system.compose.files=absent.yaml

# ------------------------------------------------------------------------------------------------- import
expect 0 '^# compose.yaml:15: .*privileged' '^    files: ./project/compose.yaml' 'COMPOSE_PROJECT_NAME: .*project' -- squall import project/compose.yaml
echo 'services: {monitor: {privileged: false}, db1: {image: "x/etcd:v3"}, db2: {image: "x/etcd:v3"}}' >project/compose.override.yaml
squall import project/compose.yaml >imported.yaml
expect_json 0 'map(.options.protocol) == ["etcd", "etcd", "none", "none", "none"]' -- groups imported.yaml
echo 'services: {a: {image: a, depends_on: [absent]}}' >project/wrong.yaml
expect 2 'project/wrong.yaml:1' -- squall import project/wrong.yaml

finish
