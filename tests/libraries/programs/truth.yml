# Written by `libraries.py --native`: the seconds from a server's restart to the next work, after an outage of 45 s.
# null means that the work had not resumed after 90 s.
go-redis-subscriber: {library: golang-gopkg-redis.v5-dev, version: 5.2.9, correct: 1.2}
pq-listen: {library: golang-github-lib-pq-dev, version: 1.10.7, correct: 10.2, twin: null}
