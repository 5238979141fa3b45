-- SPDX-License-Identifier: GPL-3.0-or-later
-- Views: built-in SQL functions only (sqlite3, datasette, DuckDB)
CREATE VIEW IF NOT EXISTS v_cell AS
WITH a AS (SELECT cell_id, count(*) runs, sum(verdict='pass') pass, sum(verdict='fail') fail,
                  sum(verdict='unknown') unknown, sum(verdict='error') error, sum(metastable) metastable,
                  1.0*sum(up_ns)/nullif(sum(measured_ns),0) avail_time,
                  1.0*sum(ok)/nullif(sum(offered),0) avail_req,
                  1.0*sum(attempts)/nullif(sum(offered),0) amplification,
                  avg(recovery_ns)/1e9 recovery_s
           FROM run GROUP BY cell_id),
     r AS (SELECT cell_id, sum(faults>0) struck,
                  sum(faults>0 AND recovery_ns IS NULL AND NOT EXISTS(SELECT 1 FROM metric m
                    WHERE m.run_id=run.run_id AND m.name='recovery.unknown')) never_recovered
           FROM run GROUP BY cell_id)
SELECT c.label, c.replicas, a.*,
       -log10(max(1-avail_time,1e-18)) nines_time, -log10(max(1-avail_req,1e-18)) nines_req,
       (1-avail_time)*31557600.0 downtime_s_per_year,
       r.struck, r.never_recovered          -- recovery_s is the mean of the others
FROM a JOIN r USING(cell_id) JOIN cell c USING(cell_id);
  -- Wilson 95 % interval of P(fail), no extension needed. n: the runs, or the effective number of shared boots
CREATE VIEW IF NOT EXISTS v_failure_rate AS
WITH b AS (SELECT cell_id, count(*) size FROM run_boot JOIN run USING(run_id) GROUP BY cell_id, boot_seed),
     e AS (SELECT cell_id, 1.0*sum(size)*sum(size)/sum(size*size) n FROM b GROUP BY cell_id),
     c AS (SELECT label, replicas, runs, fail, 1.0*fail/runs p, coalesce(e.n, runs) n
           FROM v_cell LEFT JOIN e USING(cell_id))
SELECT label, replicas, runs, fail, p,
       (p + 3.8416/(2*n) - 1.96*sqrt(p*(1-p)/n + 3.8416/(4.0*n*n)))/(1+3.8416/n) lo95,
       (p + 3.8416/(2*n) + 1.96*sqrt(p*(1-p)/n + 3.8416/(4.0*n*n)))/(1+3.8416/n) hi95
