#!/bin/sh
# Provides the servers of scenarios/servers/ without starting or enabling a service.
# Debian's server packages are unpacked into DIRECTORY, not installed. Their programs are linked in DIRECTORY/bin.
# A second call changes no program, because `tests/run --resume` would then repeat every test.
#   servers.sh DIRECTORY          the servers that CI runs
#   servers.sh DIRECTORY demo     only Redis and nginx
#   servers.sh DIRECTORY all      also the heavy servers, which `make release-check` and `make soak` run
set -eu
deps=$(cd "$(dirname "$0")" && pwd)/deps.sh
mkdir -p "$1/bin"
cd "$1"

"$deps" redis-tools
# redis-tools contains the server under another name.
[ -e /usr/bin/redis-server ] || ln -sf /usr/bin/redis-check-rdb bin/redis-server

# unpack PACKAGE: also installs the libraries that it needs. PostgreSQL loads LLVM only to compile expensive queries.
unpack()
{
    [ "$(dpkg-query -W -f '${Status}' "$1" 2>/dev/null)" != 'install ok installed' ] || return 0
    [ ! -e "root/var/lib/dpkg/info/$1.list" ] || return 0
    echo "unpacking: $1"
    if ! apt-get download -qq "$1" 2>download.log; then
        "${deps%/*}/apt.sh" update
        apt-get download -qq "$1"
    fi
    dpkg-deb -f "$1"_*.deb Depends | tr , '\n' | awk '$1 ~ /^(lib|zlib)/ && $1 !~ /^libllvm/ { print $1 }' | xargs "$deps"
    dpkg-deb -x "$1"_*.deb root
    # squall reads this database to name a program's package and version.
    mkdir -p root/var/lib/dpkg/info
    { dpkg-deb -f "$1"_*.deb Package Version; echo; } >>root/var/lib/dpkg/status
    dpkg-deb --fsys-tarfile "$1"_*.deb | tar -t | sed 's|^\.||; s|/$||' >"root/var/lib/dpkg/info/$1.list"
    rm "$1"_*.deb download.log
}

unpack nginx
[ ! -f root/usr/sbin/nginx ] || [ -e bin/nginx ] || ln -sf ../root/usr/sbin/nginx bin/
[ "${2:-}" != demo ] || exit 0

# None of these packages has a daemon.
"$deps" etcd-client libzookeeper-java default-jre-headless libnats-dev openssl tzdata curl iproute2 iputils-ping lsof net-tools \
    python3 python3-redis python3-psycopg2 python3-kazoo \
    python3-cdiff python3-click python3-dateutil python3-etcd python3-pkg-resources python3-prettytable python3-psutil python3-yaml

postgresql=$(apt-cache depends postgresql 2>/dev/null | sed -n 's/.*Depends: postgresql-\([0-9]*\)$/\1/p')
for package in "postgresql-${postgresql:-15}" "postgresql-client-${postgresql:-15}" etcd-server nats-server patroni keepalived haproxy; do
    unpack "$package"
done
if [ "${2:-}" = all ]; then
    "$deps" gawk procps psmisc socat strace python3-pymysql python3-pymongo python3-amqp
    erlang=$(apt-cache depends --recurse --important rabbitmq-server | grep '^erlang-' | sort -u)
    for package in mariadb-server-core mariadb-server mariadb-client-core mariadb-client galera-4 rsync \
        $erlang rabbitmq-server prometheus-alertmanager corosync beanstalkd slapd ldap-utils; do
        unpack "$package"
    done
fi
for program in root/usr/bin/* root/usr/sbin/* root/usr/lib/postgresql/*/bin/*; do
    [ ! -f "$program" ] || [ -e "bin/${program##*/}" ] || ln -sf "../$program" bin/
done
# The unpacked Patroni must be told where its Python modules are.
if [ -L bin/patroni ]; then
    /usr/bin/python3 -m compileall -q root/usr/lib/python3/dist-packages
    rm bin/patroni
    cat >bin/patroni <<'END'
#!/bin/sh
root=${0%/*}/../root
PYTHONPATH=$root/usr/lib/python3/dist-packages exec "$root/usr/bin/patroni" "$@"
END
    chmod +x bin/patroni
fi

# The unpacked Erlang must be told where it is.
if [ -e root/usr/lib/erlang/bin/erl ] && ! grep -qF "ROOTDIR='$PWD/" root/usr/lib/erlang/bin/erl; then
    sed -i "s|ROOTDIR=\"*/.*usr/lib/erlang\"*$|ROOTDIR='$PWD/root/usr/lib/erlang'|" root/usr/lib/erlang/bin/erl root/usr/lib/erlang/erts-*/bin/erl
fi
# Debian's wrappers of RabbitMQ's scripts work only for the users root and rabbitmq.
for program in /usr/lib/rabbitmq/lib/*/sbin/* root/usr/lib/rabbitmq/lib/*/sbin/*; do
    [ ! -f "$program" ] || ln -sfr "$program" bin/
done

# Debian's Alertmanager reads its notification templates from a fixed path, and does not start without them.
templates=usr/share/prometheus/alertmanager
if [ -e "root/$templates" ] && [ ! -e "/$templates/default.tmpl" ]; then
    if [ "$(id -u)" -eq 0 ]; then as_root=''; else as_root=sudo; fi
    $as_root install -D -m 644 -t "/$templates" "root/$templates"/*.tmpl
fi

# from_conda ENVIRONMENT PACKAGE PROGRAM [LINK]: PROGRAM is a path in the environment.
from_conda()
{
    link=bin/${4:-${3##*/}}
    [ ! -e "$link" ] || return 0
    if [ -e "$1/$3" ] || { command -v micromamba >/dev/null && micromamba create -y -q -p "$PWD/$1" -c conda-forge "$2" >"$1.log" 2>&1; }; then
        ln -sf "../$1/$3" "$link"
    else
        echo "$2 is unavailable: it needs micromamba and conda-forge"
    fi
}

# Two scenarios need an etcd that is older than Debian's.
from_conda conda etcd=3.4.16 bin/etcd etcd-3.4.16
from_conda conda-consul consul bin/consul
if [ "${2:-}" = all ]; then
    from_conda conda-mongodb mongodb=8 bin/mongod
    rm -f bin/mysqld # MariaDB's former name
    from_conda conda-mysql 'mysql-server>=8.4' bin/mysqld
    from_conda conda-minio minio-server=2025.01.20.14.49.07 bin/minio
    from_conda conda-valkey valkey-server=9.1.0 bin/valkey-server
    from_conda conda-valkey valkey-server=9.1.0 bin/valkey-cli
    from_conda conda-kvrocks kvrocks=2.14.0 bin/kvrocks
    from_conda conda-chroma chromadb=1.5.5 bin/chroma
    from_conda conda-seaweedfs seaweedfs=4.18 bin/weed
    from_conda conda-garage garage=2.2.0 bin/garage
    from_conda conda-duckdb duckdb-cli=1.5.1 bin/duckdb
    from_conda conda-litestream litestream=0.5.10 bin/litestream
    from_conda conda-dotnet dotnet lib/dotnet/dotnet
    from_conda conda-compose docker-compose bin/docker-compose # for tests/compose/compare.py
fi
