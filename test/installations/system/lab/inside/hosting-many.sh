# In a box with systemd, on a host of the lab: a hosting server with many domains, a tenth with a catch-all.
# It then waits, while the test runs commands there. `add-domains FIRST LAST` adds customers.
#
#   hosting-many.sh FOLDER NODE postfix|exim PACKAGE
system=$3 package=$4
export HOME=/root PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
export DEBIAN_FRONTEND=noninteractive
. "$1/hosting.sh"
# The rest of the boot, which empties /tmp. Otherwise the first service that starts would bring it along.
systemctl start basic.target
hostname mail.acme.test
rm -f /etc/resolv.conf
cp resolv.conf /etc/resolv.conf
add_package() {
  apt-get install -q -y --no-download --no-install-recommends -o "Dir::Cache::archives=$folder" "$package"
}

# The tables and queries are of the kind that control panels use.
postfix() {
  cp /usr/share/postfix/main.cf.debian /etc/postfix/main.cf
  add_package
  bin=$(ls -d /usr/lib/postgresql/*/bin | tail -n 1)
  install -d -o postgres /srv/database /run/postgresql
  su postgres -c "$bin/initdb -A trust /srv/database && $bin/pg_ctl -D /srv/database -w start"
  psql -h 127.0.0.1 -U postgres -c '
    CREATE TABLE domain (domain text PRIMARY KEY, active boolean DEFAULT true);
    CREATE TABLE mailbox (username text PRIMARY KEY, maildir text);
    CREATE TABLE alias (address text PRIMARY KEY, goto text)'
  cat >/usr/local/bin/add-domains <<'END'
#!/bin/sh
psql -h 127.0.0.1 -U postgres -v ON_ERROR_STOP=1 -c "
  CREATE TEMP VIEW new AS SELECT n, 'customer' || n || '.test' AS name FROM generate_series($1, $2) n;
  INSERT INTO domain SELECT name FROM new;
  INSERT INTO mailbox SELECT 'owner@' || name, name FROM new;
  INSERT INTO alias SELECT '@' || name, 'owner@' || name FROM new WHERE n % 10 = 0;
  ANALYZE"
END
  table() {
    printf '%s\n' 'hosts = 127.0.0.1' 'user = postgres' 'dbname = postgres' "query = $3" >"/etc/postfix/$2.cf"
    chgrp postfix "/etc/postfix/$2.cf"
    chmod 640 "/etc/postfix/$2.cf"
    postconf -e "$1=proxy:pgsql:/etc/postfix/$2.cf"
  }
  table virtual_mailbox_domains domains "SELECT 1 FROM domain WHERE domain='%s' AND active"
  table virtual_mailbox_maps mailboxes "SELECT maildir FROM mailbox WHERE username = '%s'"
  table virtual_alias_maps aliases "SELECT goto FROM alias WHERE address = '%s'"
  postconf -e myhostname=mail.acme.test inet_protocols=ipv4 alias_maps=hash:/etc/aliases \
    "maillog_file=$folder/mail.log" virtual_mailbox_base=/var/mail "virtual_uid_maps=static:$(id -u rt)" \
    "virtual_gid_maps=static:$(id -g mail)"
  newaliases
  sh /usr/lib/postfix/configure-instance.sh -
  /usr/sbin/postfix start
}

exim() {
  debconf-set-selections <<END
exim4-config exim4/dc_eximconfig_configtype select internet site; mail is sent and received directly using SMTP
exim4-config exim4/dc_local_interfaces string 0.0.0.0
exim4-config exim4/use_split_config boolean true
END
  add_package
  install -d -o Debian-exim exim-log
  mount --bind exim-log /var/log/exim4
  add_virtual_router
  echo 'MAIN_LOCAL_DOMAINS = @ : dsearch;/etc/exim4/virtual' >/etc/exim4/conf.d/main/00_local
  cat >/usr/local/bin/add-domains <<'END'
#!/bin/sh
for n in $(seq "$1" "$2"); do
  if [ $((n % 10)) = 0 ]; then name='*'; else name=owner; fi
  echo "$name: rt@mail.acme.test" >"/etc/exim4/virtual/customer$n.test"
done
END
  # Debian's Exim sends nothing to private addresses, which are all that the lab has.
  sed -i 's#10.0.0.0/8#192.0.2.0/24#' /etc/exim4/conf.d/router/200_*
  update-exim4.conf
  exim4 -bd -q30s
}

"$system"
chmod 755 /usr/local/bin/add-domains
tell ready
exec sleep infinity
