-- SPDX-License-Identifier: GPL-3.0-or-later
PRAGMA application_id = 0x5351554C;   -- 'SQUL'
PRAGMA foreign_keys   = ON;
-- what was run (deterministic)
CREATE TABLE IF NOT EXISTS scenario(
  scenario_id  INTEGER PRIMARY KEY,            -- xxh3-63 of the normalised YAML
  name         TEXT NOT NULL,
  sha256       TEXT NOT NULL UNIQUE,           -- of the normalised YAML
  -- the whole text: a results file is self-contained
  yaml         TEXT NOT NULL,
  schema_version INTEGER NOT NULL
) STRICT;
CREATE TABLE IF NOT EXISTS build(
  -- xxh3-63 of (version, commit, flags, model digests)
  build_id     INTEGER PRIMARY KEY,
  version      TEXT NOT NULL,
  git_commit   TEXT,
  compiler     TEXT NOT NULL,
  -- {"raft":"libraft 0.15.0","plugin.so":"sha256:…"}
  models       TEXT NOT NULL CHECK(json_valid(models))
) STRICT;
  -- one point of the sweep (OMNeT++ "iteration variables")
CREATE TABLE IF NOT EXISTS cell(
  cell_id      INTEGER PRIMARY KEY,            -- xxh3-63 of (scenario, build, params)
  scenario_id  INTEGER NOT NULL REFERENCES scenario,
  build_id     INTEGER NOT NULL REFERENCES build,
  label        TEXT NOT NULL,                  -- "replicas=5 retry=full-jitter"
  -- the swept axis everybody plots, lifted out
  replicas     INTEGER,
  params       TEXT NOT NULL CHECK(json_valid(params))
) STRICT;
  -- the same, long form, for facets and joins
CREATE TABLE IF NOT EXISTS cell_param(
  cell_id INTEGER NOT NULL REFERENCES cell, name TEXT NOT NULL, value TEXT NOT NULL, num REAL,
  PRIMARY KEY(cell_id,name)) STRICT, WITHOUT ROWID;
-- what came out (deterministic)
CREATE TABLE IF NOT EXISTS run(
  -- a function of (cell_id, seed), the same on every machine; neighbours follow each other
  run_id       INTEGER PRIMARY KEY,
  cell_id      INTEGER NOT NULL REFERENCES cell,
  -- unsigned 64-bit, 0x%016x  (SQLite integers are signed)
  seed         TEXT NOT NULL,
  -- a list of more than two would become a table of its own for each row that is written
  verdict      TEXT NOT NULL CHECK(verdict='pass' OR verdict='fail' OR verdict='unknown' OR verdict='error'),
  -- invariant or threshold name, 'time-limit', 'crash:SIGSEGV'
  reason       TEXT NOT NULL DEFAULT '',
  -- digest of the ordered event stream: the determinism witness
  trace_hash   TEXT NOT NULL,
  events       INTEGER NOT NULL,
  sim_ns       INTEGER NOT NULL,
  -- client intentions (open model), but for those that the end of the run cut off (metric cut_off)
  offered      INTEGER NOT NULL DEFAULT 0,
  attempts     INTEGER NOT NULL DEFAULT 0,     -- sends incl. retries and hedges
  ok           INTEGER NOT NULL DEFAULT 0,     -- answered correctly before the deadline
  failed       INTEGER NOT NULL DEFAULT 0,     -- definite
  indeterminate INTEGER NOT NULL DEFAULT 0,    -- timed out / unknown (Jepsen "info")
  -- time in windows that met the availability predicate
  up_ns        INTEGER NOT NULL DEFAULT 0,
  measured_ns  INTEGER NOT NULL DEFAULT 0,     -- sim time minus warm-up
  faults       INTEGER NOT NULL DEFAULT 0,
  metastable   INTEGER NOT NULL DEFAULT 0 CHECK(metastable IN(0,1)),
  -- last fault healed -> steady again, and until the end; NULL = never, or where the metric
  -- recovery.unknown says so not known
  recovery_ns  INTEGER,
  UNIQUE(cell_id, seed)) STRICT;
