#!/bin/sh
# Provides the servers of scenarios/servers/ without starting or enabling a service.
# Debian's server packages are unpacked into DIRECTORY, not installed. Their programs are linked in DIRECTORY/bin.
#   servers.sh DIRECTORY [redis]     with `redis`, only that server
set -eu
deps=$(cd "$(dirname "$0")" && pwd)/deps.sh
mkdir -p "$1/bin"
cd "$1"

"$deps" redis-tools
# redis-tools contains the server under another name.
[ -e /usr/bin/redis-server ] || ln -sf /usr/bin/redis-check-rdb bin/redis-server
[ "${2:-}" != redis ] || exit 0

# None of these packages has a daemon.
"$deps" etcd-client libzookeeper-java default-jre-headless libnats-dev openssl tzdata \
    python3 python3-redis python3-psycopg2 python3-kazoo \
    python3-cdiff python3-click python3-dateutil python3-etcd python3-pkg-resources python3-prettytable python3-psutil python3-yaml

# unpack PACKAGE: also installs the libraries that it needs. PostgreSQL loads LLVM only to compile expensive queries.
unpack()
{
    [ "$(dpkg-query -W -f '${Status}' "$1" 2>/dev/null)" != 'install ok installed' ] || return 0
    [ ! -e "root/var/lib/dpkg/info/$1.list" ] || return 0
    echo "unpacking: $1"
    if ! apt-get download -qq "$1" 2>download.log; then
        if [ "$(id -u)" -eq 0 ]; then apt-get update -qq; else sudo apt-get update -qq; fi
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

postgresql=$(apt-cache depends postgresql 2>/dev/null | sed -n 's/.*Depends: postgresql-\([0-9]*\)$/\1/p')
for package in "postgresql-${postgresql:-15}" "postgresql-client-${postgresql:-15}" etcd-server nats-server patroni; do
    unpack "$package"
done
for program in root/usr/bin/* root/usr/sbin/* root/usr/lib/postgresql/*/bin/*; do
    [ ! -f "$program" ] || ln -sf "../$program" bin/
done
# The unpacked Patroni must be told where its Python modules are.
if [ -e root/usr/bin/patroni ]; then
    /usr/bin/python3 -m compileall -q root/usr/lib/python3/dist-packages
    rm bin/patroni
    cat >bin/patroni <<'END'
#!/bin/sh
root=${0%/*}/../root
PYTHONPATH=$root/usr/lib/python3/dist-packages exec "$root/usr/bin/patroni" "$@"
END
    chmod +x bin/patroni
fi

# Two scenarios need an etcd that is older than Debian's.
if [ ! -e bin/etcd-3.4.16 ]; then
    if command -v micromamba >/dev/null && micromamba create -y -q -p "$PWD/conda" -c conda-forge etcd=3.4.16 >conda.log 2>&1; then
        ln -sf ../conda/bin/etcd bin/etcd-3.4.16
    else
        echo 'etcd 3.4.16 is unavailable: it needs micromamba and conda-forge'
    fi
fi
