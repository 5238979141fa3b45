squall: 2
extends: base.yml
name: etcd-damaged-keys
summary: Some keys change in the database file of n3, which has no checksums for them, so n3 diverges silently
labels: {form: broken}
system:
  options:
    environment:
      BEFORE_RESTART: LC_ALL=C sed -i 's,/000000000000001,/100000000000001,g' data/member/snap/db
client: {route: first}  # no client notices, because none uses n3
