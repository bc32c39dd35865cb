# In a box with systemd, on a host of the lab: Debian's Postfix with Dovecot, or its Exim, with their default
# times. It then waits, while the test runs commands there. The users are anna, bert and cleo.
#
#   mail-server.sh FOLDER NODE postfix|exim DOMAIN PACKAGE
system=$3 domain=$4 package=$5
export HOME=/root PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
export DEBIAN_FRONTEND=noninteractive
. "$1/hosting.sh"
# The rest of the boot, which empties /tmp and starts the journal.
systemctl start basic.target
hostname "mail.$domain"
echo "127.0.0.1 mail.$domain localhost" >/etc/hosts
echo "$domain" >/etc/mailname
rm -f /etc/resolv.conf
cp resolv.conf /etc/resolv.conf
cat ca.pem >>/etc/ssl/certs/ca-certificates.crt
for user in anna bert cleo; do useradd --create-home "$user"; done

start_dovecot() {
  dpkg --extract dovecot-lmtpd_*.deb /
  cat >/etc/dovecot/dovecot.conf <<END
protocols = imap lmtp
listen = *
ssl_cert = <$folder/server.pem
ssl_key = <$folder/server.pem
mail_location = maildir:~/Maildir
mail_plugins = quota
auth_username_format = %Ln
passdb {
  driver = static
  args = password=their-password
}
userdb {
  driver = passwd
}
plugin {
  quota = maildir
  quota_rule = *:storage=1M
}
service lmtp {
  unix_listener /var/spool/postfix/private/dovecot-lmtp {
    user = postfix
  }
}
service auth {
  unix_listener /var/spool/postfix/private/auth {
    user = postfix
  }
}
END
  dovecot
}

start_postfix() {
  cp /usr/share/postfix/main.cf.debian /etc/postfix/main.cf
  cp /usr/share/postfix/master.cf.dist /etc/postfix/master.cf
  postconf -e "myhostname=mail.$domain" "mydestination=$domain, localhost" "myorigin=$domain" \
    mynetworks=127.0.0.0/8 inet_protocols=ipv4 alias_maps=hash:/etc/aliases \
    mailbox_transport=lmtp:unix:private/dovecot-lmtp "smtpd_tls_chain_files=$folder/server.pem" \
    smtpd_tls_security_level=may smtp_tls_security_level=may smtpd_sasl_type=dovecot \
    smtpd_sasl_path=private/auth
  postconf -M 'submission/inet=submission inet n - y - - smtpd'
  postconf -P submission/inet/syslog_name=postfix/submission submission/inet/smtpd_sasl_auth_enable=yes
  newaliases
  sh /usr/lib/postfix/configure-instance.sh -
  start_dovecot
  postfix start
}

start_exim() {
  debconf-set-selections <<END
exim4-config exim4/dc_eximconfig_configtype select internet site; mail is sent and received directly using SMTP
exim4-config exim4/dc_other_hostnames string $domain
exim4-config exim4/dc_local_interfaces string 0.0.0.0
exim4-config exim4/use_split_config boolean true
END
  apt-get install -q -y --no-download --no-install-recommends -o "Dir::Cache::archives=$folder" \
    "$package"
  # Debian's Exim sends nothing to private addresses, which are all that the lab has.
  sed -i 's#10.0.0.0/8#192.0.2.0/24#' /etc/exim4/conf.d/router/200_*
  printf '%s\n' "MAIN_TLS_CERTKEY = $folder/server.pem" >/etc/exim4/conf.d/main/00_local
  update-exim4.conf
  exim4 -bd -q30m
}

"start_$system"
tell ready
exec sleep infinity
