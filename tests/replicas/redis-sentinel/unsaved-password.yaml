squall: 2
extends: base.yml
name: redis-sentinel-unsaved-password
summary: An operator changes the password without CONFIG REWRITE, so a restarted replica stays empty
labels: {form: broken}
system:
  groups:
    db:
      options:
        commands:
          rotate: redis-cli -e acl setuser copy resetpass '>new' && redis-cli -e config set masterauth new
faults:
  - {name: rotate, kind: AppChaos, signal: rotate, selector: {group: db}, mode: all, at: 1s}
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: db-3}, at: 2s, duration: 1s}
