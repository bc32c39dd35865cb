# Two coordinators behind a proxy that gets its own certificate, and their database. Settings are in .env:
# docs/start/install.md. Besides the required ones, set MAILSCOUT_OPERATOR_PHONE and MAILSCOUT_HEARTBEAT_URL, so that
# you hear when Mailscout fails or this host dies, and MAILSCOUT_RETURN_DOMAINS for the probes' domain.

x-coordinator: &coordinator
  image: mailscout
  pull_policy: never
  restart: unless-stopped
  stop_grace_period: 25s
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging: { driver: local }
  env_file: .env
  environment:
    DATABASE_URL: postgres://mailscout:${POSTGRES_PASSWORD:?write POSTGRES_PASSWORD into .env}@db/mailscout
    PUBLIC_URL: https://${DOMAIN:?write DOMAIN into .env}
    MAILSCOUT_REFERENCES: ${MAILSCOUT_REFERENCES:-}
    MAILSCOUT_BACKUP_DIR: ${MAILSCOUT_BACKUP_DIR:-/backups}
  volumes: ["keys:/data", "backups:/backups"]
  networks: [default, database]
  healthcheck:
    test: ["CMD", "node", "bin/healthcheck.ts"]
    interval: 5s
    # An upgrade may migrate for long.
    start_period: 30m

services:
  db:
    image: postgres:17
    restart: unless-stopped
    logging: { driver: local }
    shm_size: 256m
    environment:
      POSTGRES_USER: mailscout
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD}
    volumes: ["db:/var/lib/postgresql/data"]
    networks: [database]
    healthcheck:
      test: ["CMD-SHELL", "pg_isready -U mailscout -h 127.0.0.1"]
      interval: 5s
      retries: 30

  coordinator-a:
    <<: *coordinator
    build: ../..
    depends_on:
      db: { condition: service_healthy }

  coordinator-b:
    <<: *coordinator
    # The first one makes the keys.
    depends_on:
      coordinator-a: { condition: service_healthy }

  proxy:
    image: caddy:2
    restart: unless-stopped
    logging: { driver: local }
    environment:
      DOMAIN: ${DOMAIN}
    ports: ["${LISTEN:-0.0.0.0}:80:80", "${LISTEN:-0.0.0.0}:443:443"]
    volumes: ["./Caddyfile:/etc/caddy/Caddyfile:ro", "certificates:/data"]
    networks:
      default:
        aliases: ["${DOMAIN}"]

networks:
  default:
  database:
    internal: true

volumes:
  db:
  keys:
  backups:
  certificates:
