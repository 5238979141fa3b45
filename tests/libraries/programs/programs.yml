# A program is one source file in Python, JavaScript, Ruby or Go, which uses its library with the default options.
#  * It gets its role as its argument. The role `app` serves HTTP on port 8000, and `GET /` should use the server.
#  * BROKEN=1 turns it into its twin, which behaves the same until a fault.
#  * The caller of `hop` prints "work done", unbuffered and at least every 30 s, for the work that the twin loses.
# After a change, `libraries.py --native NAME` measures the right verdicts.
#
#   debian, npm, conda  Its packages. Those of npm have the form NAME@VERSION.
#   library             The package whose version is recorded
#   server              An entry of ../servers.yml, or of a servers.yml in this directory. Without one, a role is the server.
#   roles               Its services. The default is [app, worker].
#   hop                 The hop that the twin breaks. Its callee is killed and partitioned.
#   defect              What the twin does wrong
#   parsed              false for TLS, and for protocols that squall does not parse
#   probe               The path that native runs request to cause work. The default is /.
#   interpreter         The command for another language, such as [perl]. Add its package too.

go-redis-subscriber.go:
  debian: [golang-gopkg-redis.v5-dev]
  library: golang-gopkg-redis.v5-dev
  server: redis
  hop: worker -> db
  defect: it reconnects and pings, but does not subscribe again

pq-listen.go:
  debian: [golang-github-lib-pq-dev]
  library: golang-github-lib-pq-dev
  server: postgres
  hop: worker -> db
  defect: its new listener lacks LISTEN