CREATE INDEX IF NOT EXISTS run_bad ON run(cell_id, verdict) WHERE verdict <> 'pass';
CREATE TABLE IF NOT EXISTS violation(
  run_id INTEGER NOT NULL REFERENCES run ON DELETE CASCADE, ord INTEGER NOT NULL,
  invariant TEXT NOT NULL, sim_ns INTEGER NOT NULL, event_no INTEGER NOT NULL,
  node TEXT, message TEXT NOT NULL, known INTEGER NOT NULL DEFAULT 0 CHECK(known IN(0,1)),
    detail TEXT CHECK(detail IS NULL OR json_valid(detail)),
  PRIMARY KEY(run_id,ord)) STRICT, WITHOUT ROWID;
  -- why a check of a run could not decide
CREATE TABLE IF NOT EXISTS doubt(
  run_id INTEGER NOT NULL REFERENCES run ON DELETE CASCADE, ord INTEGER NOT NULL,
  invariant TEXT NOT NULL, message TEXT NOT NULL, PRIMARY KEY(run_id,ord)) STRICT, WITHOUT ROWID;
  -- scalars by name (k6 Counter/Gauge/Rate)
CREATE TABLE IF NOT EXISTS metric(
  -- NULL = NaN
  run_id INTEGER NOT NULL REFERENCES run ON DELETE CASCADE, name TEXT NOT NULL, value REAL,
  PRIMARY KEY(run_id,name)) STRICT, WITHOUT ROWID;
  -- log-linear histogram, merged per cell and phase (k6 Trend)
CREATE TABLE IF NOT EXISTS hist(
  cell_id INTEGER NOT NULL REFERENCES cell ON DELETE CASCADE, metric TEXT NOT NULL, phase TEXT NOT NULL DEFAULT '',
  lo INTEGER NOT NULL, hi INTEGER NOT NULL, n INTEGER NOT NULL,    -- [lo,hi) in ns
  PRIMARY KEY(cell_id,metric,phase,lo)) STRICT, WITHOUT ROWID;
  -- time series; kept for failing, metastable and --keep-series runs
CREATE TABLE IF NOT EXISTS window(
  run_id INTEGER NOT NULL REFERENCES run ON DELETE CASCADE, t_ns INTEGER NOT NULL, dur_ns INTEGER NOT NULL,
  offered INTEGER NOT NULL, attempts INTEGER NOT NULL, ok INTEGER NOT NULL, failed INTEGER NOT NULL,
  p50_ns INTEGER, p99_ns INTEGER, queue REAL, up INTEGER NOT NULL CHECK(up IN(0,1)),
  PRIMARY KEY(run_id,t_ns)) STRICT, WITHOUT ROWID;
  -- of the same windows, by when an operation was meant to start: judged, and of those good within one time-out
CREATE TABLE IF NOT EXISTS window_good(
  run_id INTEGER NOT NULL REFERENCES run ON DELETE CASCADE, t_ns INTEGER NOT NULL,
  judged INTEGER NOT NULL, good INTEGER NOT NULL, timeouts INTEGER NOT NULL, unwanted INTEGER NOT NULL,
  PRIMARY KEY(run_id,t_ns)) STRICT, WITHOUT ROWID;
  -- the injected schedule as it really happened
CREATE TABLE IF NOT EXISTS fault(
  run_id INTEGER NOT NULL REFERENCES run ON DELETE CASCADE, ord INTEGER NOT NULL,
  name TEXT NOT NULL, kind TEXT NOT NULL, action TEXT NOT NULL, target TEXT NOT NULL,
  start_ns INTEGER NOT NULL, end_ns INTEGER,
  detail TEXT CHECK(detail IS NULL OR json_valid(detail)), PRIMARY KEY(run_id,ord)) STRICT, WITHOUT ROWID;
  -- what became of each fault of the scenario, by its place there: how often it began, what passed by that it could
  -- have changed, and what of that it did; reach: how far it came (enum fault_reach). Never hashed
