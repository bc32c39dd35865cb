# In a box with systemd: the responder as a service, at first with a socket that Postfix may not use.
#
#   hosting-service.sh FOLDER NODE
export HOME=/root PATH="/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
. "$1/hosting.sh"
# The rest of the boot, which empties /tmp. Otherwise the first service that starts would bring it along.
systemctl start basic.target
is_idle() { [ -z "$(cd /var/spool/postfix && find active maildrop incoming -type f)" ]; }

cp /usr/share/postfix/main.cf.debian /etc/postfix/main.cf
postconf -e mydestination=acme.test myorigin=acme.test inet_protocols=ipv4 inet_interfaces=loopback-only \
  alias_maps=hash:/etc/aliases "maillog_file=$folder/mail.log"
newaliases
postfix start

# As SELinux would, this denies Postfix the socket and nothing else.
printf '#!/bin/sh\n' >/usr/local/sbin/chgrp
chmod 755 /usr/local/sbin/chgrp
snapshot /etc/postfix >before
install_with --local-part scout --service
tell "denied: status $status, $(changes before /etc/postfix), $(grep -o 'Permission denied' said)"
rm /usr/local/sbin/chgrp

install_with --local-part scout --service
tell "allowed: status $status, $(grep ^checked said)"
try scout@acme.test
