services:
  redis:
    image: redis:7
    restart: always
    command: redis-server --appendonly yes --appendfsync always ${LOSE_WRITES:+--appendonly no}
  api: &node
    image: node:26
    restart: always
    working_dir: /app
    volumes: [".:/app:ro"]
    command: node server.js
    depends_on: [redis]
  tests:
    <<: *node
    restart: "no"
    command: node node_modules/.bin/jest --runInBand --forceExit
    depends_on: [api]
