# In a box: one installation on Debian's Exim with virtual domains, each a file of mailboxes.
#
#   hosting-exim.sh FOLDER NODE true|false      whether the configuration is split into files
split=$3
. "$1/hosting.sh"
is_idle() { [ "$(exim4 -bpc)" = 0 ] && [ "$(pgrep -c exim4)" = 1 ]; }

debconf-set-selections <<END
exim4-config exim4/dc_eximconfig_configtype select internet site; mail is sent and received directly using SMTP
exim4-config exim4/dc_other_hostnames string acme.test
exim4-config exim4/dc_local_interfaces string 127.0.0.1
exim4-config exim4/use_split_config boolean $split
END
apt-get install -q -y --no-download --no-install-recommends -o "Dir::Cache::archives=$folder" \
  exim4-daemon-light
for user in owner real; do useradd --create-home $user; done
add_virtual_router
echo 'owner: owner@acme.test' >/etc/exim4/virtual/plain.test
echo '*: owner@acme.test' >/etc/exim4/virtual/caught.test
echo 'scout: real@acme.test' >/etc/exim4/virtual/real.test
printf '%s\n' 'scout: real@acme.test' '*: owner@acme.test' >/etc/exim4/virtual/both.test
printf '%s\n' 'MAIN_LOCAL_DOMAINS = acme.test : dsearch;/etc/exim4/virtual' 'MAIN_RELAY_NETS = 127.0.0.1' |
  tee /etc/exim4/exim4.conf.localmacros >/etc/exim4/conf.d/main/00_local
sed -i '/^### end router\/300_exim4-config_real_local/r /etc/exim4/conf.d/router/350_virtual' \
  /etc/exim4/exim4.conf.template
sed -i -e 's/^  check_local_user/&\n  domains = acme.test/' -e '/^  domains = +local_domains/d' \
  /etc/exim4/conf.d/router/[69]00_*
sed -i '/router\/600_/,/end router\/900_/s/^  domains = +local_domains/  domains = acme.test/' \
  /etc/exim4/exim4.conf.template
update-exim4.conf
# As a child of process 1 it would stay in the foreground.
sh -c 'exim4 -bd; true'
listens() {
  until python3 -c 'import smtplib; smtplib.SMTP("127.0.0.1").quit()' 2>/dev/null; do sleep 0.1; done
}

snapshot /etc/exim4 >before
install_with --address scout@plain.test --address scout@foreign.test
tell "a foreign address in a list: status $status, $(changes before /etc/exim4)"
install_with --local-part scout
tell "installed: status $status"
snapshot /etc/exim4 >installed
install_with --local-part scout
tell "again: status $status, $(changes installed /etc/exim4)"
listens
for name in acme plain caught real both foreign; do try "scout@$name.test"; done
try other@plain.test
: >/etc/exim4/virtual/later.test
try scout@later.test
report
mailscout-responder doctor >doctor || true
cat doctor
tell "the doctor finds $(grep -c ^FAULT doctor) faults"

setup --address scout@real.test --drop-tests
try scout@real.test
setup --address probe@plain.test
try probe@plain.test
setup --uninstall --address probe@plain.test
try probe@plain.test
try scout@plain.test
rm /etc/exim4/virtual/later.test
setup --uninstall
tell "uninstalled: status $status, $(changes before /etc/exim4)"