CREATE TABLE IF NOT EXISTS fault_effect(
  run_id INTEGER NOT NULL REFERENCES run ON DELETE CASCADE, ord INTEGER NOT NULL, name TEXT NOT NULL,
  began INTEGER NOT NULL, passed INTEGER NOT NULL, changed INTEGER NOT NULL, reach INTEGER NOT NULL,
  PRIMARY KEY(run_id,ord)) STRICT, WITHOUT ROWID;
  -- "sometimes" coverage: a rare branch was reached (FDB CODE_PROBE)
CREATE TABLE IF NOT EXISTS probe(
  cell_id INTEGER NOT NULL REFERENCES cell ON DELETE CASCADE, name TEXT NOT NULL, src TEXT NOT NULL,
  hits INTEGER NOT NULL,                     -- seeds that reached it
  first_seed TEXT, PRIMARY KEY(cell_id,name)) STRICT, WITHOUT ROWID;
  -- how much each check compared: zero runs or zero comparisons are never green
CREATE TABLE IF NOT EXISTS check_count(
  cell_id INTEGER NOT NULL REFERENCES cell ON DELETE CASCADE, name TEXT NOT NULL,
  runs INTEGER NOT NULL, violated INTEGER NOT NULL, known INTEGER NOT NULL, unknown INTEGER NOT NULL,
  comparisons INTEGER NOT NULL, PRIMARY KEY(cell_id,name)) STRICT, WITHOUT ROWID;
  -- who sent how many requests to whom between the end of the warm-up and the time limit: sums over all runs of a
  -- cell, never hashed. Every pair that the scenario provides for has a row; messages inside of a group are no requests
CREATE TABLE IF NOT EXISTS call_count(
  cell_id INTEGER NOT NULL REFERENCES cell ON DELETE CASCADE,
  is_load INTEGER NOT NULL CHECK(is_load IN(0,1)),  -- is the caller a load, or a group of nodes?
  caller TEXT NOT NULL, callee TEXT NOT NULL,       -- their names in the scenario
  runs INTEGER NOT NULL, measured_us INTEGER NOT NULL,  -- of virtual time, of these runs together
  sent INTEGER NOT NULL,                            -- with retries, hedges and redirects
  ok INTEGER NOT NULL,                              -- of them, answered well before their time-out
  PRIMARY KEY(cell_id,is_load,caller,callee)) STRICT, WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS threshold(
  cell_id INTEGER NOT NULL REFERENCES cell ON DELETE CASCADE, expr TEXT NOT NULL,
  -- 1: held; 0: crossed; NULL: the runs do not settle it
  observed REAL, ok INTEGER CHECK(ok IN(0,1)), line INTEGER, PRIMARY KEY(cell_id,expr)) STRICT, WITHOUT ROWID;
  -- analytic twin: what theory says for the same cell
CREATE TABLE IF NOT EXISTS model_value(
  cell_id INTEGER NOT NULL REFERENCES cell ON DELETE CASCADE, model TEXT NOT NULL, name TEXT NOT NULL, value REAL,
  PRIMARY KEY(cell_id,model,name)) STRICT, WITHOUT ROWID;
  -- verdict of the four arms, for runs of scenarios that ask for one
CREATE TABLE IF NOT EXISTS metastability(
  run_id INTEGER PRIMARY KEY REFERENCES run ON DELETE CASCADE,
  verdict TEXT NOT NULL CHECK(verdict IN('stable','metastable','unstable','permanent','undecided','degraded')),
  trigger_end_ns INTEGER NOT NULL,
  recovery_ns INTEGER,                -- NULL: not seen within censored_ns
  censored_ns INTEGER NOT NULL) STRICT;
  -- the runs behind it; counts are of the time from since_ns to the end of the arm
CREATE TABLE IF NOT EXISTS arm(
  run_id INTEGER NOT NULL REFERENCES run ON DELETE CASCADE,
  arm TEXT NOT NULL CHECK(arm IN('trigger','control','doubled','probe')),
  trace_hash TEXT NOT NULL, outcome TEXT NOT NULL, events INTEGER NOT NULL, sim_ns INTEGER NOT NULL,
  since_ns INTEGER NOT NULL, recovery_ns INTEGER, looked_ns INTEGER NOT NULL,
  offered INTEGER NOT NULL, good INTEGER NOT NULL, attempts INTEGER NOT NULL, ok INTEGER NOT NULL,
  timeouts INTEGER NOT NULL, unwanted INTEGER NOT NULL,
  goodput_ratio REAL, amplification REAL, useless_share REAL,
  PRIMARY KEY(run_id,arm)) STRICT, WITHOUT ROWID;
  -- their time series, kept as those of runs are; good: intended in the window and answered
  -- within one time-out, of the judged ones
