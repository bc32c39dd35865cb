/** What the buttons break. Each has its own domain, so that trying them all is no flapping. */
import { cutOffRegion, type Switch } from '../mail/mail-systems.ts'
import { demoDomains } from '../setup.ts'

export const faults = {
  stopped: {
    domain: demoDomains.customer,
    breaks: 'Stop the server',
    repairs: 'Start the server',
    effect: 'Its port is closed. Two locations confirm that, and the alert follows in about half a minute.',
  },
  stuck: {
    domain: demoDomains.stuck,
    breaks: 'Kill the spam filter',
    repairs: 'Restart the filter',
    effect:
      'The server still accepts mail, so its SMTP check stays green, but the queue is stuck. The alert ' +
      'says where and why, in about half a minute.',
  },
  lossy: {
    domain: demoDomains.lossy,
    breaks: 'Lose some mail',
    repairs: 'Stop losing mail',
    effect:
      'Most mail still arrives, so this is no outage. A warning follows in about a minute. After the ' +
      'repair it takes a few minutes of arrivals to clear.',
  },
  cutOff: {
    domain: demoDomains.cutOff,
    breaks: 'Cut off one region',
    repairs: 'Reconnect the region',
    effect: `Only the probe in ${cutOffRegion} fails. The dashboard shows that, and nobody is woken for it.`,
  },
}

export type FaultName = keyof typeof faults
export type Switches = Partial<Record<FaultName, Switch>>

export const isFaultName = (name: string): name is FaultName => Object.hasOwn(faults, name)
