#!/bin/bash
# The test that `squall import` writes for a Compose file: its guesses, and what a run without faults corrects.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# imported OPTION...: imports compose.yaml, requires a valid scenario without warnings, and prints it as JSON.
imported()
{
    squall import compose.yaml "$@" >scenario.yaml || return
    if ! squall check scenario.yaml >check.log 2>&1 || grep -q warning check.log; then
        cat check.log >&2
        return 1
    fi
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
    '.system.groups.a.options.port == 3000' '.load.a.requests == [{path: "/up", headers: {Connection: "close"}, success: ["2xx"]}]'
expect 0 '^# +a: .* 9000' -- cat scenario.yaml
guess '{a: {image: a, healthcheck: {test: [CMD, wget, "127.0.0.1:81/up"]}}}' '.system.groups.a.options.port == 81'
guess "{a: {image: a, ports: [80], healthcheck: {test: [CMD, python3, -c, \"import u; u.open('http://localhost/up', 2)\"]}}}" \
    '.load.a.requests[0].path == "/up"'
guess '{a: {image: a, ports: [80], environment: [URL=mysql://mongo:x@db/redis, USER=mongo]}, db: {image: mysql}, mongo: {image: mongo},
    redis: {image: redis}}' '.load.a.reaches == ["db"]'
guess '{a: {image: a, ports: [80], depends_on: [b]}, b: {image: mysqld-exporter, depends_on: [db]}, db: {image: mysql}}' '.load.a.reaches == null'
guess '{a: {image: a, ports: ["53:5353/udp", 3306]}}' '.load == null'
guess '{web1: {image: a, ports: ["81:80"]}, web2: {image: a, ports: ["82:80"]}}' '.load | map(.target) == ["web1", "web2"]'
guess '{web1: {image: a, ports: [80]}, web2: {image: a, ports: [80]}, lb: {image: nginx, ports: [80], depends_on: [web1, web2]}}' \
    '.load | map(.target) == ["lb"]' '.load.lb.requests[0].minSize == "1B"'
guess '{web1: {image: a, ports: [80]}, web2: {image: a, ports: [80]}, lb: {image: nginx, ports: [80], depends_on: [web2]}}' \
    '.load | map(.target) == ["web1", "lb"]'
guess '{a: {image: a, healthcheck: {test: [CMD, "true"], start_period: 2m}}}' '.outages.within == "auto"'
guess '{web1: {image: a, ports: [80]}, web2: {image: a, ports: [80]}, ui: {image: b, ports: [80], depends_on: [web2]}}' '.load | length == 3'
guess '{a: {image: a, ports: [80], command: [wait-for, redis-server]}}' '.system.groups.a.options.protocol == "http"'
guess '{a: {image: a, ports: [80], scale: 2}}' '.load.a.client.route == "round-robin"'
guess '{web1: {image: a, ports: ["81:80"]}, web2: {image: a}}' '.load | map(.target) == ["web1"]'
guess '{a: {image: a, ports: [80], networks: [n]}}
networks: {n: {internal: true}}' '.load == null'
guess '{A_b: {image: a, ports: [80]}, a-b: {image: a, ports: [80]}}' '.load | map(.target) == ["A_b", "a-b"]'
guess '{a: {image: a, ports: [80]}, ui: {image: "dpage/pgadmin4:8", ports: [80]}}' '.load | keys == ["a"]'
guess '{db: {image: mysql, ports: [3306]}, ui: {image: adminer, ports: [80]}}' '.load | keys == ["ui"]'
guess '{a: {build: ., platform: linux/s390x, ports: [80]}}' '.load | keys == ["a"]'
guess '{a: {image: a, restart: always}}' '.system.healedExits == "tolerate"'

# ------------------------------------------------------------------------------------------------- stores
guess '{r: {image: redis, command: redis-server --appendonly yes --requirepass "a b" --port 7000}}' "$durable" \
    '.system.groups.r.options == {protocol: "redis", port: 7000, credentials: {password: "a b"}}'
# shellcheck disable=SC2016 # the variable is the container's
guess '{r: {image: "redis:7", environment: {P: x}, command: [sh, -c, "redis-server --save 20 1 --requirepass $$P"]}}' "$durable" \
    '.system.groups.r.options.credentials.password == "x"'
expect 0 '^# r .* /data' -- cat scenario.yaml # its data is in no volume
for host in '-h db' -hdb '--host db' --host=db '-d postgres://u@db:5432/x'; do
    guess "{b: {image: postgres, command: backup, healthcheck: {test: 'pg_isready $host'}}}" '.load == null'
