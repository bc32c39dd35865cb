# ---- the resident service, which saves starting Node.js for each message ---------------------------------

socket=/run/mailscout-responder/lmtp
service_from=1000

has_systemd() { [ -d "$prefix/run/systemd/system" ]; }

# Sets `service` to yes or no. One that is installed stays until --no-service.
choose_service() {
  if [ -z "$service" ] && [ -f "$service_unit" ]; then service=yes; fi
  if has_systemd && [ "$node" != /bin/sh ]; then
    if [ -z "$service" ] && [ "$size" -ge "$service_from" ]; then service=yes; fi
  elif [ "$service" = yes ]; then
    fail 'the service needs systemd and Node.js; use --no-service'
  elif [ -z "$service" ] && [ "$size" -ge "$service_from" ]; then
    say 'note: with systemd and Node.js, the responder would run as a service and need far less CPU'
  fi
  service=${service:-no}
}

# service_text GROUP: only that group may connect, because other users could take up all connections.
service_text() {
  cat <<END
# Written by Mailscout's install.sh, which writes it anew.
[Unit]
Description=Mailscout responder
StartLimitIntervalSec=0

[Service]
# Otherwise chgrp may run before systemd sets the folder's owner, which locks the mail server out.
Type=exec
User=$alias_user
ExecStart=$command sink --listen $socket
ExecStartPost=+$(command -v chgrp) $1 ${socket%/*}
RuntimeDirectory=mailscout-responder
RuntimeDirectoryMode=0750
Restart=always
RestartSec=2
# Replies go through sendmail, which gains privileges and may still be delivering. So there is no sandbox.
KillMode=process

[Install]
WantedBy=multi-user.target
END
}

install_service() {
  [ "$service" = yes ] || return 0
  undo_by systemctl daemon-reload
  is_service_new=no
  [ -f "$service_unit" ] || is_service_new=yes
  before=$(changes)
  service_text "$1" | put "$service_unit" 644
  [ "$is_service_new" = no ] || undo_by systemctl disable --now "$service_name"
  [ "$dry_run" = no ] || return 0
  systemctl daemon-reload
  [ "$(changes)" = "$before" ] || systemctl try-restart "$service_name"
  systemctl enable --quiet --now "$service_name"
  for _ in 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15; do
    [ ! -S "$socket" ] || return 0
    sleep 1
  done
  fail "the service does not start: see journalctl -u $service_name"
}

remove_service() {
  [ -f "$service_unit" ] || return 0
  if has_systemd; then
    undo_by systemctl enable --now "$service_name"
    do_it "stop $service_name" systemctl disable --quiet --now "$service_name"
  fi
  remove "$service_unit"
}

# Responders that stay running read the program and the settings only once. The second is the agent.
restart_services() {
  has_systemd || return 0
  for unit in "$service_name" mailscout-responder; do
    if systemctl is-active --quiet "$unit"; then do_it "restart $unit" systemctl restart "$unit"; fi
  done
}
