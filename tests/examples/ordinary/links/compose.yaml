# First: CGO_ENABLED=0 go build && CGO_ENABLED=0 go test -c
services:
  links:
    image: shop-tests
    restart: always
    volumes: [".:/app:ro", "data:/data"]
    working_dir: /data
    command: /app/links
    environment: [LOSE_WRITES]
  tests:
    image: shop-tests
    volumes: [".:/app:ro"]
    command: /app/links.test
    depends_on: [links]
volumes: {data: {}}
