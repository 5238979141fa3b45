#!/bin/bash
# The test that `squall import` writes for a Compose file: its guesses, and what a run without faults corrects.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

# imported OPTION...: imports compose.yaml, requires a valid scenario without warnings, and prints it as JSON.
imported()
{
    squall import compose.yaml "$@" >scenario.yaml || return
    squall check scenario.yaml >check.log 2>&1 && ! grep -q warning check.log || { cat check.log >&2 && return 1; }
    python3 -c 'import json, yaml; print(json.dumps(yaml.safe_load(open("scenario.yaml"))))'
}
# guess SERVICES FILTER...
guess()
{
    echo "services: $1" >compose.yaml
    shift
    expect_json 0 "$@" -- imported
}
durable='.checks == [{always: {invariant: "no-lost-acked-write"}}]'

# ------------------------------------------------------------------------------------------------- HTTP
guess '{a: {image: a, ports: ["80:8080", "443:443"]}, b: {image: b}}' \
    '.load | keys == ["a"]' '.system.groups.a.options == {protocol: "http", port: 8080}' '.checks == null'
expect 0 '^# +b: ' 'target: b' -- cat scenario.yaml
guess '{a: {image: a, ports: [9000, 3000], healthcheck: {test: "curl -f http://localhost:3000/up || exit 1"}}}' \
    '.system.groups.a.options.port == 3000' '.load.a.requests == [{path: "/up"}]'
guess '{a: {image: a, healthcheck: {test: [CMD, wget, "127.0.0.1:81/up"]}}}' '.system.groups.a.options.port == 81'
guess '{a: {image: a, ports: ["53:5353/udp", 3306]}}' '.load == null'
guess '{web1: {image: a, ports: ["81:80"]}, web2: {image: a, ports: ["82:80"]}}' '.load | map(.target) == ["web"]'
guess '{web1: {image: a, ports: ["81:80"]}, web2: {image: a}}' '.load | map(.target) == ["web1"]'
guess '{A_b: {image: a, ports: [80]}, a-b: {image: a, ports: [80]}}' '.load | map(.target) == ["A_b", "a-b"]'
guess '{a: {image: a, restart: always}}' '.system.healedExits == "tolerate"'

# ------------------------------------------------------------------------------------------------- stores
guess '{r: {image: redis, command: redis-server --appendonly yes --requirepass "a b" --port 7000}}' "$durable" \
    '.system.groups.r.options == {protocol: "redis", port: 7000, credentials: {password: "a b"}}'
guess '{r: {image: "redis:7", environment: {P: x}, command: [sh, -c, "redis-server --save 20 1 --requirepass $$P"]}}' "$durable" \
    '.system.groups.r.options.credentials.password == "x"'
printf '# appendonly no\nAppendOnly yes\n' >redis.conf
guess '{r: {image: redis, command: [/etc/redis.conf], volumes: ["./redis.conf:/etc/redis.conf"]}}' "$durable"
guess '{r: {image: bitnami/redis}}' "$durable"
for command in '[]' '[--save, ""]' '[--appendonly, "yes", --maxmemory-policy, allkeys-lru]'; do
    guess "{r: {image: redis, ports: [6379], command: $command}}" '.checks == null' '.load.r.workload.readProportion == "100%"'
done
guess '{r: {image: redis, command: [redis-cli, -h, other, ping]}}' '.load == null'
pair='r1: {image: redis, command: --appendonly yes}, r2: {image: redis, command: --appendonly yes'
guess "{$pair}}" '.load | map(.target) == ["r1", "r2"]'
guess "{$pair --replicaof r1 6379}}" '.load | map(.target) == ["r1"]'
guess "{$pair --replicaof r1 6379}, s: {image: redis, command: redis-sentinel /s.conf}}" '.load | map(.target) == ["r1-cluster"]'
guess '{r: {image: redis, command: --appendonly yes, scale: 2}}' '.load == null'
printf 'secret\n' >password
guess '{db: {image: "postgres:17", secrets: [p], environment: [POSTGRES_USER=u, POSTGRES_DB=d, POSTGRES_PASSWORD_FILE=/run/secrets/p]}}
secrets: {p: {file: ./password}}' "$durable" '.system.groups.db.options.credentials == {user: "u", password: "secret", database: "d"}'
guess '{db: {image: postgres, tmpfs: [/var/lib/postgresql/data]}}' '.checks == null'
guess '{job: {image: postgres, command: [psql, -U, postgres]}}' '.load == null'
member='{image: etcd, environment: {ETCD_INITIAL_CLUSTER: "a=x,b=y"}}'
guess "{a: $member, b: $member}" "$durable" '.load | map(.target) == ["a-cluster"]'
guess '{m: {image: mysql}}' '.checks == null' '.outages.powerLoss == ["stores", "m"]'
expect 0 '^# +m: ' 'protocol: client' -- cat scenario.yaml