done
guess '{b: {image: postgres, command: start, healthcheck: {test: pg_isready --host=localhost}}}' "$durable"
guess '{p: {image: redis, command: --appendonly yes}, r: {image: redis, command: --port 6380 --replicaof p 6379, scale: 2},
    s: {image: redis, entrypoint: /start.sh, ports: [26379]}}' '[.load[].target] == (.system.groups | map(.cluster) | unique)' \
    '.system.groups | map_values(.options.port) == {p: 6379, r: 6380}'
expect 0 -- squall check scenario.yaml --set 'outages.recreate=[r]'
mkdir state && touch a.conf
guess '{a: {image: a, volumes: ["./state:/d"]}, b: {image: a, volumes: ["data:/d"]}, c: {image: a, volumes: ["data:/d:ro", "./a.conf:/a"]}}
volumes: {data: }' '.outages.powerLoss == ["stores", "a", "b"]'
printf '# appendonly no\nAppendOnly yes\nrequirepass a&b\n' >redis.conf
guess '{r: {image: redis, command: [/etc/redis.conf], volumes: ["./redis.conf:/etc/redis.conf", /data]}}' "$durable" \
    '.system.groups.r.options.credentials.password == "a&b"'
expect 0 '!^# r .* /data' -- cat scenario.yaml
guess '{r: {image: redis, command: redis-server etc/redis.conf, volumes: [".:/data/etc"]}}' "$durable"
guess '{r: {image: bitnami/redis}}' "$durable"
for command in '[]' '[--save, ""]' '[--appendonly, "yes", --maxmemory-policy, allkeys-lru]'; do
    guess "{r: {image: redis, ports: [6379], command: $command}}" '.checks == null' '.load.r.workload.readProportion == "100%"'
done
guess '{r: {image: redis, command: [redis-cli, -h, other, ping]}}' '.load == null'
pair='r1: {image: redis, command: --appendonly yes}, r2: {image: redis, command: --appendonly yes'
guess "{$pair}}" '.load | map(.target) == ["r1", "r2"]'
guess "{$pair --replicaof r1 6379}}" '.load | map(.target) == ["r1"]' '.checks[1].always.name == "r2-agrees"'
guess '{a: {image: a, ports: [80], depends_on: [r]}, r: {image: redis}}' '.outages | .restart == ["r"] and .reset and .extraSeed == 2'
guess "{$pair --replicaof r1 6379}, s: {image: redis, command: redis-sentinel /s.conf}}" '.load | map(.target) == ["r1-cluster"]'
guess "{r1: {image: redis, container_name: main, command: --appendonly yes}, r2: {image: redis, command: --replicaof main 6379},
    s: {image: redis, command: redis-sentinel /s.conf}}" '.load | map(.target) == ["r1-cluster"]'
guess '{r: {image: redis, command: [redis-cli, -h, redis-server, ping]}}' '.system.groups == null'
guess '{r: {image: redis, command: --appendonly yes --port 0 --unixsocket /s}}' '.load == null'
guess "{$pair --replicaof main 6379, links: ['r1:main']}, s: {image: redis, command: redis-sentinel /s.conf}}" '.load | map(.target) == ["r1-cluster"]'
guess '{r: {image: redis}}' '.system.groups.r.options.oneShot == false'
node='{image: redis, command: --appendonly yes --cluster-enabled yes}'
create='redis-cli --cluster create'
guess "{a: $node, b: $node, c: $node, d: $node, j: {image: redis, command: '$create a:6379 b:6379'}}" '.load | map(.target) == ["a-cluster"]'
guess "{a: $node, b: $node, c: $node, d: $node, j: {image: redis, command: [sh, -c, '$create a:6379 b:6379 && $create c:6379 d:6379']}}" \
    '.load | map(.target) == ["a-cluster", "c-cluster"]'
guess '{r: {image: redis, command: --appendonly yes, scale: 2}}' '.load == null'
printf 'secret\n' >password
guess '{db: {image: "postgres:17", secrets: [p], environment: [POSTGRES_USER=u, POSTGRES_DB=d, POSTGRES_PASSWORD_FILE=/run/secrets/p]}}
secrets: {p: {file: ./password}}' "$durable" '.system.groups.db.options.credentials == {user: "u", password: "<secret:secrets/p>", database: "d"}'
guess '{db: {image: postgres, environment: [POSTGRES_PASSWORD=p]}, pool: {image: pool, ports: [5432], depends_on: [db]}}' \
    '.system.groups.pool.options.credentials.password == "p"' "$durable" '.load | keys == ["pool"]' '.outages.powerLoss == ["stores", "db"]'
