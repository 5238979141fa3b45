#!/bin/bash
# What `squall import` makes of certificates, and of stores that accept clients only with TLS.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"
# shellcheck source=tests/cli/shared/certificates.sh
. "$root/tests/cli/shared/certificates.sh"

imported()
{
    squall import "$@" >test.yaml && python3 -c 'import json, yaml
yaml.SafeLoader.add_constructor("tag:yaml.org,2002:timestamp", lambda _, node: node.value)
print(json.dumps(yaml.safe_load(open("test.yaml"))))'
}
# service BODY [KEY]: imports a Compose file with one service.
service()
{
    printf 'services: {db: {%s}}\n%s\n' "$1" "${2:-}" >compose.yml
    imported compose.yml "${@:3}"
}

# ---------------------------------------------------------------------------------------------- TLS
# served BODY OPTIONS: the store gets a load, with this protocol, port and `tls`.
served()
{
    expect_json 0 ".system.groups.db.options | [.protocol, .port, .tls] == $2" '.load.db != null' -- service "$1"
}
etcd='image: etcd, ports: ["2379:2379"], command: etcd --listen-client-urls'
served "$etcd https://0.0.0.0:2379" '["etcd", null, true]'
served 'image: etcd, environment: {ETCD_LISTEN_CLIENT_URLS: "http://127.0.0.1:2381,https://0.0.0.0:2379"}' '["etcd", null, true]'
served 'image: etcd, environment: {ETCD_LISTEN_CLIENT_URLS: "https://0.0.0.0:2379,http://0.0.0.0:2381"}' '["etcd", 2381, null]'
served "$etcd http://0.0.0.0:2379" '["etcd", null, null]'
echo 'listen-client-urls: https://0.0.0.0:2379' >etcd.yml
served 'image: etcd, command: etcd --config-file /etcd.yml, volumes: ["./etcd.yml:/etcd.yml"]' '["etcd", null, true]'

redis='image: redis, ports: ["6379:6379"], command: redis-server --appendonly yes --tls-port'
served "$redis 6380 --port 0" '["redis", 6380, true]'
served "$redis 6380" '["redis", null, null]'
served 'image: bitnami/redis, environment: {REDIS_TLS_ENABLED: "yes"}' '["redis", null, true]'
served 'image: bitnami/redis, environment: {REDIS_TLS_ENABLED: "yes", REDIS_TLS_PORT_NUMBER: 6380}' '["redis", null, null]'

postgres='image: postgres, command: -c ssl=on -c hba_file=/hba.conf, volumes: ["./hba.conf:/hba.conf"]'
printf '%s\n' 'local all all trust' '# host all all all md5' 'host all all 127.0.0.1/32 trust' 'hostnossl all all all reject' \
    'hostssl all all 0.0.0.0/0 scram-sha-256' >hba.conf
served "$postgres" '["postgres", null, true]'
sed -i 's/^# //' hba.conf
served "$postgres" '["postgres", null, null]'
served 'image: app, ports: ["443:443"]' '["http", 443, true]'
served 'image: app, ports: ["443:443", "80:80"]' '["http", 80, null]'

# ---------------------------------------------------------------------------------------------- the date
command -v openssl >/dev/null || { skip "$topic: certificates" 'openssl is not installed' && finish; }
mkdir -p tls/node_modules
certificate tls/root 20200101 20600101
certificate tls/node_modules/future 20500101 20510101
certificate new 20310304100000 20320101 tls/root
certificate brief 20310304100000 20310304120000 tls/root
certificate old 20210101 20220101 tls/root

mounted='image: app, volumes: ["./tls:/tls"]'
expect_json 0 '.time.date == null' -- service "$mounted"
for case in new:2031-03-05 brief:2031-03-04T10:30:00Z old:2021-01-02; do
    cp "${case%%:*}.crt" tls/own.crt
    expect_json 0 ".time.date == \"${case#*:}\"" -- service "$mounted"
    shows '!own\.crt'
done
expect_json 0 '.time.date == "2031-03-05"' -- service "$mounted, secrets: [new]" 'secrets: {new: {file: ./new.crt}}'
shows 'own\.crt.* 2022-01-01'

# pod KIND VOLUME DATA
pod()
{
    echo "{apiVersion: v1, kind: $1, metadata: {name: tls}, data: {tls.crt: \"$3\"}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}},
  spec: {volumes: [{name: v, $2}], containers: [{name: main, image: app, volumeMounts: [{name: v, mountPath: /tls}]}]}}}}" >web.yaml
    imported web.yaml
}
expect_json 0 '.time.date == "2031-03-05"' -- pod Secret 'secret: {secretName: tls}' "$(base64 -w0 new.crt)"
expect_json 0 '.time.date == "2031-03-05"' -- pod ConfigMap 'configMap: {name: tls}' "$(sed -z 's/\n/\\n/g' new.crt)"

# The survey runs at that date.
has_programs || { skip "$topic" 'the build omits the model process' && finish; }
cp new.crt tls/own.crt
"$root/scenarios/compose/make-image.sh" images app busybox >/dev/null || exit 2
serves='ports: ["80:80"], command: [sh, -ec, "date +%Y | grep 2031; echo page >/tmp/index.html; exec httpd -f -h /tmp"]'
expect_json 0 '.load.db != null' -- service "$mounted, $serves" '' --allow-processes --image-path images
shows '!not-imported'

# ---------------------------------------------------------------------------------------------- a redirect to HTTPS
command -v nginx >/dev/null || { skip "$topic: a redirect" 'nginx is not installed' && finish; }
"$root/scenarios/compose/make-image.sh" images edge nginx >/dev/null || exit 2
cat >nginx.conf <<'END'
daemon off; master_process off; user root; error_log stderr; pid /tmp/pid; events {}
http {
  access_log off; client_body_temp_path /tmp; proxy_temp_path /tmp; fastcgi_temp_path /tmp; uwsgi_temp_path /tmp; scgi_temp_path /tmp;
  server { listen 8080; return 301 https://$host$request_uri; }
  server { listen 8443 ssl; ssl_certificate /new.crt; ssl_certificate_key /new.key; location = / { return 200 page; } }
}
END
edge='image: edge, command: [nginx, -e, stderr, -c, /nginx.conf], ports: ["80:8080", "443:8443"],
    volumes: ["./nginx.conf:/nginx.conf", "./new.crt:/new.crt", "./new.key:/new.key"]'
expect_json 0 '.system.groups.db.options | .port == 8443 and .tls' '.load.db.requests[0].contains == ["page"]' -- \
    service "$edge" '' --allow-processes --image-path images
sed -i /8443/d nginx.conf
expect_json 0 '.load == null' -- service "$edge" '' --allow-processes --image-path images
shows HTTPS

finish
