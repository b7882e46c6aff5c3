# Countersign with PostgreSQL, on http://127.0.0.1:3000. script/package puts this file into dist/, with the release's image.
name: countersign

services:
  countersign:
    image: countersign:0.9.0
    container_name: countersign
    restart: unless-stopped
    depends_on:
      database: { condition: service_healthy }
    ports: ["127.0.0.1:3000:3000"]
    environment:
      DATABASE_URL: postgres://countersign@/countersign?host=/var/run/postgresql
      # Encrypts stored secrets. Keep a copy apart from your backups.
      COUNTERSIGN_SECRETS_KEY: ${COUNTERSIGN_SECRETS_KEY:?Put a key from openssl rand -hex 32 into the file .env}
      # The address that people open. Add other settings here.
      COUNTERSIGN_PUBLIC_URL: http://127.0.0.1:3000
    volumes: [socket:/var/run/postgresql]
    # On shutdown, the server waits 20 seconds for open requests, and 10 for its workers and database.
    stop_grace_period: 40s
    healthcheck:
      test: [CMD, /usr/bin/countersign-server, health]
      interval: 10s
      start_period: 2m

  database:
    image: postgres:17
    restart: unless-stopped
    # Only the server reaches the database, through the shared socket. So it needs no password.
    # Don't give it a network: the first start stores `trust` in pg_hba.conf, and a later password doesn't change that.
    network_mode: none
    environment:
      POSTGRES_USER: countersign
      POSTGRES_HOST_AUTH_METHOD: trust
    volumes: [data:/var/lib/postgresql/data, socket:/var/run/postgresql]
    healthcheck:
      # Over TCP, because the socket already answers while the first start is still creating the database.
      test: [CMD, pg_isready, --host, 127.0.0.1, --username, countersign]
      interval: 5s
      start_period: 1m

volumes:
  data:
  socket:
