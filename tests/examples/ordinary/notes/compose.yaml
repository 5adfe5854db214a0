services:
  postgres:
    image: postgres:15
    restart: always
    environment: {POSTGRES_USER: notes, POSTGRES_PASSWORD: notes, POSTGRES_DB: notes}
    volumes: ["./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro"]
    healthcheck: {test: [CMD, /usr/lib/postgresql/15/bin/pg_isready, -h, localhost], interval: 5s, retries: 30}
  api: &python
    image: shop-tests
    restart: always
    working_dir: /app
    volumes: [".:/app:ro"]
    command: python3 notes.py api
    environment: [LOSE_WRITES]
    depends_on: {postgres: {condition: service_healthy}}
  worker:
    <<: *python
    command: python3 notes.py worker
  tests:
    <<: *python
    restart: "no"
    command: python3 -m pytest -p no:cacheprovider --tb=short
    depends_on: [api, worker]
