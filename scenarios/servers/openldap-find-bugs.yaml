squall: 2
name: openldap-find-bugs
summary: OpenLDAP with syncrepl under the generic fault mix
description: >
  Which bugs does OpenLDAP's replication have? Each seed draws crashes, partitions and disk errors, and
  all servers must then have the same entries. PROVIDERS names the servers that accept
  updates, in both groups. The other OpenLDAP scenarios extend this one. To search, run
  many seeds with `--seed 1..1000 --time-budget 20m --min-runs 30`.
labels: {class: replication, tier: server}
time: {warmup: 0s, limit: 5s}

system:
  groups:
    - name: ldap
      model: process
      nodes: 2
      host: {restart: {limit: 80, interval: 1h}}
      options:
        protocol: none
        requires: {slapd: slapd, ldapsearch: ldap-utils}
        environment:
          PROVIDERS: ldap-1  # with several, each replicates from the others
          LOG: none  # or sessionlog, or accesslog for delta-syncrepl
        files:
          top.ldif: |
            dn: cn=top
            objectClass: item
            cn: top
          common.conf: |
            moduleload back_mdb
            moduleload syncprov
            moduleload accesslog
            objectclass (1.1.2.2.1 NAME 'item' STRUCTURAL MUST cn MAY description)
            threads 4
            sizelimit unlimited
            database mdb
            suffix cn=log
            rootdn cn=admin,cn=top
            directory log
            overlay syncprov
            syncprov-nopresent TRUE
            syncprov-reloadhint TRUE
            database mdb
            suffix cn=top
            rootdn cn=admin,cn=top
            rootpw secret
            directory data
            index objectClass,entryCSN,entryUUID eq
          modules.sh: |  # for a package that is unpacked outside /usr
            lib=$(dirname $(realpath $(command -v slapd)))/../lib
            export LTDL_LIBRARY_PATH=$lib/ldap LD_LIBRARY_PATH=$lib/$(uname -m)-linux-gnu
        setup: [sh, -c, . ./modules.sh && mkdir data log && slapd -T add -f common.conf -b cn=top -S 1 -w -l top.ldif]
        command:
          - sh
          - -c
          - |
            {
              echo serverID ${{index}}
              echo include common.conf
              [ $LOG != accesslog ] || delta='syncdata=accesslog logbase=cn=log logfilter=(&(objectClass=auditWriteObject)(reqResult=0))'
              for peer in ${{others ldap "{name}" " "}}; do
                case $PROVIDERS in *$peer*)
                  echo syncrepl rid=${peer#*-} provider=ldap://$peer:3389 searchbase=cn=top type=refreshAndPersist $delta \
                    bindmethod=simple binddn=cn=admin,cn=top credentials=secret 'retry="1 +"' keepalive=2:2:1 network-timeout=1 timeout=2
                esac
              done
              case $PROVIDERS in *,*) echo multiprovider on; esac
              case $PROVIDERS in *${{name}}*)
                echo overlay syncprov
                echo syncprov-checkpoint 100 10
                [ $LOG != sessionlog ] || echo syncprov-sessionlog 20
                [ $LOG != accesslog ] || printf 'overlay accesslog\nlogdb cn=log\nlogops writes\nlogsuccess TRUE\n'
              esac
            } >/dev/shm/slapd.conf
            . ./modules.sh
            exec slapd -f /dev/shm/slapd.conf -h ldap://0.0.0.0:3389 -s 0 -d sync
        ready: {port: 3389}
        expectedExit: {after: disk-error, status: 1}
        compare: ldapsearch -xLLL -H ldap://localhost:3389 -b cn=top -S cn cn description entryCSN
        commandTimeout: 10s
      faultModel:
        tolerates: [kill, power-loss, partition, pause, delay, disk-error, full-disk, short-write, races]
        timeout: 300ms

    - name: app
      model: process
      nodes: 1
      options:
        protocol: client
        requires: {python3: python3}
        command: [python3, -S, ./openldap_client.py]
        environment: {PROVIDERS: ldap-1}
        initialCopies: 3

load:
  writes: {rate: 15/s, target: app, workload: {recordCount: 20, updateProportion: 85%}}

disk: {varyFilesystem: [ext4, xfs, btrfs]}
faultMix: {quiet: 1s}

checks:
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: process.agrees}

knownDefects:
  - {signature: 'process.runs *mdb_opinfo_get: Assertion*', reason: LMDB refuses all transactions after a failed write of its meta page}

seedsPerBoot: 10
seeds: 1..2