guess '{db: {image: postgres, tmpfs: [/var/lib/postgresql/data]}}' '.checks == null'
guess '{db: {image: postgres}}' '([.knownDefects[].after] | unique) == (.system.groups.db.options.probes | keys)' \
    '[.knownDefects[].signature] | unique == ["process.runs *", "requests-recover *"]'
guess '{job: {image: postgres, command: [psql, -U, postgres]}}' '.load == null' '.knownDefects == null'
member='{image: etcd, environment: {ETCD_INITIAL_CLUSTER: "a=x,b=y"}}'
guess "{a: $member, b: ${member/a=x,b=y/b=y,a=x}}" "$durable" '.load | map(.target) == ["a-cluster"]'
guess "{a: $member, b: $member, c: ${member/a=x/c=z}}" '.load | map(.target) == ["a-cluster", "c"]'
guess '{m: {image: mysql}}' '.checks == null' '.outages.powerLoss == ["stores", "m"]'
expect 0 '^# +m: ' 'protocol: client' -- cat scenario.yaml

# ------------------------------------------------------------------------------------------------- options
# shellcheck disable=SC2016 # the variable is Compose's
echo 'services: {a: {image: "a:${TAG:?}", ports: ["${PORT:-80}"]}}' >compose.yaml
expect 2 '@missing-value' -- squall import compose.yaml
expect_json 0 '.system.compose.variables.TAG == "x"' '.system.groups.a.options.port == 81' '.system.compose.imagePath == ["./one", "/two"]' -- \
    imported --variable TAG=x --variable PORT=81 --image-path one --image-path /two
expect 2 '@invalid-value' -- squall import compose.yaml --variable TAG
echo 'services: {a: {build: .}, b: {image: absent}}' >compose.yaml
echo 'services: {a: {ports: [82]}}' >more.yaml
expect_json 0 '.system.compose.files == ["./compose.yaml", "./more.yaml"]' '.system.groups.a.options.port == 82' -- imported more.yaml
expect 0 'port: 82' -- squall import . more.yaml
DOCKER_HOST=unix://$PWD/none expect 0 @missing-image 'compose build a' 'pull absent' -- squall import compose.yaml --allow-processes

# ------------------------------------------------------------------------------------------------- a run without faults
has_programs || finish
"$root/scenarios/compose/make-image.sh" images box busybox
cat >compose.yaml <<'END'
services:
  site:
    image: box
    ports: [7000, 8080]
    command: [sh, -c, 'mkdir -p /w/shop; printf "%-392s</html> " "<title>Shop 1</title>" >/w/shop/index.html; sync /w/shop/index.html; exec httpd -f -p 8080 -h /w']
    healthcheck: {test: [CMD, wget, -qO-, "http://localhost:8080/shop"], interval: 20s, start_period: 9s, start_interval: 1s}
  empty: {image: box, ports: [80], command: [httpd, -f, -h, /tmp]}
  mail: {image: box, ports: [2525], command: [nc, -ll, -p, "2525", -e, echo, 220 ready]}
  job: {image: box, command: [sh, -c, 'sleep 9; nslookup updates.example.com; true']}
END
expect_json 0 '.load | keys == ["empty", "site"]' '.system.groups.site.options.port == 8080' \
    '.load.site.requests | map(del(.headers, .success)) == [{path: "/shop/", contains: ["Shop", "</html>"], minSize: "200B", guessed: true}]' \
    '.load.empty.requests | map(.success) == [["2xx", 404]]' \
    '.system.groups.job.options.oneShot == "setup"' '.outages.recreate == ["stores", "site"]' \
    '.accept == ["refused-lookup: updates.example.com"]' -- imported --image-path images --allow-processes
expect 0 '^# +mail: ' -- cat scenario.yaml
short()
{
    squall run scenario.yaml --allow-processes --recheck 0% -s 1 --set system.settle=10s --set faultMix=null \
        --set outages.minDuration=2s --set outages.maxDuration=5s --set outages.within=15s "$@"
}
# one CASE OPTION...
one() { short --set "outages.case=$1" "${@:2}"; }
expect_outcome 0 '.outages[0] | .kill == "down" and .recovery == "in-time"' -- one kill-empty
# The page outlives a recreation, because the command writes it again.
expect_outcome 0 '.outages[0].recovery == "in-time"' -- one recreate-site --set load.empty=null
# Without a run, a job looks like a server. Its case tests nothing.
job=(--set load.empty=null --set system.groups.job.options.oneShot=auto)
expect 3 -- one kill-job "${job[@]}"
expect_outcome 0 '.outages | map(.service) == ["site"]' -- short "${job[@]}" --set 'outages.kill=[job, site]' \
    --set 'outages.partition=[]' --set 'outages.recreate=[]' --set outages.freshPowerLoss=false

