/** Faults of a mail server that is still listening, and what an alert must say about each. */
import type { MailServer, MailSystem } from './mail-server.ts'

export type Fault = {
  name: string
  system: MailSystem
  /** How test messages are received. By default the responder gets them through the server's tables. */
  by?: 'mailbox' | 'forward'
  plant: (server: MailServer) => Promise<unknown>
  direction: 'incoming' | 'outgoing'
  step: 'mx' | 'queue' | 'mailbox' | 'responder' | 'reply'
  /** What the server says, if it says anything. */
  reason?: RegExp
  /** How the cause begins, if not with the direction. */
  opening?: RegExp
}

const script = (text: string) => (server: MailServer) => server.run(text)
const postconf = (...settings: string[]) =>
  script(`postconf -e ${settings.map((setting) => `'${setting}'`).join(' ')}; postfix reload`)
const forRecipients = (action: string) =>
  postconf(`smtpd_recipient_restrictions=check_recipient_access static:{${action}}`)
const exim = (change: string) => script(`${change}; update-exim4.conf; kill -HUP $(cat /run/exim4/exim.pid)`)
const inAcl = (stage: 'rcpt' | 'data', rule: string) =>
  exim(`sed -i 's/^acl_check_${stage}:/&\\n  ${rule}/' /etc/exim4/conf.d/acl/*_check_${stage}`)
const removeResponder = script('rm /usr/local/bin/mailscout-responder')

/** The lab's own Postfix. It listens only on port 25, and relays for nobody. */
const otherServer = 'mail.customer.test'
const incoming = (step: Fault['step'], reason?: RegExp) =>
  ({ direction: 'incoming', step, ...(reason && { reason }) }) as const
const outgoing = (reason: RegExp) => ({ direction: 'outgoing', step: 'reply', reason }) as const

const ofPostfix: Omit<Fault, 'system'>[] = [
  {
    name: 'filter',
    plant: postconf('content_filter=smtp:[127.0.0.1]:10024'),
    ...incoming('queue', /10024.*refuse/),
  },
  { name: 'smarthost', plant: postconf(`relayhost=[${otherServer}]:2525`), ...outgoing(/2525.*refuse/) },
  { name: 'discard', plant: forRecipients('DISCARD'), ...incoming('queue', /discard/i) },
  { name: 'no-program', plant: removeResponder, ...incoming('responder', /No such file/) },
  {
    name: 'no-forward',
    by: 'forward',
    plant: script('rm /home/*/.forward'),
    ...incoming('responder'),
  },
  {
    name: 'milter',
    plant: postconf('smtpd_milters=inet:127.0.0.1:8891', 'non_smtpd_milters=$smtpd_milters'),
    ...incoming('mx', /8891/),
  },
  {
    name: 'lmtp',
    by: 'mailbox',
    plant: script("sed -i 's/^protocols = .*/protocols = imap/' /etc/dovecot/dovecot.conf; doveadm reload"),
    ...incoming('mailbox', /dovecot-lmtp/),
  },
  {
    name: 'quota',
    by: 'mailbox',
    plant: script(`for user in anna bert cleo; do
      head -c 2000000 /dev/zero | tr '\\0' x | doveadm -o plugin/quota_rule=*:storage=0 save -u $user -m INBOX
      doveadm quota recalc -u $user
    done`),
    ...incoming('mailbox', /quota|full/i),
  },
  {
    name: 'redirect',
    plant: postconf('header_checks=regexp:{{/^Subject:/ REDIRECT root@localhost}}'),
    ...incoming('queue', /redirected/),
  },
  { name: 'hold', plant: forRecipients('HOLD'), ...incoming('queue', /hold|held/i) },
  {
    name: 'port25',
    plant: script(
      "nft 'add table ip cloud; add chain ip cloud out { type filter hook output priority 0; };" +
        " add rule ip cloud out tcp dport 25 drop'",
    ),
    ...outgoing(/timed out/),
  },
  {
    name: 'dns',
    plant: script(
      'echo nameserver 127.0.0.1 | tee /etc/resolv.conf /var/spool/postfix/etc/resolv.conf; postfix reload',
    ),
    ...outgoing(/not found|DNS/),
  },
  { name: 'rejected', plant: postconf(`relayhost=[${otherServer}]`), ...outgoing(/Relay access denied/) },
  { name: 'disk', plant: (server) => server.fillDisk(), ...incoming('mx', /storage|space|disk/i) },
  {
    name: 'defers',
    plant: forRecipients('451 4.3.5 Server configuration error'),
    ...incoming('mx', /451 4.3.5/),
  },
  {
    name: 'size-limit',
    by: 'forward',
    plant: postconf('message_size_limit=90000000', 'mailbox_size_limit=50000000'),
    ...incoming('queue', /mailbox_size_limit is smaller/),
  },
  {
    name: 'no-table',
    plant: postconf('smtpd_recipient_restrictions=check_recipient_access hash:/etc/postfix/gone'),
    ...incoming('mx', /postfix\/gone/),
  },
  {
    name: 'policy',
    plant: postconf('smtpd_recipient_restrictions=check_policy_service inet:127.0.0.1:10023'),
    ...incoming('mx', /10023/),
  },
  {
    name: 'no-sasl',
    plant: postconf('smtpd_sasl_auth_enable=yes', 'smtpd_sasl_path=private/gone'),
    ...incoming('mx', /SASL/),
  },
  {
    name: 'no-user',
    by: 'forward',
    plant: script('for user in $(ls /home | grep scout); do userdel -f $user; done'),
    ...incoming('mx', /5\.1\.1/),
    opening: /^test address vanished/,
  },
  { name: 'no-smtp', plant: postconf('defer_transports=smtp'), ...outgoing(/deferred transport/) },
  {
    name: 'pinned-tls',
    plant: postconf('smtp_tls_security_level=fingerprint', 'smtp_tls_fingerprint_cert_match=00:11'),
    ...outgoing(/TLS|certificate/),
  },
  { name: 'no-submit', plant: postconf('authorized_submit_users=root'), ...outgoing(/not allowed|status/) },
  {
    name: 'no-pickup',
    plant: script('postconf -MX pickup/unix; postfix reload'),
    ...outgoing(/stuck|arrive/),
  },
  {
    name: 'lmtp-plugin',
    by: 'mailbox',
    plant: script(
      "printf 'protocol lmtp {\\n mail_plugins = gone\\n}\\n' >>/etc/dovecot/dovecot.conf; doveadm reload",
    ),
    ...incoming('mailbox', /lmtp/),
  },
  {
    name: 'lmtp-socket',
    by: 'mailbox',
    plant: script('chmod 0 /var/spool/postfix/private/dovecot-lmtp'),
    ...incoming('mailbox', /Permission denied/),
  },
]

