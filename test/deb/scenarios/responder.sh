. "${0%/*}/common.sh"

useradd --create-home rt
apt install -y ./mailscout-responder_*.deb
[ -z "$(command -v node)" ]
mailscout-responder-setup --from https://mailscout.example/responder --sha256 of-another-version \
  --address scout@acme.test --root-keys "$(cat root-key)" --return-domains acme.test
grep /usr/share/mailscout-responder/ /usr/local/bin/mailscout-responder
sendmail -f rt@acme.test scout@acme.test <message
await grep -i '^x-mailscout-stamp' /var/mail/rt

apt remove -y mailscout-responder
[ -z "$(grep -s mailscout ~scout/.forward)" ]
[ -f /etc/mailscout/responder.json ]
apt purge -y mailscout-responder
[ ! -e /etc/mailscout ]
echo passed