CREATE TABLE IF NOT EXISTS arm_window(
  run_id INTEGER NOT NULL REFERENCES run ON DELETE CASCADE, arm TEXT NOT NULL, t_ns INTEGER NOT NULL,
    dur_ns INTEGER NOT NULL,
  offered INTEGER NOT NULL, judged INTEGER NOT NULL, good INTEGER NOT NULL, attempts INTEGER NOT NULL,
  ok INTEGER NOT NULL, timeouts INTEGER NOT NULL, unwanted INTEGER NOT NULL,
  PRIMARY KEY(run_id,arm,t_ns)) STRICT, WITHOUT ROWID;
  -- gauges and counters that models show, in windows; kept as the time series of runs are
CREATE TABLE IF NOT EXISTS gauge(
  run_id INTEGER NOT NULL REFERENCES run ON DELETE CASCADE, name TEXT NOT NULL, node TEXT NOT NULL,
  kind TEXT NOT NULL CHECK(kind IN('gauge','counter')), t_ns INTEGER NOT NULL, dur_ns INTEGER NOT NULL,
  n INTEGER NOT NULL, sum INTEGER NOT NULL, min INTEGER NOT NULL, max INTEGER NOT NULL, last INTEGER NOT NULL,
  PRIMARY KEY(run_id,name,node,kind,t_ns)) STRICT, WITHOUT ROWID;
  -- what a replication of an estimate of a fleet adds up (analysis/fleet/estimate.h), hours
CREATE TABLE IF NOT EXISTS estimate(
  run_id INTEGER NOT NULL REFERENCES run ON DELETE CASCADE, service TEXT NOT NULL, method TEXT NOT NULL,
  ord INTEGER NOT NULL, paired INTEGER NOT NULL, n INTEGER NOT NULL, lengths INTEGER NOT NULL, hits INTEGER NOT NULL,
    events INTEGER NOT NULL,
  down REAL, down2 REAL, outages REAL, cross_sum REAL, hours REAL, hours2 REAL, weights REAL, weights2 REAL,
    weight_max REAL,
  simulated_h REAL, unavailability REAL, outages_per_h REAL, mttf_h REAL, worst_h REAL,
  worst_path TEXT NOT NULL, worst_hash TEXT NOT NULL, -- of its longest outage
  PRIMARY KEY(run_id,service,method)) STRICT, WITHOUT ROWID;
  -- what a cell asks of its fleet, and what theory says where there is an exact model:
  -- 'exact', 'binomial', 'beta-binomial' or ''; hours; probability of an outage within a
  -- month, a year, a decade from all up; NULL = not known
CREATE TABLE IF NOT EXISTS fleet_service(
  cell_id INTEGER NOT NULL REFERENCES cell ON DELETE CASCADE, service TEXT NOT NULL, ord INTEGER NOT NULL,
  machines INTEGER NOT NULL, needed INTEGER NOT NULL, failover_h REAL, half_width REAL, confidence REAL,
  theory TEXT NOT NULL, unavailability REAL, outages_per_h REAL, mttf_h REAL, month REAL, year REAL, decade REAL,
  PRIMARY KEY(cell_id,service)) STRICT, WITHOUT ROWID;
  -- the estimator that a cell asks for; what auto is for its fleet, and why; whether seeds
  -- were asked for until the interval was short enough, which makes it 14 % wider
CREATE TABLE IF NOT EXISTS fleet_estimator(
  cell_id INTEGER PRIMARY KEY REFERENCES cell ON DELETE CASCADE, asked TEXT NOT NULL, why TEXT NOT NULL,
  sequential INTEGER NOT NULL CHECK(sequential IN(0,1))) STRICT;
  -- the real code around one transition of its fleet (analysis/fleet/decompose.h)