# Only the first container writes this page. `app` needs it at its start, and exits with 1 when it is stopped.
cat >compose.yaml <<'END'
services:
  site:
    image: box
    ports: [80]
    volumes: [/state]
    command: [sh, -c, 'sleep 2; mkdir /state/done /w && echo hello >/w/index.html && sync /w/index.html /w /state; mkdir -p /w; exec httpd -f -h /w']
    healthcheck: {test: [CMD, wget, -qO-, localhost], interval: 3s}
  app:
    image: box
    command: [sh, -c, 'trap "exit 1" TERM; wget -qO- site && sleep 999 & wait $$!']
    depends_on: {site: {condition: service_healthy}}
END
imported --image-path images --allow-processes >/dev/null
expect_outcome 1 '.outages[0].recovery == "never"' -- one recreate-site
expect 0 -- one recreate-app --set outages.recreate=app
expect 0 -- one fresh-power-loss
expect 1 -- one fresh-power-loss --set 'system.groups.app.host.restart={policy: always}' --set system.healedExits=fail

# After a restart, each server has another page. Only an empty one is certainly wrong.
cat >compose.yaml <<'END'
services:
  site:
    image: box
    ports: [80]
    environment: [LATER=unhealthy]
    command: [sh, -c, 'cd /tmp; if mkdir seen; then echo healthy; else printf "$$LATER"; fi >index.html; exec httpd -f']
END
imported --image-path images --allow-processes >/dev/null
later=system.groups.site.options.environment.LATER
expect_outcome 3 '(.outages[0] | .recovery == "unknown" and .kill == "down") and any(.outage_notes[]; .topic == "changed-page")' -- one kill-site
expect 1 -- one kill-site --set 'load.site.requests[0].guessed=false'
expect 1 -- one kill-site --set "$later=''"
expect 0 -- one kill-site --set "$later=healthy"

# `site` breaks by itself while the idle service `tool` is away.
cat >compose.yaml <<'END'
services:
  site: {image: box, ports: [80], environment: [LIFE=35], command: [sh, -c, 'cd /tmp; echo hello >index.html; httpd; sleep $$LIFE; rm index.html; sleep 999']}
  tool: {image: box, command: [sleep, "999"]}
END
imported --image-path images >/dev/null
long=(--set outages.minDuration=20s --set outages.maxDuration=20s)
expect_outcome 1 '.outages[0] | .kill == "partial" and .role == "unknown"' -- one kill-tool "${long[@]}"
expect_outcome 1 '.outages[0].role == "single-point-of-failure"' -- one kill-tool "${long[@]}" \
    --set system.groups.site.options.environment.LIFE=26

# A job writes the page without a sync. Only `docker compose up` runs jobs again, and it ignores the status of `once`.
cat >compose.yaml <<'END'
services:
  init: {image: box, volumes: ["site:/w"], command: [sh, -c, 'echo hello >/w/index.html; eval $$THEN'], environment: [THEN=true]}
  once: {image: box, command: [sh, -c, 'mkdir /done && sync']}
  site:
    image: box
    ports: [80]
    volumes: ["site:/w"]
    command: [httpd, -f, -h, /w]
    depends_on: {init: {condition: service_completed_successfully}}
volumes: {site: }
END
imported --image-path images --allow-processes >/dev/null
always=(--set 'system.groups.site.host.restart={policy: always}')
then=system.groups.init.options.environment.THEN
expect 0 -- one fresh-power-loss
expect_outcome 1 'claim("process.runs").status == 1' -- one fresh-power-loss --set "$then=mkdir /done && sync"
expect_outcome 1 '.outage_loads[0].recovery == "never"' -- one fresh-power-loss "${always[@]}"
expect 0 -- one fresh-power-loss "${always[@]}" --set $then=sync
# Compose waits for a slow job. A recovery counts from the start of the new container, however long the old one takes to stop.
expect_outcome 0 '.outages[0].recovery_s < 1' -- one recreate-site --set "$then=sleep 90" --set outages.recreate=site \
    --set system.groups.site.options.stopGracePeriod=1m

