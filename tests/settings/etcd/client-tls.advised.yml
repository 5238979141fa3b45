squall: 2
extends: client-tls.yaml
name: etcd-client-tls-advised
summary: The load connects with TLS
system: {options: {tls: true}}
