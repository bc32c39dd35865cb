/**
 * A typical hosted mail domain: MX, submission on port 587 and IMAP on 993, with full addresses as logins.
 */
import { join } from 'node:path'
import { Dovecot } from './dovecot.ts'
import type { Lab } from './lab.ts'
import type { MailHost } from './mail-host.ts'
import { awaitPort } from './processes.ts'

export type MailProvider = MailHost & { dovecot: Dovecot }

/** Adds NAME.test with these users and their passwords. */
export async function addMailProvider(
  lab: Lab,
  name: string,
  users: Record<string, string>,
): Promise<MailProvider> {
  const mailHost = await lab.addCustomer(name)
  const directory = join(lab.directory, `${name}-dovecot`)
  const dovecot = new Dovecot(lab.programs, mailHost, directory)
  for (const [user, password] of Object.entries(users)) {
    mailHost.addUser(user)
    dovecot.setPassword(user, password)
  }
  await dovecot.configure(`auth_username_format = %Ln
service auth {
  unix_listener auth-for-postfix {
    mode = 0666
  }
}
`)
  await dovecot.start()
  const options = [
    'smtpd_tls_security_level=encrypt',
    'smtpd_sasl_auth_enable=yes',
    'smtpd_sasl_type=dovecot',
    `smtpd_sasl_path=${directory}/run/auth-for-postfix`,
    'smtpd_relay_restrictions=permit_sasl_authenticated,reject',
    'smtpd_recipient_restrictions=',
  ]
  const service = `587 inet n - n - - smtpd -o ${options.join(' -o ')}`
  await mailHost.reconfigure('-M', `587/inet=${service}`)
  await awaitPort(mailHost.host, 587)
  return Object.assign(mailHost, { dovecot })
}