# ------------------------------------------------------------------------------------------------- options
# shellcheck disable=SC2016 # the variable is Compose's
echo 'services: {a: {image: "a:${TAG:?}", ports: ["${PORT:-80}"]}}' >compose.yaml
expect 2 '@missing-value' -- squall import compose.yaml
expect_json 0 '.system.compose.variables.TAG == "x"' '.system.groups.a.options.port == 81' '.system.compose.imagePath == ["./one", "/two"]' -- \
    imported --variable TAG=x --variable PORT=81 --image-path one --image-path /two
expect 2 '@invalid-value' -- squall import compose.yaml --variable TAG

# ------------------------------------------------------------------------------------------------- a run without faults
has_programs || finish
"$root/scenarios/compose/make-image.sh" images box busybox
cat >compose.yaml <<'END'
services:
  site:
    image: box
    ports: [7000, 8080]
    command: [sh, -c, 'mkdir -p /w/shop; echo "<title>Shop 1</title>" >/w/shop/index.html; sync /w/shop/index.html; exec httpd -f -p 8080 -h /w']
    healthcheck: {test: [CMD, wget, -qO-, "http://localhost:8080/shop"], interval: 20s, start_period: 9s, start_interval: 1s}
  empty: {image: box, ports: [80], command: [httpd, -f, -h, /tmp]}
  mail: {image: box, ports: [2525], command: [nc, -ll, -p, "2525", -e, echo, 220 ready]}
  job: {image: box, ports: [80], command: [sh, -c, 'sleep 9; nslookup updates.example.com; true']}
END
expect_json 0 '.load | keys == ["empty", "site"]' '.system.groups.site.options.port == 8080' \
    '.load.site.requests == [{path: "/shop/", contains: "Shop"}]' '.load.empty.requests == [{path: "/", success: [404]}]' \
    '.system.groups.job.options.oneShot == "setup"' '.outages.recreate == ["stores", "site"]' \
    '.accept == ["refused-lookup: updates.example.com"]' -- imported --image-path images --allow-processes
expect 0 '^# +mail: ' -- cat scenario.yaml
# The page outlives a recreation, because the command writes it again. A file that only the first container wrote does not.
recreate() { squall run scenario.yaml --allow-processes --recheck 0% -s 1 --set outages.case=recreate-site "$@"; }
expect_outcome 0 '.outages | map(select(.service == "site"))[0].recovery == "in-time"' -- recreate
# Without a run, a job looks like a server. Its case tests nothing, and leaves the verdict to the others.
expect_outcome 0 '.outages | map(.service) == ["empty"]' -- squall run scenario.yaml --allow-processes --recheck 0% -s 1 \
    --set system.groups.job.options.oneShot=auto --set faultMix=null \
    --set 'outages={kill: [job, empty], partition: [], recreate: [], freshPowerLoss: false, minDuration: 2s, maxDuration: 2s, within: 2s}'
cat >compose.yaml <<'END'
services:
  site:
    image: box
    ports: [80]
    volumes: [/state]
    command: [sh, -c, 'mkdir /state/done && echo hello >/root/index.html && sync /root/index.html /state; exec httpd -f -h /root']
END
imported --image-path images --allow-processes >/dev/null
expect_outcome 1 '.outages[0].recovery == "never"' -- recreate
# Without the images, the guesses remain.
DOCKER_HOST=unix://$PWD/none expect 0 '@not-imported' 'target: site' -- squall import compose.yaml --allow-processes

finish
