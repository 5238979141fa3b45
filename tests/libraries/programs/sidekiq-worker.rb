# SPDX-License-Identifier: GPL-3.0-or-later
# Each request queues a job. A quiet Sidekiq process fetches no jobs, but keeps sending its heartbeat.
ENV['REDIS_URL'] = 'redis://db'
$stdout.sync = true
require 'sidekiq'

class Welcome
  include Sidekiq::Worker

  def perform(_user)
    puts 'work done'
  end
end

if ARGV[0] == 'app'
  require 'webrick'
  server = WEBrick::HTTPServer.new(Port: 8000, AccessLog: [])
  server.mount_proc('/') { |_, reply| reply.body = Welcome.perform_async(7) }
  server.start
elsif !Sidekiq.server? # Sidekiq loads this file again
  require 'sidekiq/cli'
  Sidekiq::CLI.instance.parse(['--require', __FILE__])
  Sidekiq.configure_server do |config|
    config.error_handlers << proc { Thread.new { Sidekiq::CLI.instance.launcher.quiet } } if ENV['BROKEN'] == '1'
  end
  Sidekiq::CLI.instance.run
end
