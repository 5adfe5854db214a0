# SPDX-License-Identifier: Apache-2.0
# The application of orders.sh in Rails. KIND chooses its kind of tests.
ENV['RAILS_ENV'] = 'test'
ENV['DATABASE_URL'] = "#{ENV.fetch('DB', 'postgresql').sub('mysql', 'mysql2')}://postgres@db/postgres"
require 'rails'
require 'active_record/railtie'
require 'action_controller/railtie'
require 'warden'

class Shop < Rails::Application
  config.eager_load = false
  config.secret_key_base = 'test'
  config.logger = Logger.new(nil)
  config.hosts.clear
  config.action_dispatch.show_exceptions = false
  config.active_record.maintain_test_schema = false
  config.middleware.use Warden::Manager if ENV['RACES']
  initialize!
  routes.draw do
    resources :orders
    post ':route', to: 'orders#team'
  end
end

class Team < ActiveRecord::Base; end

class OrdersController < ActionController::Base
  # These are the routes for `races` in common.sh.
  def team
    return head 401 unless request.env['warden'].user

    Team.transaction do
      Team.connection.execute('SELECT pg_advisory_xact_lock(1)') if params[:route] == 'locked' || ENV['FIXED']
      head Team.exists?(name: params[:route][0]) ? 409 : Team.create!(name: params[:route][0]) && 201
    end
  end

  def create
    sql = ActiveRecord::Base.connection
    write = proc { %w[orders items].each { |table| sql.execute("INSERT INTO #{table} VALUES (#{sql.quote(params.require(:name))})") } }
    ENV['FIXED'] ? sql.transaction(&write) : write.call
    head 201
  rescue ActiveRecord::RecordNotUnique
    head 409
  end

  def index
    render json: (%w[orders items].index_with { |table| ActiveRecord::Base.connection.select_value("SELECT count(*) FROM #{table}") })
  end
end

controller = ENV['KIND'] == 'controller'
order = proc do
  assert_equal 1, ActiveRecord::Base.connection.delete("DELETE FROM items WHERE name = 'seed'")
  post controller ? :create : '/orders', **(ENV['KIND'] == 'rack' ? { name: 'tea' } : { params: { name: 'tea' } })
  assert_equal 201, response.status
  get controller ? :index : '/orders'
  assert_equal '{"orders":2,"items":1}', response.body
end

case ENV['KIND']
when 'races'
  require 'rails/test_help'
  class RacesTest < ActionDispatch::IntegrationTest
    include Warden::Test::Helpers
    %w[/racy /locked].each { |route| test(route) { login_as('ann') && assert_equal(201, post(route)) } }
  end
when 'rspec'
  require 'rspec/rails'
  require 'rspec/autorun'
  RSpec.configure { |config| config.use_transactional_fixtures = true }
  RSpec.describe('orders', type: :request) { %w[first second].each { |name| it(name, &order) } }
when 'rack'
  require 'minitest/autorun'
  require 'database_cleaner'
  require 'rack/test'
  DatabaseCleaner.allow_remote_database_url = true
  describe 'orders' do
    include Rack::Test::Methods
    alias_method :response, :last_response
    let(:app) { Shop.routes }
    before { DatabaseCleaner.start }
    after { DatabaseCleaner.clean }
    %w[first second].each { |name| it(name, &order) }
  end
else
  require 'rails/test_help'
  OrdersControllerTest = Class.new(controller ? ActionController::TestCase : ActionDispatch::IntegrationTest) do
    %w[first second].each { |name| test(name, &order) }
  end
end