const ofExim: Omit<Fault, 'system'>[] = [
  {
    name: 'exim-smarthost',
    plant: exim(
      `printf '%s\\n' dc_eximconfig_configtype=smarthost dc_smarthost=${otherServer}::2525` +
        ' >>/etc/exim4/update-exim4.conf.conf',
    ),
    ...outgoing(/refuse/),
  },
  { name: 'exim-frozen', plant: inAcl('rcpt', 'warn control = freeze'), ...incoming('queue', /frozen/) },
  {
    name: 'exim-queue-only',
    plant: exim('echo queue_only >>/etc/exim4/conf.d/main/00_local'),
    ...incoming('queue'),
  },
  { name: 'exim-discard', plant: inAcl('data', 'discard'), ...incoming('queue', /discard/) },
  { name: 'exim-no-program', plant: removeResponder, ...incoming('responder', /No such file|127|69/) },
  {
    name: 'exim-pipe',
    plant: script(`sed -i '1s|{|{ "sendmail": "/bin/false",|' /etc/mailscout/responder.json`),
    ...outgoing(/\/bin\/false/),
  },
  {
    name: 'exim-config',
    plant: script("sed -i '1i no_such_option = 1' /var/lib/exim4/config.autogenerated"),
    ...incoming('queue', /configuration error/),
  },
  {
    name: 'exim-lookup',
    plant: inAcl('rcpt', 'deny senders = lsearch;\\/etc\\/exim4\\/gone'),
    ...incoming('mx', /exim4\/gone/),
  },
  {
    name: 'exim-queues-replies',
    plant: exim("echo 'queue_smtp_domains = *' >>/etc/exim4/conf.d/main/00_local"),
    ...outgoing(/stuck/),
  },
]

export const faults: Fault[] = [
  ...ofPostfix.map((fault) => ({ ...fault, system: 'postfix' as const })),
  ...ofExim.map((fault) => ({ ...fault, system: 'exim' as const })),
]
