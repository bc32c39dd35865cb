# A small installation on one host: coordinator, PostgreSQL, three probes, and two standalone responders as
# mail servers. A demo monitor tests `customer`, which you can stop; the probes use `reference` for their
# self-checks. Before the first start:
#
#   (umask 077; printf 'MAILSCOUT_OPERATOR_KEY=%s\nPOSTGRES_PASSWORD=%s\n' \
#     "$(openssl rand -hex 32)" "$(openssl rand -hex 16)" > .env)
#   docker compose up -d --build
#
# PUBLIC_URL, MAILSCOUT_OPERATOR_PHONE and MAILSCOUT_SMS_GATEWAYS (without line breaks) can go into .env too.
# Without a gateway, SMS are printed in the coordinator's log: set MAILSCOUT_TRIAL=on while you watch it.
# In production, each probe runs on its own host, in a different region and network
# (docs/operation/probes.md).

x-mailscout: &mailscout
  image: mailscout
  # It is built here, and must not come from a registry by that name.
  pull_policy: never
  restart: unless-stopped
  # A part that stops finishes what it has begun, which may take longer than the 10 s that are usual.
  stop_grace_period: 25s
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # Rotates its files; the usual driver lets them grow without end.
  logging: { driver: local }

x-probe: &probe
  <<: *mailscout
  depends_on:
    setup: { condition: service_completed_successfully }
  environment: &probe-environment
    PORT: "8080"
    MAILSCOUT_COORDINATORS: ws://coordinator:8080/probe
    MAILSCOUT_INBOX: smtp://0.0.0.0:2525
    # Not for production: Docker's name server, which knows the demo's mail systems, their private addresses,
    # and one clock for all.
    MAILSCOUT_DNS: 127.0.0.11
    MAILSCOUT_ALLOW_TARGETS: 10.0.0.0/8,172.16.0.0/12,192.168.0.0/16
    MAILSCOUT_NTP: "off"
  command: ["sh", "-c", "MAILSCOUT_ENROLMENT_TOKEN=$$(cat /handover/$$REGION) exec node probe/main.ts"]

x-mail-system: &mail-system
  <<: *mailscout
  depends_on:
    setup: { condition: service_completed_successfully }
  environment:
    MAILSCOUT_RESPONDER_CONFIG: /handover/responder.json
  command: ["node", "responder/main.ts", "sink", "--listen", "0.0.0.0:2525"]
  healthcheck:
    test: ["CMD", "node", "bin/healthcheck.ts", "smtp://127.0.0.1:2525"]

services:
  db:
    image: postgres:17
    restart: unless-stopped
    logging: { driver: local }
    environment:
      POSTGRES_USER: mailscout
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?write POSTGRES_PASSWORD into .env}
      POSTGRES_DB: mailscout
    volumes: ["db:/var/lib/postgresql/data"]
    networks: [database]
    healthcheck:
      test: ["CMD-SHELL", "pg_isready -U mailscout -h 127.0.0.1"]
      interval: 5s
      timeout: 3s
      retries: 30

  coordinator:
    <<: *mailscout
    build: .
    depends_on:
      db: { condition: service_healthy }
    environment:
      DATABASE_URL: postgres://mailscout:${POSTGRES_PASSWORD}@db:5432/mailscout
      PUBLIC_URL: ${PUBLIC_URL:-http://localhost:8080}
      MAILSCOUT_OPERATOR_KEY: ${MAILSCOUT_OPERATOR_KEY:?write MAILSCOUT_OPERATOR_KEY into .env}
      MAILSCOUT_OPERATOR_PHONE: ${MAILSCOUT_OPERATOR_PHONE:-}
      MAILSCOUT_SMS_GATEWAYS: ${MAILSCOUT_SMS_GATEWAYS:-}
      MAILSCOUT_TRIAL: ${MAILSCOUT_TRIAL:-}
      MAILSCOUT_REFERENCES: scout@reference.example=reference:2525
      MAILSCOUT_BACKUP_DIR: /backups
      MAILSCOUT_BACKUP_KEEP: ${MAILSCOUT_BACKUP_KEEP:-}
      MAILSCOUT_BACKUP_PASSPHRASE: ${MAILSCOUT_BACKUP_PASSPHRASE:-}
    # Plain HTTP, for this host only: to others a proxy that speaks TLS hands it on.
    ports: ["127.0.0.1:8080:8080"]
    volumes: ["coordinator:/data", "backups:/backups"]
    networks: [default, database]
    healthcheck:
      test: ["CMD", "node", "bin/healthcheck.ts"]
      interval: 5s

  # Runs once: makes the probes known, and writes their enrolment tokens and the mail systems' configuration
  # where they find them.
  setup:
    <<: *mailscout
    restart: "no"
    depends_on:
      coordinator: { condition: service_healthy }
    environment:
      MAILSCOUT_OPERATOR_KEY: ${MAILSCOUT_OPERATOR_KEY}
    volumes: ["handover:/handover"]
    command: ["node", "bin/compose-setup.ts", "http://coordinator:8080", "/handover"]
    healthcheck: { disable: true }

  customer:
    <<: *mail-system
    volumes: ["handover:/handover:ro", "customer:/data"]

  reference:
    <<: *mail-system
    volumes: ["handover:/handover:ro", "reference:/data"]

  probe-eu:
    <<: *probe
    environment: { <<: *probe-environment, REGION: eu, MAILSCOUT_RETURN_ADDRESS: rt@eu.probe.example }
    volumes: ["handover:/handover:ro", "probe-eu:/data"]

  probe-us:
    <<: *probe
    environment: { <<: *probe-environment, REGION: us, MAILSCOUT_RETURN_ADDRESS: rt@us.probe.example }
    volumes: ["handover:/handover:ro", "probe-us:/data"]

  probe-ap:
    <<: *probe
    environment: { <<: *probe-environment, REGION: ap, MAILSCOUT_RETURN_ADDRESS: rt@ap.probe.example }
    volumes: ["handover:/handover:ro", "probe-ap:/data"]

# The probes have no way to the database.
networks:
  default:
  database:
    internal: true

volumes:
  db:
  coordinator:
  backups:
  handover:
  customer:
  reference:
  probe-eu:
  probe-us:
  probe-ap:
