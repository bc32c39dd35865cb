# In a box that has joined a host of the lab: Debian's Postfix for acme.test, with a submission port. It runs
# the file `pasted` in a root shell once that appears, and then prints the exit status.
#
#   own-server.sh FOLDER
set -eu
folder=$1
cd "$folder"

cp resolv.conf /etc/resolv.conf
echo '127.0.0.1 localhost' >/etc/hosts
echo 'postmaster: root' >/etc/aliases
cp /usr/share/postfix/main.cf.debian /etc/postfix/main.cf
postconf -e myhostname=mail.acme.test mydestination=acme.test,mail.acme.test,localhost myorigin=acme.test \
  inet_protocols=ipv4 alias_maps=hash:/etc/aliases "maillog_file=$folder/mail.log" \
  "smtpd_tls_chain_files=$folder/server.pem" smtpd_tls_security_level=may
postconf -M 'submission/inet=submission inet n - n - - smtpd -o smtpd_tls_security_level=encrypt'
# Only Debian's service unit fills the chroot with the resolver's files.
postconf -F '*/*/chroot=n'
newaliases
postfix start
echo 'the server is ready'

until [ -f pasted ]; do sleep 0.1; done
status=0
(cd /root && bash <"$folder/pasted") || status=$?
echo "the command ended with $status"
exec sleep infinity
