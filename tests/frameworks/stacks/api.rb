# SPDX-License-Identifier: Apache-2.0
# frozen_string_literal: true

# Two threads that share a pool.
require 'active_record'
require 'socket'

ActiveRecord::Base.establish_connection('postgresql://postgres@db/postgres')
Row = Class.new(ActiveRecord::Base) { self.table_name = 't_model' }
Socket.tcp_server_loop(8080) do |peer|
  peer.readpartial(999)
  rival = Thread.new { Row.connection.execute('DELETE FROM t_rival') } # at t_rival
  Row.create!(id: 1) # at t_model
  rival.join
  peer.write("HTTP/1.1 204 -\r\n\r\n")
end