CREATE TABLE IF NOT EXISTS episode(
  run_id INTEGER NOT NULL REFERENCES run ON DELETE CASCADE, ord INTEGER NOT NULL,
  class TEXT NOT NULL, number INTEGER NOT NULL, struck INTEGER NOT NULL CHECK(struck IN(0,1)),
  recovered INTEGER CHECK(recovered IN(0,1)), -- NULL: it had not settled before, and tells nothing
  at_ns INTEGER NOT NULL,
  -- beyond what the missing quorum explains; of the span looked at, with a quorum
  outage_ns INTEGER NOT NULL, up_ns INTEGER NOT NULL, recovery_ns INTEGER,
  steady_ns INTEGER NOT NULL, steady_down_ns INTEGER NOT NULL, trace_hash TEXT NOT NULL,
  events INTEGER NOT NULL, sim_ns INTEGER NOT NULL,
  PRIMARY KEY(run_id,ord)) STRICT, WITHOUT ROWID;
-- experiments: what `squall map` and its kin asked, and what they made of the runs; derived, never hashed
CREATE TABLE IF NOT EXISTS experiment(
  kind TEXT PRIMARY KEY,              -- 'map'; a later one of the kind replaces it
  scenario_id INTEGER NOT NULL REFERENCES scenario, build_id INTEGER NOT NULL REFERENCES build,
  seeds INTEGER NOT NULL,             -- of each cell
  theory TEXT NOT NULL) STRICT;       -- how it was read, or why there is none; lines
CREATE TABLE IF NOT EXISTS experiment_axis(
  kind TEXT NOT NULL REFERENCES experiment ON DELETE CASCADE, axis INTEGER NOT NULL, name TEXT NOT NULL,
    path TEXT NOT NULL, unit TEXT NOT NULL,
  PRIMARY KEY(kind,axis)) STRICT, WITHOUT ROWID;
  -- value: as in cell_param; num: in the unit of the axis
CREATE TABLE IF NOT EXISTS experiment_point(
  kind TEXT NOT NULL REFERENCES experiment ON DELETE CASCADE, axis INTEGER NOT NULL, ord INTEGER NOT NULL,
    value TEXT NOT NULL, num REAL NOT NULL,
  PRIMARY KEY(kind,axis,ord)) STRICT, WITHOUT ROWID;
  -- curves and single figures; NULL: not known, or none
CREATE TABLE IF NOT EXISTS experiment_value(
  kind TEXT NOT NULL REFERENCES experiment ON DELETE CASCADE, series TEXT NOT NULL, ord INTEGER NOT NULL, x REAL,
    y REAL, low REAL, high REAL, note TEXT NOT NULL,
  PRIMARY KEY(kind,series,ord)) STRICT, WITHOUT ROWID;
-- how it was run (NOT deterministic, never hashed)
CREATE TABLE IF NOT EXISTS shard(
  shard_id INTEGER PRIMARY KEY, campaign TEXT NOT NULL, idx INTEGER NOT NULL, of INTEGER NOT NULL,
  engine TEXT NOT NULL, host TEXT NOT NULL, argv TEXT NOT NULL, started_at TEXT NOT NULL, finished_at TEXT,
  runs INTEGER NOT NULL DEFAULT 0, exit_code INTEGER) STRICT;
  -- the scenario and the build that it is about; the newest one that has runs is what reports show
CREATE TABLE IF NOT EXISTS shard_plan(
  shard_id INTEGER PRIMARY KEY REFERENCES shard, scenario_id INTEGER NOT NULL, build_id INTEGER NOT NULL) STRICT;
  -- what the runs of a cell are known by, so that none is made twice (sim/campaign/identity.c)
CREATE TABLE IF NOT EXISTS cell_identity(
  cell_id INTEGER PRIMARY KEY REFERENCES cell ON DELETE CASCADE,
  spec TEXT NOT NULL,     -- hash of what decides a run in the scenario
  code TEXT NOT NULL,     -- hash of the code under test
  engine INTEGER NOT NULL, -- its number; 0: another build has other runs, and this cell is not gone on with
  variant TEXT NOT NULL, asks TEXT NOT NULL,
  judge INTEGER NOT NULL DEFAULT 1) STRICT;  -- number of what judged its runs
