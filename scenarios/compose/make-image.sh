#!/bin/sh
# Builds a container image from files of this machine, without a registry, a daemon or root.
#   make-image.sh [-c CONFIG] [-d DIRECTORY]... LAYOUT NAME [PROGRAM...]
#
# LAYOUT is an OCI layout. The script creates it, or adds the image NAME to it. Each PROGRAM is copied to /usr/local/bin,
# with its libraries. `busybox` also provides /bin/sh and its other commands. Each DIRECTORY becomes a further layer.
# CONFIG holds JSON members of the image's configuration, such as '"Cmd": ["redis-server"], "User": "nobody"'.
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root=$work/root
config=''
: >"$work/directories"
while getopts c:d: option; do
    case $option in
    c) config=$OPTARG ;;
    d) printf '%s\n' "$OPTARG" >>"$work/directories" ;;
    *) exit 2 ;;
    esac
done
shift $((OPTIND - 1))
[ $# -ge 2 ] || { echo 'usage: make-image.sh [-c CONFIG] [-d DIRECTORY]... LAYOUT NAME [PROGRAM...]' >&2 && exit 2; }
layout=$1 name=$2
shift 2

add_program() {
    path=$(command -v "$1") || { echo "make-image.sh: $1 is not installed" >&2 && exit 1; }
    cp -L "$path" "$root/usr/local/bin/"
    for library in $(ldd "$path" 2>/dev/null | grep -o '/[^ ]*' || true); do
        mkdir -p "$root${library%/*}"
        cp -L "$library" "$root$library"
        case $library in
        /lib* | /usr/lib*) ;;
        # The image has no ld.so.cache, so the dynamic linker searches only its default directories.
        *) mkdir -p "$root/usr/lib" && ln -sf "$library" "$root/usr/lib/" ;;
        esac
    done
    if [ "${path##*/}" = busybox ]; then
        mkdir -p "$root/bin"
        "$root/usr/local/bin/busybox" --install "$root/bin"
    fi
}

# Moves a file into the layout, and prints its descriptor without the closing brace.
add_blob() {
    digest=$(sha256sum <"$1" | cut -c1-64)
    printf '{"mediaType": "application/vnd.oci.image.%s", "digest": "sha256:%s", "size": %s' "$2" "$digest" "$(wc -c <"$1")"
    mv "$1" "$layout/blobs/sha256/$digest"
}

layers='' digests=''
add_layer() {
    tar --create --file="$work/layer" --directory="$1" --sort=name --mtime=@946684800 --owner=0 --group=0 --numeric-owner .
    add_blob "$work/layer" layer.v1.tar >"$work/descriptor"
    layers="${layers:+$layers, }$(cat "$work/descriptor")}"
    digests="${digests:+$digests, }\"sha256:$digest\""
}

umask 022
mkdir -p "$layout/blobs/sha256" "$root/usr/local/bin" "$root/etc" "$root/root" "$root/tmp"
chmod 1777 "$root/tmp"
printf '%s\n' root:x:0:0:root:/root:/bin/sh nobody:x:65534:65534:nobody:/nonexistent:/bin/false >"$root/etc/passwd"
printf '%s\n' root:x:0: nogroup:x:65534: >"$root/etc/group"
for program; do
    add_program "$program"
done
add_layer "$root"
while IFS= read -r directory; do
    add_layer "$directory"
done <"$work/directories"

case $config in
*'"Env"'*) ;;
*) config="\"Env\": [\"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin\"]${config:+, $config}" ;;
esac
architecture=$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')
printf '{"architecture": "%s", "os": "linux", "config": {%s}, "rootfs": {"type": "layers", "diff_ids": [%s]}}' \
    "$architecture" "$config" "$digests" >"$work/config"
printf '{"schemaVersion": 2, "mediaType": "application/vnd.oci.image.manifest.v1+json", "config": %s}, "layers": [%s]}' \
    "$(add_blob "$work/config" config.v1+json)" "$layers" >"$work/manifest"

# The index has one line for each image, so the line of an older image with this name can be dropped.
annotation="\"org.opencontainers.image.ref.name\": \"$name\""
{
    echo '{"schemaVersion": 2, "manifests": ['
    grep -s '^{"mediaType"' "$layout/index.json" | grep -vF "$annotation" | sed 's/,\{0,1\}$/,/'
    echo "$(add_blob "$work/manifest" manifest.v1+json), \"annotations\": {$annotation}}"
    echo ']}'
} >"$work/index"
mv "$work/index" "$layout/index.json"
echo '{"imageLayoutVersion": "1.0.0"}' >"$layout/oci-layout"
