# SPDX-License-Identifier: GPL-3.0-or-later
# rufus-scheduler stores a sample every 3 s with a prepared statement. Each request opens its own connection.
$stdout.sync = true
require 'pg'

URL = 'postgres://postgres@db/postgres'.freeze

def prepare(connection)
  connection.prepare('store', 'INSERT INTO samples VALUES (now(), $1)')
end

if ARGV[0] == 'app'
  require 'webrick'
  server = WEBrick::HTTPServer.new(Port: 8000, AccessLog: [])
  server.mount_proc('/') do |_, reply|
    PG.connect(URL) { |db| reply.body = "samples: #{db.exec('SELECT count(*) FROM samples').getvalue(0, 0)}" }
  end
  server.start
else
  ENV['TZ'] = 'UTC'
  require 'rufus-scheduler'
  connection = PG.connect(URL)
  connection.exec('CREATE TABLE IF NOT EXISTS samples (taken timestamptz, value float)')
  prepare(connection)
  scheduler = Rufus::Scheduler.new
  scheduler.every('3s', overlap: false) do
    if connection.status != PG::CONNECTION_OK
      fresh = PG.connect(URL)
      prepare(fresh) unless ENV['BROKEN'] == '1'
      connection.close
      connection = fresh
    end
    connection.exec_prepared('store', [rand])
    puts 'work done'
  rescue PG::Error => e
    puts e.message
  end
  scheduler.join
end
