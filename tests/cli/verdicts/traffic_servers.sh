#!/bin/bash
# The requests counted per hop equal those in the logs and statistics of real servers.
#   traffic_servers.sh SQUALL MINE_SO [SERVER...]
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# compare PROTOCOL SERVER_OPTIONS [CLIENT_OPTIONS]: runs server.sh and client.sh. The server's own figures must be in
# lines "counted REQUESTS ERRORS" of either program, which are added up.
compare()
{
    cat >"$1.yaml" <<END
squall: 2
name: $1
time: {warmup: 0s, limit: 60s}
seeds: 1
system:
  groups:
    - {name: server, model: process, nodes: 1, options: {protocol: none, command: [sh, -e, ./server.sh], $2}}
    - {name: client, model: process, nodes: 1, options: {protocol: none, command: [bash, -e, ./client.sh], oneShot: true${3:+, $3}}}
END
    local requests errors
    expect 0 -- squall replay "$1.yaml" --allow-processes --seed 1 --program-log
    read -r requests errors < <(grep -Eo 'counted [0-9]+ [0-9]+' "$log" | awk '{r += $2; e += $3} END {print r + 0, e + 0}')
    expect_outcome 0 '.hops | length == 1' '.hops[0] | .requests > 40 and .errors > 0' \
        ".hops[0] | is({protocol: \"$1\", requests: $requests, errors: $errors, failures: $errors, unparsed_bytes: 0})" -- \
        squall run "$1.yaml" --allow-processes --jobs 1 --recheck 0%
}

# Pipelined requests with chunked bodies in both directions, HEAD, and a response that ends with its connection.
test_nginx()
{
    cat >server.sh <<'END'
cat >nginx.conf <<'CONF'
daemon off; master_process off; pid nginx.pid; events {}
http {
  map $status $is_error { ~^5 1; default 0; }
  log_format counts 'counted 1 $is_error';
  access_log access.log counts;
  client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
  default_type text/html;
  server {
    listen 8080;
    location / { return 200 'ok'; }
    location /chunked { ssi on; return 200 'HTTP/1.1 500 in a body'; }
    location /fail { return 503; }
  }
}
CONF
touch access.log
tail -f -s 0.2 access.log &
exec nginx -e stderr -p . -c nginx.conf
END
    cat >client.sh <<'END'
exec 3<>/dev/tcp/server-1/8080
for _ in {1..10}; do
    batch+='GET /chunked HTTP/1.1\r\nHost: a\r\n\r\nHEAD / HTTP/1.1\r\nHost: a\r\n\r\nGET /fail HTTP/1.1\r\nHost: a\r\n\r\n'
    batch+='POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n12\r\nGET / HTTP/1.1\r\n\r\n\r\n0\r\n\r\n'
    batch+='PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 18\r\n\r\nGET / HTTP/1.1\r\n\r\n'
done
printf "${batch}GET /chunked HTTP/1.0\r\n\r\n" >requests
cat requests >&3
[ "$(grep -c '^Transfer-Encoding: chunked' <&3)" = 10 ]
exec 3>&- # nginx logs the last request after its lingering close
sleep 1
END
    compare http 'requires: {nginx: nginx}, ready: {port: 8080}'
}

# Pipelines, inline commands, RESP3, a transaction, a subscription and a replication stream.
test_redis-server()
{
    echo "exec redis-server --protected-mode no --save '' --repl-diskless-sync-delay 0" >server.sh
    cat >client.sh <<'END'
cli() { redis-cli -h server-1 "$@"; }
for i in {1..200}; do printf 'SET k%s %0200d\r\nRPUSH l message\r\n' "$i" "$i"; done | cli --pipe
cli -3 HSET h a 1 b 2
cli -3 HGETALL h
cli INCR h
exec 3<>/dev/tcp/server-1/6379
printf 'MULTI\r\nLRANGE l 0 -1\r\nGET none\r\nEXEC\r\nSUBSCRIBE a b\r\n' >&3
cli -r 5 PUBLISH a hello
printf 'PING\r\n' >&3
exec 4<>/dev/tcp/server-1/6379
printf 'PSYNC ? -1\r\n' >&4
sleep 1
cli SET replicated 1
# INFO does not count itself.
cli INFO commandstats | awk -F '[=,]' '/^cmdstat/ {r += $2; e += $10} END {print "counted", r + 1, e}'
END
    compare redis 'requires: {redis-server: redis-server}, ready: {port: 6379}'
}