CREATE INDEX IF NOT EXISTS cell_identity_spec ON cell_identity(spec);
  -- how its runs are done again, but for the seed, as the newest campaign would
CREATE TABLE IF NOT EXISTS cell_replay(
  cell_id INTEGER PRIMARY KEY REFERENCES cell ON DELETE CASCADE, command TEXT NOT NULL) STRICT;
CREATE TABLE IF NOT EXISTS run_cost(
  run_id INTEGER PRIMARY KEY REFERENCES run ON DELETE CASCADE, shard_id INTEGER REFERENCES shard,
  cpu_ns INTEGER, wall_ns INTEGER, rss_kib INTEGER) STRICT;
  -- every Nth run is run twice; v_nondeterministic must stay empty
CREATE TABLE IF NOT EXISTS recheck(
  run_id INTEGER NOT NULL REFERENCES run ON DELETE CASCADE, shard_id INTEGER, trace_hash TEXT NOT NULL,
  PRIMARY KEY(run_id,trace_hash)) STRICT, WITHOUT ROWID;
  -- what one run adds to hist, probe and check_count, packed (analysis/results/share.h): seeds that are chosen
  -- afterwards are judged by it
CREATE TABLE IF NOT EXISTS run_share(
  run_id INTEGER PRIMARY KEY REFERENCES run ON DELETE CASCADE, share BLOB NOT NULL) STRICT;
-- what the newest campaign was asked for, and its outcome; derived, never hashed
CREATE TABLE IF NOT EXISTS outcome(
  one INTEGER PRIMARY KEY CHECK(one=1),
  scenario TEXT NOT NULL, file TEXT NOT NULL,
  yaml TEXT NOT NULL,                 -- of the scenario, overrides applied
  seeds TEXT NOT NULL,                -- "1..20"
  runs_min INTEGER NOT NULL,          -- of each cell; 0: all seeds are needed
  ended TEXT NOT NULL CHECK(ended IN('whole','late','failed','interrupted')),
  asked INTEGER NOT NULL, runs INTEGER NOT NULL, missing INTEGER NOT NULL,
  status INTEGER NOT NULL) STRICT;    -- exit status
CREATE TABLE IF NOT EXISTS outcome_cell(
  ord INTEGER PRIMARY KEY, cell_id INTEGER NOT NULL REFERENCES cell ON DELETE CASCADE,
  status INTEGER NOT NULL) STRICT;
  -- one thing that was asked, and what was seen; its status is what it adds to that of the campaign
CREATE TABLE IF NOT EXISTS claim(
  ord INTEGER PRIMARY KEY,
  cell_id INTEGER REFERENCES cell ON DELETE CASCADE,  -- NULL: about the whole campaign
  kind TEXT NOT NULL, name TEXT NOT NULL, observed TEXT NOT NULL, status INTEGER NOT NULL,
  expected INTEGER NOT NULL CHECK(expected IN(0,1)), line INTEGER, message TEXT NOT NULL, replay TEXT NOT NULL) STRICT;
-- what clients that stand in a region saw in a run, by its place in the scenario; columns as in run. recovered: 1 back
-- for good after recovery_ns, 0 never, NULL: nothing struck, or nothing is known
-- A row with the name 'request:NAME' is about the requests that a threshold names. It has no attempts, up_ns or recovery.
CREATE TABLE IF NOT EXISTS region(
  run_id INTEGER NOT NULL REFERENCES run ON DELETE CASCADE, ord INTEGER NOT NULL, name TEXT NOT NULL,
  offered INTEGER NOT NULL, attempts INTEGER NOT NULL, ok INTEGER NOT NULL, cut_off INTEGER NOT NULL,
  up_ns INTEGER NOT NULL, measured_ns INTEGER NOT NULL, recovered INTEGER CHECK(recovered IN(0,1)), recovery_ns INTEGER,
  -- of the answers, {"from ns": how many, ...}; bins as in hist
  latency TEXT NOT NULL CHECK(json_valid(latency)),
  PRIMARY KEY(run_id,ord)) STRICT, WITHOUT ROWID;
