# One probe, on a host of its own. Settings are in .env: docs/start/install.md.

services:
  probe:
    image: mailscout-probe
    pull_policy: never
    build: { context: ../.., target: probe }
    restart: unless-stopped
    stop_grace_period: 25s
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    logging: { driver: local }
    env_file: .env
    environment:
      MAILSCOUT_INBOX: ${MAILSCOUT_INBOX:-smtp://0.0.0.0:2525}
    ports: ["${LISTEN:-0.0.0.0}:25:2525"]
    volumes: ["data:/data"]

volumes:
  data:
