# Every known difference between squall and Docker in the projects of this test. A fact is PROJECT/SERVICE/NAME, and its value
# here is squall's. Docker's is in recorded/PROJECT.json. The test fails if squall gives another value, or Docker the same.

# Intended

- reason: The host's owners and modes differ between checkouts, so they reach a run only with the option `hostPermissions`. Without it,
    squall warns where they would matter.
  facts:
    mounts/binds/private-file: 0:0 644
    mounts/binds-of-user/existing: 1000:1000 644
    mounts/binds-of-user/private-secret: private

- reason: Docker cannot start these projects. squall names the cause in a warning, and runs the services.
  facts:
    fails-bind-source/up: warning
    fails-mount-point/up: warning
    fails-port/up: warning

- reason: The host may run other servers, which squall cannot know. It reports a connection to the host as `refused-connection`, unless a
    service publishes the port there.
  facts:
    networks/ranged/gateway: ENETUNREACH
    ports/client/host-80: ENETUNREACH
    ports/client/host-8083: ENETUNREACH

- reason: Placeholders and a scenario's own clients call a node by its name, so that name resolves unless a service has it.
  facts:
    defaults/names/ask-peer-1: peer

- reason: The Antithesis SDKs find squall through these variables.
  facts:
    defaults/process/antithesis-variables: '3'

- reason: Compose 5.5.1 drops the `ro` of an entry in `volumes_from`. squall follows the Compose Specification.
  facts:
    sharing/frozen-heir/write: EROFS

- reason: Nodes have no devices. Creating one is refused and reported.
  facts:
    defaults/process/make-device: 'no'

- reason: A memory fault chooses its own victim, so the score has no use.
  facts:
    harmless/resources/oom-score: '0'

# Not simulated yet

- reason: Only a node with a CPU limit has a control group. The limit also sets the number of CPUs that a program sees, whereas on Docker
    it sees those of the host.
  facts:
    defaults/files/has-sys-fs-cgroup: 'no'
    process/cpus/one-cpu: 'yes'

- reason: There are no terminals. `tty` only keeps standard input open.
  facts:
    defaults/files/has-dev-ptmx: 'no'
    process/terminal/term: ''
    process/terminal/terminal: 'no'

- reason: A node has one interface, whatever its networks. A packet for a node on another network is lost without an error.
  facts:
    networks/both/interfaces: eth0 lo
    networks/none/address: no-answer
    networks/none/interfaces: eth0 lo

- reason: Addresses come from the whole subnet, without regard to `ip_range`. Fixed addresses are left out.
  facts:
    networks/ranged/range: 172.28.0

- reason: Only a container's standard output and error have an owner. Every user can reopen a pipe that a program has created.
  facts:
    defaults/process/reopen-pipe-as-other-user: ok