-- The TCP traffic from a load or group to one port of a group of real programs, in the dur_ns after the warm-up.
-- docs/reference/traffic.md defines the columns. NULL: not measured.
CREATE TABLE IF NOT EXISTS hop(
  run_id INTEGER NOT NULL REFERENCES run ON DELETE CASCADE, ord INTEGER NOT NULL,
  is_load INTEGER NOT NULL CHECK(is_load IN(0,1)), caller TEXT NOT NULL, callee TEXT NOT NULL, port INTEGER NOT NULL,
  protocol TEXT, dur_ns INTEGER NOT NULL,
  connections INTEGER NOT NULL, failed_connections INTEGER NOT NULL,
  bytes_sent INTEGER NOT NULL, bytes_received INTEGER NOT NULL, unparsed_bytes INTEGER NOT NULL,
  requests INTEGER, responses INTEGER, failures INTEGER, errors INTEGER, abandoned INTEGER,
  in_flight INTEGER, in_flight_max INTEGER, mean_ns INTEGER, p50_ns INTEGER, p99_ns INTEGER,
  PRIMARY KEY(run_id,ord)) STRICT, WITHOUT ROWID;
-- The same per time window, including the warm-up, for the runs that keep time series. ord is that of the hop.
CREATE TABLE IF NOT EXISTS hop_window(
  run_id INTEGER NOT NULL REFERENCES run ON DELETE CASCADE, ord INTEGER NOT NULL,
  t_ns INTEGER NOT NULL, dur_ns INTEGER NOT NULL,
  connections INTEGER NOT NULL, failed_connections INTEGER NOT NULL,
  bytes_sent INTEGER NOT NULL, bytes_received INTEGER NOT NULL, unparsed_bytes INTEGER NOT NULL,
  requests INTEGER, responses INTEGER, failures INTEGER, errors INTEGER, abandoned INTEGER,
  in_flight INTEGER, in_flight_max INTEGER, mean_ns INTEGER, p50_ns INTEGER, p99_ns INTEGER,
  PRIMARY KEY(run_id,ord,t_ns)) STRICT, WITHOUT ROWID;
-- what led to the first violation of some failing runs, as a diagram shows it: who did what, or sent it to whom, and
-- until when; marked: it was lost. First a row of the kind 'lane' for each column; never hashed.
-- A marked 'explanation' is shown above the events.
CREATE TABLE IF NOT EXISTS story(
  run_id INTEGER NOT NULL REFERENCES run ON DELETE CASCADE, ord INTEGER NOT NULL, kind TEXT NOT NULL,
  start_ns INTEGER NOT NULL, end_ns INTEGER, who TEXT NOT NULL, whom TEXT NOT NULL,
  marked INTEGER NOT NULL CHECK(marked IN(0,1)), text TEXT NOT NULL,
  PRIMARY KEY(run_id,ord)) STRICT, WITHOUT ROWID;
-- of the operations offered, those that were not answered well, by their last error ('timeout', 'overloaded');
-- their sum is run.failed + run.indeterminate; never hashed
CREATE TABLE IF NOT EXISTS unanswered(
  run_id INTEGER NOT NULL REFERENCES run ON DELETE CASCADE, status TEXT NOT NULL, n INTEGER NOT NULL,
  PRIMARY KEY(run_id,status)) STRICT, WITHOUT ROWID;
-- refused calls and errors that the nodes of a run reported, with the text of the first one; never hashed
CREATE TABLE IF NOT EXISTS note(
  run_id INTEGER NOT NULL REFERENCES run ON DELETE CASCADE, ord INTEGER NOT NULL, kind TEXT NOT NULL,
  node TEXT NOT NULL, subject TEXT NOT NULL, text TEXT NOT NULL, n INTEGER NOT NULL,
  PRIMARY KEY(run_id,ord)) STRICT, WITHOUT ROWID;
