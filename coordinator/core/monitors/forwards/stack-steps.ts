/** How to set up the forward in hosting panels and mail stacks, so that it survives their updates. */
import { domainOf } from '../../../../common/mail/headers.ts'

const inShell = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`
const inSql = (text: string): string => `'${text.replaceAll("'", "''")}'`

export function stackSteps(address: string, to: string) {
  const name = address.slice(0, address.lastIndexOf('@'))
  const domain = domainOf(address)
  const row = [address, to, domain, domainOf(to)].map(inSql).join(', ')
  return {
    provider: [
      `In the provider's settings, add an alias or forwarder from ${address} to ${to}.`,
      'If it forwards only from a mailbox, create one, and let it keep no copies.',
    ],
    cpanel: [
      'In cPanel, open Email > Forwarders, and choose "Add Forwarder".',
      `Enter ${name} as the address, choose ${domain}, and forward to ${to}.`,
    ],
    plesk: [
      `In Plesk, open Mail, and create the address ${address} with "Mailbox" turned off.`,
      `On its Forwarding tab, switch on forwarding to ${to}.`,
    ],
    directadmin: [
      `As the user of ${domain}, open E-mail Manager > Forwarders, and choose "Create Forwarder".`,
      `Enter ${name} as the name, and ${to} as the destination.`,
    ],
    mailinabox: [
      'In the control panel, open Mail > Aliases.',
      `Add the regular alias ${address}, and let it forward to ${to}.`,
    ],
    iredmail: [
      `In iRedAdmin, create the user ${address}.`,
      'With an SQL backend, run this in the database vmail:\n' +
        'INSERT INTO forwardings (address, forwarding, domain, dest_domain, is_forwarding, active)\n' +
        `VALUES (${row}, 1, 1);\n` +
        `DELETE FROM forwardings WHERE address = ${inSql(address)} AND forwarding = address;`,
      `With LDAP, set the user's mailForwardingAddress to ${to}.`,
    ],
    mailcow: [
      'In mailcow, open E-Mail > Configuration > Aliases, and choose "Add alias".',
      `Enter ${address} as the alias address, and ${to} as the goto address.`,
    ],
    zimbra: [
      'As the user zimbra, create a distribution list with one member:\n' +
        `zmprov createDistributionList ${inShell(address)}\n` +
        `zmprov addDistributionListMember ${inShell(address)} ${inShell(to)}`,
    ],
    stalwart: [
      `In the web admin, create the account ${address}.`,
      `Give it this Sieve script, with a ManageSieve or JMAP client:\nredirect "${to}";`,
    ],
  }
}
