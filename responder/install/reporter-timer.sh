# ---- running the reporter every minute -------------------------------------------------------------------

reporter_unit=$prefix/etc/systemd/system/$reporter_name
reporter_cron=$prefix/etc/cron.d/$reporter_name

# What the sandbox shows of the folders that hold data.
reporter_paths() {
  # SUSE keeps the certificate authorities below /var.
  printf '%s\n' /var/log /var/run /var/lib/ca-certificates
  assigned "$work/reporter.conf" responder_folders
  if [ "$(assigned "$work/reporter.conf" system)" = exim ]; then
    assigned "$work/reporter.conf" exim_spool
    dirname "$(assigned "$work/reporter.conf" exim_log)"
  else
    postconf -x -h queue_directory
    postconf -x -h maillog_file 2>/dev/null | sed -n '/^\/dev\//!s#\(.\)/[^/]*$#\1#p'
  fi
}

reporter_service() {
  cat <<END
# Written by Mailscout's install.sh, which writes it anew.
[Unit]
Description=Mailscout reporter
StartLimitIntervalSec=0

[Service]
Type=oneshot
User=$reporter_name
ExecStart=$reporter_command
TimeoutStartSec=58
IgnoreSIGPIPE=no
Nice=10
IOSchedulingClass=best-effort
IOSchedulingPriority=7
MemoryMax=512M
# Failures are logged, but not each start.
SyslogLevel=warning
LogLevelMax=notice

# It may read the logs and the queue whoever owns them, so the usual places of mail and keys are hidden.
AmbientCapabilities=CAP_DAC_READ_SEARCH
CapabilityBoundingSet=CAP_DAC_READ_SEARCH
NoNewPrivileges=yes
ProtectSystem=strict
ProtectHome=tmpfs
# PrivateTmp and PrivateDevices would keep it from starting on a full disk.
TemporaryFileSystem=/var:ro /tmp:ro$([ ! -d /srv ] || say ' /srv:ro')
$(reporter_paths | sort -u | sed 's/%/%%/g; s/.*/BindReadOnlyPaths="-&"/')
BindPaths=$reporter_state
InaccessiblePaths=-/etc/shadow -/etc/shadow- -/etc/gshadow -/etc/gshadow- -/etc/ssh -/etc/ssl/private
InaccessiblePaths=-/etc/pki/tls/private -/etc/letsencrypt -/etc/dovecot -/etc/exim4 -/etc/opendkim
DevicePolicy=closed
ProtectKernelTunables=yes
ProtectKernelModules=yes
ProtectControlGroups=yes
# The commands of Postfix list the network interfaces when they start.
RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6 AF_NETLINK
RestrictNamespaces=yes
LockPersonality=yes
SystemCallArchitectures=native
SystemCallFilter=@system-service
SystemCallErrorNumber=EPERM
END
}

reporter_timer() {
  cat <<END
# Written by Mailscout's install.sh, which writes it anew.
[Unit]
Description=Mailscout reporter, every minute

[Timer]
OnActiveSec=60
OnUnitActiveSec=60
AccuracySec=1

[Install]
WantedBy=timers.target
END
}

schedule_reporter() {
  if ! has_systemd; then
    [ -d "${reporter_cron%/*}" ] || fail 'the reporter needs systemd, or a cron that reads /etc/cron.d'
    limits='nice -n 10'
    if has ionice; then limits="$limits ionice -t -c 2 -n 7"; fi
    if has timeout; then limits="$limits timeout 58"; fi
    # Cron would mail any output, and the mail system may be what is broken.
    say "* * * * * root $limits $reporter_command 2>&1 | logger -t $reporter_name" | put "$reporter_cron" 644
    return
  fi
  remove "$reporter_cron"
  undo_by systemctl daemon-reload
  is_new=$([ -f "$reporter_unit.timer" ] || say yes)
  reporter_service | put "$reporter_unit.service" 644
  reporter_timer | put "$reporter_unit.timer" 644
  [ -z "$is_new" ] || undo_by systemctl disable --now "$reporter_name.timer"
  [ "$dry_run" = no ] || return 0
  systemctl daemon-reload
  systemctl enable --quiet --now "$reporter_name.timer"
}

unschedule_reporter() {
  if [ -f "$reporter_unit.timer" ] && has_systemd; then
    undo_by systemctl enable --now "$reporter_name.timer"
    do_it "stop $reporter_name.timer" systemctl disable --quiet --now "$reporter_name.timer"
    [ "$dry_run" = yes ] || quietly systemctl stop "$reporter_name.service"
    [ "$dry_run" = yes ] || quietly systemctl reset-failed "$reporter_name.service"
  fi
  remove "$reporter_unit.timer" "$reporter_unit.service" "$reporter_cron"
}