-- files of the host that programs have read or looked for; a run is reused while each has the same state. Never hashed
CREATE TABLE IF NOT EXISTS input(
  set_id INTEGER NOT NULL, kind TEXT NOT NULL, path TEXT NOT NULL, state INTEGER NOT NULL,
  PRIMARY KEY(set_id,kind,path)) STRICT, WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS run_input(
  run_id INTEGER PRIMARY KEY REFERENCES run ON DELETE CASCADE, set_id INTEGER NOT NULL) STRICT;
-- the inputs that are programs or libraries, or belong to a package. package, version: '' if unknown. Never hashed
CREATE TABLE IF NOT EXISTS input_package(
  path TEXT NOT NULL, state INTEGER NOT NULL, kind TEXT NOT NULL,  -- 'program', 'library', 'file'
  real_path TEXT NOT NULL, package TEXT NOT NULL, version TEXT NOT NULL,
  PRIMARY KEY(path,state)) STRICT, WITHOUT ROWID;
-- how the newest campaign resolved the names in the scenario (named=1) and in its scripts (named=0).
-- other: another program of that name in the user's PATH, or ''. Never hashed
CREATE TABLE IF NOT EXISTS cell_program(
  cell_id INTEGER NOT NULL REFERENCES cell ON DELETE CASCADE, ord INTEGER NOT NULL, name TEXT NOT NULL,
  named INTEGER NOT NULL CHECK(named IN(0,1)), real_path TEXT NOT NULL, package TEXT NOT NULL, version TEXT NOT NULL,
  other TEXT NOT NULL, PRIMARY KEY(cell_id,ord)) STRICT, WITHOUT ROWID;
-- the container images and bind mounts of a configuration. name: the option `image`, or the mount's path in the container
CREATE TABLE IF NOT EXISTS cell_image(
  cell_id INTEGER NOT NULL REFERENCES cell ON DELETE CASCADE, ord INTEGER NOT NULL, group_name TEXT NOT NULL,
  kind TEXT NOT NULL,  -- 'image', 'mount'
  name TEXT NOT NULL, digest TEXT NOT NULL, PRIMARY KEY(cell_id,ord)) STRICT, WITHOUT ROWID;
-- the kernel and squall's libraries on the machine of a shard. Never hashed
CREATE TABLE IF NOT EXISTS shard_host(
  shard_id INTEGER NOT NULL REFERENCES shard, name TEXT NOT NULL, version TEXT NOT NULL,
  PRIMARY KEY(shard_id,name)) STRICT, WITHOUT ROWID;
-- the real CPU time of a group's programs that the run did not charge, and the delays that it would have
-- caused (sim/spec/computation.h). It depends on the host. Never hashed
CREATE TABLE IF NOT EXISTS computation(
  run_id INTEGER NOT NULL REFERENCES run ON DELETE CASCADE, group_name TEXT NOT NULL, figure TEXT NOT NULL,
  level INTEGER NOT NULL, value INTEGER NOT NULL, PRIMARY KEY(run_id,group_name,figure,level)) STRICT, WITHOUT ROWID;
-- the seed that a run used until time 0, only in configurations with seedsPerBoot. Never hashed
CREATE TABLE IF NOT EXISTS run_boot(
  run_id INTEGER PRIMARY KEY REFERENCES run ON DELETE CASCADE, boot_seed TEXT NOT NULL) STRICT;
-- the compressed recording of a run with measured CPU time (sim/worker/software/cpu_file.h). Never hashed
CREATE TABLE IF NOT EXISTS run_recording(
  run_id INTEGER PRIMARY KEY REFERENCES run ON DELETE CASCADE, recording BLOB NOT NULL) STRICT;
-- what each episode of a program has shown, for reuse (episode_rows.h). Never hashed
CREATE TABLE IF NOT EXISTS episode_record(
  system INTEGER NOT NULL, key INTEGER NOT NULL, build TEXT NOT NULL, record BLOB NOT NULL, UNIQUE(system,key)) STRICT;
-- the shards that a merge has seen (sim/campaign/freshness.c). Never hashed
CREATE TABLE IF NOT EXISTS shard_seen(stamp INTEGER PRIMARY KEY) STRICT;