FROM c;
CREATE VIEW IF NOT EXISTS v_failure AS
SELECT s.name scenario, c.label cell, r.seed, r.verdict, r.reason, v.message, v.sim_ns/1e9 at_s, v.event_no, r.events,
       coalesce(p.command,'squall replay '||s.name||' --cell '''||c.label||'''')||' --seed '||r.seed AS replay
FROM run r JOIN cell c USING(cell_id) JOIN scenario s USING(scenario_id)
LEFT JOIN cell_replay p USING(cell_id) LEFT JOIN violation v ON v.run_id=r.run_id AND v.ord=0
WHERE r.verdict<>'pass' ORDER BY r.events;       -- shortest first: easiest to read
CREATE VIEW IF NOT EXISTS v_metastability AS
SELECT c.label, count(*) runs, sum(m.verdict='stable') stable, sum(m.verdict='metastable') metastable,
       sum(m.verdict='unstable') unstable, sum(m.verdict='permanent') permanent, sum(m.verdict='undecided') undecided,
       1.0*sum(m.verdict NOT IN('stable','unstable') AND d.outcome IN('stuck','degraded'))/
         nullif(sum(m.verdict='stable' OR (m.verdict<>'unstable' AND d.outcome IN('stuck','degraded'))),0)
         stuck,                             -- P(stuck), whatever a relief does
       avg(m.recovery_ns)/1e9 recovery_s,   -- of the stable ones
       sum(m.verdict='degraded') degraded,
       sum(m.verdict NOT IN('stable','unstable') AND coalesce(d.outcome IN('stuck','degraded'),0)) never_recovered
FROM metastability m JOIN run r USING(run_id) JOIN cell c USING(cell_id)
LEFT JOIN arm d ON d.run_id=r.run_id AND d.arm='doubled' GROUP BY c.cell_id;
  -- estimates over all seeds of a cell; hits 0: only a bound. Intervals, which need Student's
  -- t, are in the report's data/fleet-N.csv
CREATE VIEW IF NOT EXISTS v_estimate AS
WITH e AS (SELECT r.cell_id, e.service, e.method, min(e.ord) ord, max(paired) paired, count(*) runs,
                  sum(e.n) n, sum(e.lengths) lengths, sum(e.hits) hits, sum(e.events) events,
                    sum(e.simulated_h) simulated_h,
                  sum(e.down) down, sum(e.outages) outages, sum(e.hours) hours, sum(e.hours2) hours2,
                  sum(e.weights) weights, sum(e.weights2) weights2, max(e.weight_max) weight_max,
                  max(e.unavailability) exact, max(e.outages_per_h) exact_rate, max(e.mttf_h) mttf_h,
                  e.method IN('exact','binomial','beta-binomial','copysets') is_exact
           FROM estimate e JOIN run r USING(run_id) GROUP BY r.cell_id,e.service,e.method)
SELECT c.label, c.replicas, e.service, f.asked estimator, e.method, f.why, e.runs,
       CASE WHEN is_exact THEN exact
            WHEN method='decompose' THEN down/n
            WHEN method='trials' THEN 1.0*hits/n
            WHEN hits>0 THEN down/n/(hours/lengths) END unavailability,
       8766*CASE WHEN is_exact THEN exact_rate
                 WHEN method='decompose' THEN outages/n
                 WHEN method<>'trials' AND hits>0 THEN outages/n/(hours/lengths) END outages_per_year,
       mttf_h, events, simulated_h, hits,
       CASE WHEN method='decompose' THEN hits ELSE weights*weights/nullif(weights2,0) END effective,
       CASE WHEN method<>'decompose' THEN weight_max/nullif(weights,0) END weight_share,
       CASE WHEN is_exact THEN 'none'
            WHEN method='decompose' THEN 'stratified betting'
            WHEN hits=0 THEN 'bound'
            WHEN method='trials' THEN 'Clopper-Pearson'
            WHEN method='crude' AND hits<30 THEN 'few outages, logarithmic'
            WHEN NOT paired THEN 'two means, t'
            WHEN method='crude' AND abs(hours2*lengths-hours*hours)<1e-9*hours*hours THEN 'batch means, t'
            ELSE 'ratio of means, t' END interval_method,
       coalesce(f.sequential,0) sequential
FROM e JOIN cell c USING(cell_id) LEFT JOIN fleet_estimator f USING(cell_id) ORDER BY c.cell_id, e.ord, e.method;
  -- percentile spectrum, HdrHistogram plot columns
CREATE VIEW IF NOT EXISTS v_latency AS
SELECT c.label, h.metric, h.phase, h.hi/1e6 AS "Value(ms)",
       1.0*sum(h.n) OVER w / sum(h.n) OVER p AS Percentile,
       sum(h.n) OVER w AS TotalCount,
       CASE WHEN sum(h.n) OVER w = sum(h.n) OVER p THEN NULL ELSE 1.0/(1-1.0*sum(h.n) OVER w / sum(h.n) OVER p) END AS
         "1/(1-Percentile)"
FROM hist h JOIN cell c USING(cell_id)
WINDOW p AS (PARTITION BY h.cell_id,h.metric,h.phase),
       w AS (PARTITION BY h.cell_id,h.metric,h.phase ORDER BY h.lo ROWS UNBOUNDED PRECEDING);
CREATE VIEW IF NOT EXISTS v_nondeterministic AS  -- must be empty
SELECT r.run_id, r.seed, r.trace_hash, k.trace_hash other FROM run r JOIN recheck k USING(run_id) WHERE
  k.trace_hash<>r.trace_hash AND NOT EXISTS (SELECT 1 FROM run_cost c JOIN shard_host x USING(shard_id)
    JOIN shard_host y USING(name) WHERE c.run_id=r.run_id AND y.shard_id=k.shard_id AND x.version<>y.version)
  -- two shards may have used different cores, which the real cpuid reveals
  AND NOT EXISTS (SELECT 1 FROM run_cost c JOIN run_input USING(run_id) JOIN input i USING(set_id) WHERE
    c.run_id=r.run_id AND c.shard_id<>k.shard_id AND i.path='/proc/cpuinfo' AND (i.state>>62=0 OR EXISTS (SELECT 1
    FROM shard_host h WHERE h.shard_id=c.shard_id AND h.version GLOB '*, without cpuid faulting')));
CREATE VIEW IF NOT EXISTS v_probe_missed AS SELECT c.label, p.name,
  p.src FROM probe p JOIN cell c USING(cell_id) WHERE p.hits=0;
CREATE VIEW IF NOT EXISTS v_fault AS  -- over all runs of a cell; changed 0: the fault did nothing
SELECT c.label, e.name, count(*) runs, sum(e.began) began, sum(e.passed) passed, sum(e.changed) changed
FROM fault_effect e JOIN run r USING(run_id) JOIN cell c USING(cell_id) GROUP BY c.cell_id, e.ord;
CREATE VIEW IF NOT EXISTS v_model_vs_sim AS
SELECT c.label, c.replicas, m.model, m.name, m.value AS predicted,
  CASE m.name WHEN 'availability' THEN v.avail_time END AS simulated
FROM model_value m JOIN cell c USING(cell_id) JOIN v_cell v USING(cell_id);
  -- why operations were not answered, over all runs of a cell; share: of those offered
CREATE VIEW IF NOT EXISTS v_unanswered AS
SELECT c.label, u.status, sum(u.n) operations, count(*) runs, 1.0*sum(u.n)/o.offered share
FROM unanswered u JOIN run r USING(run_id) JOIN cell c USING(cell_id)
JOIN (SELECT cell_id, sum(offered) offered FROM run GROUP BY cell_id) o USING(cell_id)
GROUP BY c.cell_id, u.status ORDER BY c.cell_id, operations DESC;
  -- The traffic of each hop, summed over the runs of a cell that have it. A figure is NULL if any run lacks it.
CREATE VIEW IF NOT EXISTS v_hop AS
SELECT c.label, c.cell_id, h.is_load, h.caller, h.callee, h.port, max(h.protocol) protocol, count(*) runs,
  sum(h.dur_ns)/1e9 seconds, sum(h.connections) connections, sum(h.failed_connections) failed_connections,
  sum(h.bytes_sent) bytes_sent, sum(h.bytes_received) bytes_received, sum(h.unparsed_bytes) unparsed_bytes,
  iif(count(h.requests)=count(*), sum(h.requests), NULL) requests,
  iif(count(h.requests)=count(*), sum(h.failures), NULL) failures,
  iif(count(h.requests)=count(*), sum(h.errors), NULL) errors,
  iif(count(h.requests)=count(*), sum(h.abandoned), NULL) abandoned,
  iif(count(h.requests)=count(*), max(h.in_flight_max), NULL) in_flight_max,
  iif(count(h.requests)=count(*), total(1.0*h.mean_ns*h.responses)/nullif(sum(h.responses),0)/1e6, NULL) mean_ms,
  iif(count(h.requests)=count(*), max(h.p99_ns)/1e6, NULL) worst_p99_ms
FROM hop h JOIN run r USING(run_id) JOIN cell c USING(cell_id)
GROUP BY c.cell_id, h.is_load, h.caller, h.callee, h.port ORDER BY c.cell_id, h.is_load DESC, h.caller, h.callee, h.port;
  -- what clients in each region saw, over all runs of a cell; latency is the lower end of a bin
CREATE VIEW IF NOT EXISTS v_region AS
WITH bin AS (SELECT r.cell_id, g.name, CAST(j.key AS INTEGER) lo, sum(j.value) n
    FROM region g JOIN run r USING(run_id), json_each(g.latency) j GROUP BY 1, 2, 3),
  up AS (SELECT *, sum(n) OVER (PARTITION BY cell_id, name ORDER BY lo) upto, sum(n) OVER (PARTITION BY cell_id, name) n_all
    FROM bin)
SELECT c.label, g.name region, count(*) runs, sum(g.offered) offered, 1.0*sum(g.ok)/sum(g.offered) answered,
  (SELECT min(lo)/1e6 FROM up WHERE up.cell_id=c.cell_id AND up.name=g.name AND 2*upto>=n_all) p50_ms,
  (SELECT min(lo)/1e6 FROM up WHERE up.cell_id=c.cell_id AND up.name=g.name AND 100*upto>=99*n_all) p99_ms,
  avg(g.recovery_ns)/1e9 recovery_s, sum(g.recovered=0) never_recovered
FROM region g JOIN run r USING(run_id) JOIN cell c USING(cell_id) WHERE g.name NOT GLOB 'request:*'
GROUP BY c.cell_id, g.name ORDER BY c.cell_id, g.ord;
