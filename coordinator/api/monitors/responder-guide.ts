/** Selects the responder's setup guide for each kind of mail system. */

import type { ResponderSystem } from '../../contract/monitors/responder.ts'
import {
  dockerMailserverGuide,
  exchangeGuide,
  googleGuide,
  mailboxGuide,
  mailcowGuide,
  mailuGuide,
  microsoft365Guide,
} from './responder-guides/agent.ts'
import { type Guide, type GuideInput, settingsOf } from './responder-guides/guide.ts'
import { sinkGuide } from './responder-guides/sink.ts'
import { pipeGuide } from './responder-guides/unix.ts'
import { eventSinkGuide, imailGuide } from './responder-guides/windows.ts'

const guides = {
  postfix: (input) => pipeGuide('postfix', input),
  exim: (input) => pipeGuide('exim', input),
  sendmail: (input) => pipeGuide('sendmail', input),
  opensmtpd: (input) => pipeGuide('opensmtpd', input),
  sieve: (input) => pipeGuide('sieve', input),
  procmail: (input) => pipeGuide('procmail', input),
  maildrop: (input) => pipeGuide('maildrop', input),
  exchange: exchangeGuide,
  microsoft365: microsoft365Guide,
  google: googleGuide,
  mailbox: mailboxGuide,
  mailcow: mailcowGuide,
  mailu: mailuGuide,
  'docker-mailserver': dockerMailserverGuide,
  imail: imailGuide,
  'exchange-event-sink': eventSinkGuide,
  sink: sinkGuide,
} satisfies Record<ResponderSystem, (input: GuideInput) => Guide>

export function responderGuide(system: ResponderSystem, input: GuideInput) {
  const guide: Guide = guides[system](input)
  return { system, config: settingsOf(input), ...guide, one_line: guide.one_line ?? null }
}