# `site` needs `base` at its start, but depends on it only through a job. `nginx-watch` calls both servers without being their proxy.
cat >compose.yaml <<'END'
services:
  base:
    image: box
    command: [sh, -c, 'sleep 3; echo hello >/tmp/index.html; exec httpd -f -h /tmp']
    healthcheck: {test: [CMD, wget, -qO-, localhost], interval: 4s}
  job: {image: box, command: ["true"], depends_on: {base: {condition: service_healthy}}}
  site1: &site
    image: box
    ports: [80]
    command: [sh, -c, 'cd /tmp; rm -f index.html; wget -q base && exec httpd -f']
    depends_on: {job: {condition: service_completed_successfully}}
  site2: *site
  vary: {image: box, ports: [80], command: [sh, -c, 'cd /tmp; echo "<title>First</title></html>" >index.html; httpd; sleep 99; echo "</html>" >index.html; sleep 999']}
  nginx-watch: {image: box, ports: [80], command: [sh, -c, 'cd /tmp; httpd; while sleep 2; do wget -qO index.html site1; wget -qO- site2; done']}
END
expect_json 0 '.load | keys == ["nginx-watch", "site1", "site2", "vary"]' '.load.vary.requests[0].contains == ["</html>"]' \
    '.load.site1.requests[0].contains == ["hello"]' -- imported --image-path images --allow-processes
expect 0 -- one faults --set load.nginx-watch=null \
    --set 'faults=[{name: all, kind: NodeChaos, action: kill, selector: {group: [base, site1]}, mode: all, at: 15s, duration: 1s}]'

# A proxy is known by its calls, whatever its name. A status page calls both servers for each request, and is none.
fronted()
{
    local server='{image: box, ports: [80], command: [httpd, -f, -h, /etc]}'
    printf '#!/bin/sh\necho Content-Type: text/plain; echo; %s\n' "$1" >index.cgi && chmod +x index.cgi
    echo "services: {web1: $server, web2: $server,
        front: {image: box, ports: [80], volumes: ['./index.cgi:/w/cgi-bin/index.cgi'], command: [httpd, -f, -h, /w]}}" >compose.yaml
    imported --image-path images --allow-processes
}
expect_json 0 '.load | keys == ["front"]' -- fronted 'if mkdir /tmp/turn; then wget -qO- web1; else rmdir /tmp/turn; wget -qO- web2; fi'
expect_json 0 '.load | length == 3' -- fronted 'wget -qO- web1; wget -qO- web2'

# A worker that stays broken has not recovered, although no request needs it. Only its health check can reach the port of `local`.
cat >compose.yaml <<'END'
services:
  site: {image: box, command: [sh, -c, 'echo hello >/tmp/index.html; exec httpd -f -h /tmp']}
  local: {image: box, command: [httpd, -f, -p, "127.0.0.1:81"], healthcheck: {test: [CMD, "true", "http://127.0.0.1:81/"], interval: 2s}}
  worker: {image: box, restart: always, command: [sh, -c, 'mkdir /lock && sleep 999; true']}
END
expect_json 0 '.load | keys == ["site"]' -- imported --image-path images --allow-processes
expect_outcome 3 '.outages | map(.recovery) == ["in-time", "unknown"]' -- short --set 'outages.kill=[site, worker]' \
    --set 'outages.partition=[]' --set 'outages.recreate=[]' --set outages.freshPowerLoss=false
# A client of `site` that never regains its health fails the test.
expect_outcome 1 'claim("process.runs").status == 1' -- one kill-site --set system.groups.local.options.healthcheck.retries=30 \
    --set 'system.groups.local.options.healthcheck.test=[CMD-SHELL, "wget -qO- site || touch /bad; ! test -e /bad"]'

# A server that has exited, or that never responds, keeps its load.
cat >compose.yaml <<'END'
services:
  site: {image: box, ports: [80], command: [httpd]}
  half: {image: box, ports: [8080, 9090], command: [httpd, -f, -p, "9090"]}
  hung: {image: box, ports: [80], command: [nc, -ll, -p, "80", -e, sleep, "99"]}
END
expect_json 0 '.load | keys == ["half", "hung", "site"]' '.system.groups.half.options == {protocol: "http", port: 8080}' -- imported --image-path images --allow-processes
# Without the images, the guesses remain.
DOCKER_HOST=unix://$PWD/none expect 0 '@not-imported' 'target: site' -- squall import compose.yaml --allow-processes

finish
