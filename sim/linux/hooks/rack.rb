# SPDX-License-Identifier: Apache-2.0
# frozen_string_literal: true

# Marks the requests of rack-test, and of Rails' integration and controller tests.
# It requires no library, because Bundler has not chosen the versions yet.
module SeedbedRack
  MARKS = ENV.fetch('SEEDBED_MARKS', File::NULL)
  # For each connection: the tables at the start of each open transaction of the test.
  SAVED = Hash.new { |all, connection| all[connection] = [] }.compare_by_identity
  Saved = Struct.new(:tables, :committed)

  class << self
    def note(text)
      File.write(MARKS, "#{text.lines.first.chomp}\n")
      nil
    end

    # The block answers the test's request. `again` answers the others, and is told if one is a repetition.
    def mark(env, again, twins: false, &first)
      return yield if @busy

      committed(first) do
        body = env['RAW_POST_DATA'] || (env['rack.input']&.read || '').tap { env['rack.input']&.rewind }
        line = "#{env['REQUEST_METHOD']} #{Rack::Request.new(env).fullpath} HTTP/1.1"
        unused = env.dup
        headers = env.keys.grep(/\AHTTP_|\ACONTENT_TYPE/).map { |key| [key.sub('HTTP_', '').tr('_', '-'), env[key]] }
        repeat = -> { again.call(unused.merge('rack.input' => StringIO.new(body.b)), true) }
        request = message(line, headers, body)
        await_twin(request, &repeat) if twins
        File.open(MARKS, 'r+b') do |marks|
          marks.sync = true
          marks.write(request)
          result = answer(marks, &first)
          until (text = marks.read).empty?
            connections.each { |connection| verify(connection) }
            answer(marks) { text.start_with?(line.b) ? repeat.call : again.call(get(text, unused), false) }
          end
          result.is_a?(Exception) ? raise(result) : result
        end
      end
    end

    # Before Rails 6.1, a second thread would get the test's connection. Tests may stub Thread.new.
    def await_twin(request, &repeat)
      return if SAVED.keys.any? { |one| !one.pool.respond_to?(:pool_config) || one.adapter_name == 'SQLite' }

      Thread.fork(File.open("#{MARKS}-twin", 'r+b')) { |marks| serve_twin(marks, request, &repeat) }
    end

    # Another request would need the session and the login of its own test.
    def serve_twin(marks, request, &repeat)
      pools = Thread.current.thread_variable_set(:seedbed_pools, {})
      answer(marks, &repeat) if marks.read == request.b
    ensure
      pools.each_value(&:disconnect!)
      marks.close
    end

    # Writes the block's answer. Returns it, or the exception that escaped.
    def answer(marks)
      status, headers, body = yield.to_a
      parts = []
      body.respond_to?(:each) ? body.each { |part| parts << part.dup } : body.call(StringIO.new(parts[0] = +''))
      body.close if body.respond_to?(:close)
      marks.write(message("HTTP/1.1 #{status} ", headers.to_a, parts.map { |part| part.to_s.b }.join))
      [status, headers, parts]
    rescue StandardError => e
      marks.write(message('HTTP/1.1 500 ', [], ''))
      e
    end

    def message(line, headers, body)
      fields = headers.flat_map { |name, value| Array(value).join("\n").b.split(/[\r\n]+/).map { |one| "#{name}: #{one}" } }
      [line.b, *fields.grep_v(/\A(content-length|transfer-encoding):/i), "Content-Length: #{body.bytesize}", '', body.b].join("\r\n")
    end

    def get(text, first)
      headers = text.scan(/^([\w-]+): (.*)\r$/).map { |name, value| ["HTTP_#{name.upcase.tr('-', '_')}", value] }
      Rack::MockRequest.env_for(text.split[1]).merge(first.slice('HTTPS', 'rack.url_scheme', 'rack.session', 'warden')).merge(headers.to_h)
    end

    # Commits the test's transactions before the block, and begins them again after it.
    def committed(plain)
      note('#store sqlite') if connections.any? { |connection| connection.adapter_name == 'SQLite' }
      open = connections.flat_map { |connection| [connection] * connection.open_transactions }
      return note('#transaction rails') || plain.call if open.any? { |one| SAVED[one].count(&:tables) != one.open_transactions }

      begin
        @busy = true
        note(defined?(ActionDispatch) ? '#hook rails' : '#hook rack')
        open.each(&:commit_transaction).flat_map(&SAVED).each { |saved| saved.committed = true }
        yield
      ensure
        @busy = false
        connections.each { |connection| verify(connection) }
        open.each { |connection| connection.transaction_manager.begin_transaction(joinable: false) }
      end
    end

    def connections
      SAVED.keys.select { |connection| connection.owner == Thread.current || SAVED[connection].any? }
    end

    # Replaces a broken connection, as the pool does for a server. A fault may outlast its request.
    def verify(connection, seconds = 1)
      connection.verify!
    rescue StandardError
      retry if (seconds *= 2) <= 64 && sleep(seconds / 2)
    end

    # Returns the tables, and restores those that differ from the wanted ones.
    def tables(connection, wanted = {})
      kind = connection.adapter_name.downcase.sub(/mysql2|trilogy/, 'mysql').sub('postgis', 'postgresql')
      return unless File.exist?(file = "#{__dir__}/#{kind}.sql")

      enter, query, leave = File.read(file).gsub(/--.*\n/, '').split("\n\n")
      connection.execute(enter, 'SCHEMA')
      begin
        query = connection.exec_query(query, 'SCHEMA').rows.dig(0, 0)
        (query ? connection.exec_query(query, 'SCHEMA').rows : []).to_h.each do |delete, insert|
          [delete, wanted[delete]].each { |sql| connection.execute(sql, 'SCHEMA') } if wanted.fetch(delete, insert) != insert
        end
      ensure
        connection.execute(leave, 'SCHEMA')
      end
    end

    # An error inside a transaction would abort it, so an inner one is saved only if the outer ones are.
    def save(connection)
      tables(connection) if SAVED[connection].count(&:tables) == connection.open_transactions
    rescue StandardError => e
      note("#aside rails: it cannot save the tables: #{e.message}")
    end
  end

  # Fixtures and DatabaseCleaner call these methods of a connection. An application's `transaction` does not.
  module Adapter
    def lease
      super.tap { SAVED[self] }
    end

    def begin_transaction(**options)
      SAVED[self][open_transactions..-1] = [Saved.new(SeedbedRack.save(self))] if options[:joinable] == false && SAVED[self].size >= open_transactions
      super
    end

    def rollback_transaction(*)
      super
    ensure
      saved = SAVED[self].slice!(open_transactions..-1)&.first
      SeedbedRack.tables(self, saved.tables) if saved&.committed
    end
  end

  # A transactional test gives its connection to all threads, so a twin has pools of its own.
  module Pools
    def pool
      pools = Thread.current.thread_variable_get(:seedbed_pools)
      pools ? pools[self] ||= super.class.new(self) : super
    end
  end

  # Devise's test login lasts for one request. A repetition gets it, too, and loads the user as a server does.
  module Logins
    RELOAD = lambda do |proxy|
      proxy.instance_variable_get(:@users).transform_values! { |user| (user.class.respond_to?(:find_by) && user.class.find_by(id: user.id)) || user }
    end

    def self.with(logins)
      Thread.current[:seedbed_logins] = [*logins, RELOAD]
      yield
    ensure
      Thread.current[:seedbed_logins] = nil
    end

    def _on_next_request
      Thread.current[:seedbed_logins] || super
    end
  end

  # Wraps the application of rack-test and of Rack::MockRequest.
  module Session
    def initialize(*)
      super
      return unless (app = defined?(@app) && @app)

      @app = lambda do |env|
        logins = defined?(Warden._on_next_request) ? Warden._on_next_request.dup : []
        SeedbedRack.mark(env, ->(other, _) { Logins.with(logins) { app.call(other) } }, twins: true) { app.call(env) }
      end
    end
  end

  # A controller test has no middleware. A repetition gets a copy of the controller, with its stubs.
  module Controller
    def dispatch(action, request, *)
      return super unless request.class.name == 'ActionController::TestRequest'

      unused = clone
      session = request.session.to_hash
      again = lambda do |env, same|
        env = env.except('action_dispatch.cookies', 'action_dispatch.request.flash_hash')
        env['rack.session'] = ActionController::TestSession.new(session)
        next Rails.application.routes.call(Rails.application.env_config.merge(env)) unless same

        other = ActionDispatch::Request.new(env)
        unused.clone.dispatch(action, other, self.class.make_response!(other))
      end
      SeedbedRack.mark(request.env, again) { super }
    end
  end

  PATCHES = { 'Rack::Test::Session' => Session, 'Rack::MockSession' => Session, 'Rack::MockRequest' => Session,
              'ActiveRecord::ConnectionAdapters::PoolConfig' => Pools, 'Warden::Test::WardenHelpers' => Logins,
              'ActionController::Metal' => Controller, 'ActiveRecord::ConnectionAdapters::AbstractAdapter' => Adapter }.freeze
  TracePoint.trace(:end) do |point|
    next unless (patch = PATCHES[Module.instance_method(:name).bind(point.self).call])

    old = RUBY_VERSION < '2.5' || (defined?(ActiveSupport::VERSION::MAJOR) && ActiveSupport::VERSION::MAJOR < 5)
    old ? note('#aside rails: the hook needs Ruby 2.5 and Rails 5') : point.self.prepend(patch)
  end
end
