/** How to set up the forward in each kind of mail system. */

import { domainOf } from '../../../../common/mail/headers.ts'
import { addressWithTag } from '../../../../common/mail/plus-address.ts'
import { stackTitles } from '../discovery/stacks.ts'
import { stackSteps } from './stack-steps.ts'

export const forwardingSystems = [
  'microsoft365',
  'google',
  'provider',
  'cpanel',
  'plesk',
  'directadmin',
  'mailinabox',
  'iredmail',
  'mailcow',
  'zimbra',
  'stalwart',
  'exchange',
  'sieve',
  'alias',
] as const
export type ForwardingSystem = (typeof forwardingSystems)[number]

/** A step's further lines are to be copied. */
export type ForwardSteps = { system: ForwardingSystem; title: string; steps: string[] }

/** Null unless the monitor is a forward, and there is a mailbox. */
export const forwardAddressOf = (mailbox: string | null | undefined, tag: string | null): string | null =>
  mailbox && tag ? addressWithTag(mailbox, tag) : null

const inPowerShell = (text: string): string => `'${text.replaceAll("'", "''")}'`

export function forwardSteps(address: string, to: string): ForwardSteps[] {
  const localPart = address.slice(0, address.lastIndexOf('@'))
  return [
    {
      system: 'microsoft365',
      title: 'Microsoft 365',
      steps: [
        `In the Exchange admin center, add the shared mailbox ${address}. It needs no license.`,
        `Open the mailbox, choose "Email forwarding", and forward to ${to} without keeping a copy.`,
        'Microsoft blocks such forwards by default. In Microsoft Defender, open "Anti-spam policies", and ' +
          `create an outbound policy for ${address} with "Automatic forwarding rules" set to On.`,
      ],
    },
    {
      system: 'google',
      title: 'Google Workspace or Gmail',
      steps: [
        `As ${address}, open "Forwarding and POP/IMAP" in Gmail's settings, and add the address ${to}.`,
        'Google sends a confirmation to that address, and Mailscout shows it to you. Open its link.',
        'In the same settings, choose "Forward a copy of incoming mail", and to delete Gmail\'s copy.',
        'Spam is not forwarded, so add a filter for the subject "Mailscout test" with "Never send it to ' +
          'Spam".',
        'In Workspace, an administrator can instead map the address under Gmail > Routing in the Admin ' +
          'console. That needs no user and no confirmation.',
      ],
    },
    ...Object.entries(stackSteps(address, to)).map(([name, steps]) => {
      const system = name as keyof ReturnType<typeof stackSteps>
      return { system, title: stackTitles[system], steps }
    }),
    {
      system: 'exchange',
      title: 'Exchange Server',
      steps: [
        `Create the mailbox ${address}.`,
        'In the Exchange Management Shell, forward it without keeping a copy:\n' +
          `Set-Mailbox ${inPowerShell(address)} -ForwardingSmtpAddress ${inPowerShell(to)} ` +
          '-DeliverToMailboxAndForward $false',
        `Allow automatic forwards to ${domainOf(to)} in the settings of its remote domain.`,
      ],
    },
    {
      system: 'sieve',
      title: 'Sieve (Dovecot, Cyrus)',
      steps: [
        `Create the mailbox ${address}.`,
        `Give it this script, or add a filter that redirects all mail in your webmail:\nredirect "${to}";`,
      ],
    },
    {
      system: 'alias',
      title: 'An alias in Postfix, Exim or Sendmail',
      steps: [
        `Add this line to /etc/aliases, and run newaliases:\n${localPart}: ${to}`,
        'If the domain is a virtual one in Postfix, add this line to the table in virtual_alias_maps ' +
          `instead, and run postmap:\n${address} ${to}`,
      ],
    },
  ]
}
