# A complete installation on one machine. start.sh generates the secrets in .env; add any other setting there.
name: contact-exports

services:
  app:
    build: {context: .., dockerfile: deploy/Dockerfile}
    image: contact-exports
    restart: unless-stopped
    env_file: .env
    environment:
      DATABASE_URL: postgresql://postgres:${POSTGRES_PASSWORD:?run start.sh first}@postgres/exports
      BROKER_URL: redis://:${REDIS_PASSWORD:?run start.sh first}@redis/0
      EXPORT_PROXY_COUNT: ${EXPORT_PROXY_COUNT:-1}
    ports: ["127.0.0.1:8000:8000"]
    volumes:
      - spool:/spool
      # Uploads and imports use /scratch, because /tmp is memory.
      - scratch:/scratch
      - backups:/backups
      # The files that settings such as BACKUP_PGP_KEY_FILE name.
      - ./files:/etc/contact-exports:ro
    # `serve` waits for EXPORT_DRAIN_SECONDS plus 20 seconds.
    stop_grace_period: 150s
    read_only: true
    tmpfs: ["/tmp:size=64m"]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    depends_on:
      postgres: {condition: service_healthy}
      redis: {condition: service_healthy}

  postgres:
    # start.sh pulls updates. Another Debian release could sort text differently, which would corrupt the indexes.
    image: postgres:18-trixie
    restart: unless-stopped
    command: [postgres, -c, max_connections=200, -c, wal_compression=lz4]
    shm_size: 256mb
    environment:
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD}
    volumes: ["postgres:/var/lib/postgresql"]
    # Over TCP, because the temporary server that initializes the database listens only on a Unix socket.
    healthcheck: {test: [CMD, pg_isready, --host=127.0.0.1, --username=postgres], interval: 5s, retries: 12}

  redis:
    image: redis:8
    restart: unless-stopped
    command: [redis-server, --requirepass, "${REDIS_PASSWORD}", --maxmemory-policy, noeviction, --appendonly, "yes"]
    volumes: ["redis:/data"]
    healthcheck: {test: [CMD-SHELL, "redis-cli ping | grep -Eq 'PONG|NOAUTH'"], interval: 5s, retries: 12}

volumes:
  postgres:
    # A restore needs an empty database. With another name, it gets one and the old data is kept.
    name: ${DATABASE_VOLUME:-${COMPOSE_PROJECT_NAME}_postgres}
  redis:
  spool:
  scratch:
  backups:
