squall: 2
extends: tls-only.yaml
name: postgres-tls-only-advised
summary: The load connects with TLS
system: {groups: {db: {options: {tls: true}}}}
