# What a container gets without any key.
services:
  peer: {image: box, command: [serve peer; stay]}

  process:
    image: box
    command:
      - |
        basics
        say antithesis-variables $$(env | grep -c ^ANTITHESIS_)
        say pid $$$$
        say parent $$PPID
        fact umask umask
        fact bounding-capabilities status CapBnd
        fact ambient-capabilities status CapAmb
        fact no-new-privileges status NoNewPrivs
        fact system uname -sm
        fact time-zone date +%Z
        fact lower-priority probe nice 5
        fact raise-priority probe nice -5
        is change-owner chown 5:5 /file
        is set-host-name hostname other
        is mount mount -t tmpfs none /srv
        is make-fifo mkfifo /fifo
        is make-device mknod /null c 1 3
        is change-root chroot /srv/.. true
        is output-is-pipe test -p /dev/stdout
        say reopen-output $$(create /dev/stderr)
        say reopen-output-as-other-user $$(su app -c 'probe write /dev/stderr 0')
        fact reopen-pipe-as-other-user su app -c 'probe write /dev/stdout 0'
        fact other-user su app -c id
        fact other-user-capabilities su app -c 'grep CapEff /proc/self/status'
        fact other-user-low-port su app -c 'probe bind 0.0.0.0 81'
        fact stack-limit ulimit -s
        kill -TERM 1; sh -c 'kill -KILL 1'; say survives-signals yes
        sh -c 'sleep 5 & echo $$! >/orphan'
        fact orphan-parent sed -n 's/^PPid:\s*//p' /proc/$$(cat /orphan)/status

  files:
    image: box
    command:
      - |
        for path in /.dockerenv /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty /dev/fd /dev/stdin /dev/shm \
            /dev/pts /dev/ptmx /dev/mqueue /dev/console /dev/kmsg /etc/mtab /proc/cpuinfo /proc/meminfo /proc/net/tcp \
            /proc/self/cgroup /proc/self/mountinfo /sys/class/net/eth0 /sys/fs/cgroup /run/secrets /var/run/docker.sock; do
          is has$$(echo $$path | tr / -) test -e $$path
        done
        fact root owner /
        fact image-files owner /tmp /run /owned /owned/file
        fact provided-files owner /etc/hosts /etc/hostname /etc/resolv.conf
        fact write-hosts create /etc/hosts
        touch /etc/new; fact replace-hosts probe rename /etc/new /etc/hosts
        fact rename-image-file probe rename /seeded/file /seeded/moved
        fact rename-image-directory probe rename /srv/old /srv/new
        mkdir /made; fact rename-new-directory probe rename /made /moved
        fact execute-in-tmp execute_in /tmp
        fact open-terminal probe read /dev/tty
        fact write-full probe write /dev/full 1
        fact write-sysctl create /proc/sys/net/core/somaxconn
        fact write-sysctl-as-other-user su app -c 'probe write /proc/sys/net/core/somaxconn 0'
        fact shm owner /dev/shm
        fact shm-size kibibytes /dev/shm
        fact execute-in-shm execute_in /dev/shm
        fact overfill-shm probe write /dev/shm/large 66000
        fact rename-across-mounts probe rename /seeded/image /dev/shm/image

  names:
    image: box
    command:
      - |
        await answers peer peer
        is host-name-is-an-id sh -c 'hostname | grep -qxE "[0-9a-f]{12}"'
        is host-name-agrees test "$$(hostname) $$(hostname)" = "$$HOSTNAME $$(cat /etc/hostname)"
        fact domain cat /proc/sys/kernel/domainname
        fact name-server grep nameserver /etc/resolv.conf
        fact localhost probe resolve localhost
        fact ip6-localhost probe resolve ip6-localhost
        fact bind-ipv6-loopback probe bind ::1 80
        fact bind-foreign-address probe bind 192.0.2.1 80
        fact interfaces interfaces
        serve self; await answers 127.0.0.1 self
        fact self-by-localhost ask localhost
        fact self-by-host-name ask $$HOSTNAME
        for name in names peer PEER peer. defaults-peer-1 peer.defaults_default defaults-peer-1.defaults_default peer-1 \
            peer.default host.docker.internal; do
          fact ask-$$name ask $$name
        done
        fact reverse probe reverse peer
        fact closed-port ask peer 81
        is ping sh -c 'ping -c1 -W5 peer >/dev/null'
        fact keepalive-time cat /proc/sys/net/ipv4/tcp_keepalive_time
        fact somaxconn cat /proc/sys/net/core/somaxconn
        fact local-ports cat /proc/sys/net/ipv4/ip_local_port_range
        stay

  # The image sets the user, the directory, variables and a volume.
  configured:
    image: configured
    command: [basics; fact volume owner /owned /owned/file; fact leave-volume probe rename /owned/file /tmp/file]
  image-command: {image: configured}
