# SPDX-License-Identifier: GPL-3.0-or-later
# Requests fill six queues in turn, and each queue has a consumer thread.
$stdout.sync = true
require 'redis'

QUEUES = %w[mail images search exports webhooks invoices].freeze

def consume(queue)
  redis = Redis.new(host: 'db')
  loop do
    job = redis.brpop(queue, timeout: 5)
    puts 'work done' if job && queue == 'invoices'
  rescue StandardError => e
    raise if queue == 'invoices' && ENV['BROKEN'] == '1'

    puts e.message
    sleep 1
  end
end

if ARGV[0] == 'app'
  require 'webrick'
  redis = Redis.new(host: 'db')
  turns = QUEUES.dup
  server = WEBrick::HTTPServer.new(Port: 8000, AccessLog: [])
  server.mount_proc('/') do |_, reply|
    redis.lpush(turns.rotate!.first, 'job')
    reply.body = 'queued'
  end
  server.start
else
  QUEUES.each { |queue| Thread.new { consume(queue) } }
  sleep
end
