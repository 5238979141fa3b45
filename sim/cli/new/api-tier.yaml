# Will a stall of my store cause a retry storm in the API tier?
# Users call an API tier, which calls a store. The store runs at 70% of its capacity and stalls for
# 10 s. The API tier makes up to 4 attempts per request. squall measures the capacity, chooses the
# rate, and tests whether goodput returns after the stall.
squall: 2
name: api-tier
summary: Does a 10 s stall of the store cause a retry storm in the API tier?
time: {warmup: 5s, limit: 60s}

system:
  groups:
    - name: api
      model: proxy
      nodes: 2
      options: {target: store}
      client:
        target: store
        timeout: 1s
        deadline: none
        retry: {maxAttempts: 4}  # it recovers with `{preset: aws-standard}`
    - name: store
      # One worker that serves about 100 requests per second. It queues at most 500.
      model: server
      nodes: 1
      options: {serviceTime: 10ms, queueLimit: 500, uses: time}

load:
  users: {utilization: 70%, arrivals: poisson, target: api}  # or `rate: 70/s`

# The users do not retry.
client: {timeout: 5s, deadline: none, retry: {maxAttempts: 1}, route: random}

faults:
  - {name: stall, kind: NodeChaos, action: pause, selector: {group: store}, at: 10s, duration: 10s}

# Goodput must return within 30 s. If it does not, the load is reduced to 10% for 60 s.
metastability: {trigger: stall, within: 30s, probe: {kind: shed, to: 10%, for: 60s}}

seeds: 1..3
