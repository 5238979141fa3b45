squall: 2
name: t
time: {limit: 60s}
system: {model: raft}
load:
  a: {rate: 5/s, client: {hedging: {enabled: true}, retry: {preset: grpc}}}
  b: {rate: 5/s, client: {retry: {preset: aws-standart}}}
  c: {rate: 5/s, client: {circuitBreaker: {enabled: true, failureRateThreshold: 0%}}}
  d: {rate: 5/s, client: {circuitBreaker: {enabled: true, failureRateThreshold: 50}}}
  e: {rate: 5/s, client: {queue: {limit: 5}}}
  f: {rate: 5/s, client: {hedging: {maxAttempts: 6}}}
  g: {rate: 5/s, client: {rateLimiter: {type: adaptive, minRate: 0/s}}}
  h: {rate: 5/s, client: {limits: {maxRetries: 0, maxConection: 5}}}
  i: {executor: constant-vus, vus: 5, client: {circuitBreaker: {enabled: true}}}
  j: {executor: constant-vus, vus: 5, client: {maxConcurrency: 3}}
  k: {executor: constant-vus, vus: 5, client: {retry: {preset: envoy}}}
  p: {executor: constant-vus, vus: 5, client: {retry: {preset: resilience4j}}}
  l: {executor: constant-vus, vus: 5, thinkTime: 1ms, client: {maxConcurrency: 3}}
  m: {rate: 5/s, client: {retry: {budget: {type: gprc}}}}
  n: {rate: 5/s, client: {circuitBreaker: {slowCallRateThreshold: 33.33333%}}}
  o: {rate: 5/s, client: {rateLimiter: {beta: 1}}}