# The simple and the extended protocol, pipelines, COPY, and refused SSLRequests. The server logs each statement.
test_postgres()
{
    cat >server.sh <<'END'
postgres -D data -k /tmp -h 0.0.0.0 -c log_statement=all -c log_min_error_statement=panic 2>&1 |
    sed -u -E 's/.*LOG:  (statement|execute).*/counted 1 0/; s/.*ERROR: .*/counted 0 1/'
END
    cat >setup.sh <<'END'
initdb --username=postgres --auth=trust --no-locale --wal-segsize=1 --no-sync data
echo 'host all all all trust' >>data/pg_hba.conf
echo 'shared_buffers = 16MB' >>data/postgresql.conf
END
    cat >client.sh <<'END'
export PGHOST=server-1 PGUSER=postgres
seq 500 | psql -c 'CREATE TABLE t (n int)' -c '\copy t FROM pstdin' -c 'COPY t TO STDOUT' -c 'SELECT 1 / (n - 9) FROM t' \
    -c 'SELECT 1; SELECT * FROM t' >/dev/null
printf '%s\n' 'SELECT 1;' '\startpipeline' 'INSERT INTO t VALUES (:client_id);' 'SELECT * FROM t;' 'SELECT 2;' '\endpipeline' >script
pgbench --no-vacuum --protocol=extended --client=2 --transactions=10 --file=script
sleep 1
END
    compare postgresql 'requires: {postgres: postgresql}, setup: [sh, -e, ./setup.sh], ready: {log: ready to accept connections}'
}

# Prepared statements, multiple result sets, LOAD DATA LOCAL and errors. Questions omits COM_STMT_PREPARE. It includes
# COM_QUIT, which is no request, so the first client does not send that.
test_mariadbd()
{
    cat >options.sh <<'END'
base=$(dirname "$(realpath "$(command -v mariadbd)")")/..
options="--no-defaults --basedir=$base --datadir=$PWD/data --innodb-buffer-pool-size=16M --innodb-log-file-size=4M"
END
    cat >setup.sh <<END
$(cat options.sh)
mariadb-install-db \$options --skip-test-db
END
    cat >server.sh <<END
$(cat options.sh)
exec mariadbd \$options --socket=/tmp/mysql.sock --skip-grant-tables --skip-name-resolve
END
    cat >client.sh <<'END'
/usr/bin/python3 - <<'PYTHON'
import ctypes
api = ctypes.CDLL('libmariadb.so.3')
api.mysql_init.restype = api.mysql_stmt_init.restype = api.mysql_real_connect.restype = ctypes.c_void_p
db = ctypes.c_void_p(api.mysql_init(None))
assert api.mysql_real_connect(db, b'server-1', b'root', None, None, 3306, None, ctypes.c_ulong(0))
for text in b'SELECT 1, 2 UNION SELECT 3, NULL', b'DO 1':
    statement = ctypes.c_void_p(api.mysql_stmt_init(db))
    assert api.mysql_stmt_prepare(statement, text, ctypes.c_ulong(len(text))) == 0
    for _ in range(3):
        assert api.mysql_stmt_execute(statement) == 0
        api.mysql_stmt_store_result(statement)
    api.mysql_stmt_close(statement)
PYTHON
seq 50000 >numbers
{
    echo 'CREATE DATABASE d; CREATE TABLE d.t (n INT); LOAD DATA LOCAL INFILE "numbers" INTO TABLE d.t;'
    echo 'delimiter //'
    echo 'CREATE PROCEDURE d.p() BEGIN SELECT 1; SELECT n, NULL, "" FROM d.t LIMIT 300; END//'
    echo 'delimiter ;'
    for _ in {1..20}; do echo 'CALL d.p(); SELECT * FROM d.none; UPDATE d.t SET n = 0 LIMIT 1;'; done
    echo "SELECT CONCAT('counted ', SUM(variable_value), ' 20') FROM information_schema.global_status"
    echo "WHERE variable_name IN ('Questions', 'Com_stmt_prepare');"
} | mariadb --no-defaults --host=server-1 --local-infile --force --skip-column-names | grep ^counted
END
    compare mysql 'requires: {mariadbd: mariadb-server}, setup: [sh, -e, ./setup.sh], ready: {port: 3306}' \
        'requires: {mariadb: mariadb-client}'
}

shift 2
[ $# -gt 0 ] || set -- nginx redis-server postgres
for server; do
    if command -v "$server" >/dev/null || compgen -G "/usr/lib/postgresql/*/bin/$server" >/dev/null; then
        "test_$server"
    else
        skip "the traffic of $server" "$server is not installed"
    fi
done
finish
