/** What the buttons break. Each has its own subject, so that trying them all is no flapping. */
import { cutOffRegion } from '../mail/mail-systems.ts'
import { demoDomains, regionNames } from '../setup.ts'
import type { Switch } from '../switch.ts'

/** Not the one that is cut off, whose failures would end with it. */
export const stoppedRegion = 'us'

export const faults = {
  stuck: {
    subject: demoDomains.stuck,
    breaks: 'Kill the spam filter',
    repairs: 'Restart the filter',
    effect: 'Its SMTP check stays green, but mail is stuck. The alert says why, in half a minute.',
  },
  stopped: {
    subject: demoDomains.customer,
    breaks: 'Stop the server',
    repairs: 'Start the server',
    effect: 'Its port is closed. Two locations confirm that, and alert in half a minute.',
  },
  lossy: {
    subject: demoDomains.lossy,
    breaks: 'Lose some mail',
    repairs: 'Stop losing mail',
    effect: 'Most mail arrives, so this is no outage. A warning follows in about a minute.',
  },
  cutOff: {
    subject: demoDomains.cutOff,
    breaks: 'Cut off one location',
    repairs: 'Reconnect the region',
    effect: `Only ${regionNames[cutOffRegion]} fails. The dashboard shows that, and nobody is woken for it.`,
  },
  probe: {
    subject: regionNames[stoppedRegion],
    breaks: 'Stop a probe',
    repairs: 'Start the probe',
    effect: 'It shows as offline within a minute. The other two can still confirm an outage.',
  },
}

export type FaultName = keyof typeof faults
export type Switches = Partial<Record<FaultName, Switch>>

export const isFaultName = (name: string): name is FaultName => Object.hasOwn(faults, name)
