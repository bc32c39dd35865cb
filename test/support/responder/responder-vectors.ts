/** What both forms of the responder must refuse. What both must answer is `relayed` in mails.ts. */
import { type Changes, makeKeys, probe } from './mails.ts'

const stranger = makeKeys()

export const refusedTokens: [how: string, changes: Changes, reason: string][] = [
  ['certified by a stranger', { rootKey: stranger }, 'not_genuine'],
  ['minted with a key that is not certified', { probeKey: stranger, certifiedKey: probe }, 'not_genuine'],
  ['with a return address beyond the certificate', { certificateRet: 'rt@us.probe.example' }, 'not_genuine'],
  ['for another recipient', { rcpt: 'A'.repeat(43) }, 'other_recipient'],
  ['returning to a domain that is not pinned', { ret: 'rt@victim.example' }, 'return_domain_not_pinned'],
  ['returning to a look-alike domain', { ret: 'rt@evilprobe.example' }, 'return_domain_not_pinned'],
  [
    'returning below a look-alike domain',
    { ret: 'rt@probe.example.evil.example' },
    'return_domain_not_pinned',
  ],
]

/** The envelope sender bounces@customer.example, in the forms that relays write it. */
export const ownSenders = [
  'bounces@customer.example',
  '<Bounces@Customer.example>',
  'prvs=4120a1b2c3=bounces@customer.example',
  'SRS0=Ab1c=XY=customer.example=bounces@forwarder.example',
  'SRS1=dE2f=forwarder.example==Ab1c=XY=customer.example=bounces@second.example',
]
