/** The operator's SMS about many monitors at once. */
import { formatDuration } from '../../../../common/durations.ts'
import type { InstallationAlert, Zoned } from '../alert.ts'
import { part } from './compose.ts'
import { codeOf, codeToAcknowledge, type SmsOutline, timeOf, timesOf } from './outline.ts'

export function installationOutline(alert: InstallationAlert & Zoned): SmsOutline {
  switch (alert.type) {
    case 'fleet': {
      const { failing, watched, until_ms } = alert
      const held = ['Customer alerts', 'Alerts'].flatMap((whose) =>
        timesOf(until_ms, alert).map((time) => `. ${whose} held until ${time}`),
      )
      const parts = [
        part('fixed', ` ${failing}${watched === 0 ? '' : ` of ${watched}`} mail domains failing at once`),
        part('time', ...held),
        part('note', '. Check the probes'),
        codeToAcknowledge(alert),
      ]
      return { keyword: 'FLEET', parts }
    }
    case 'fleet_over': {
      const parts = [
        part('fixed', ` ${alert.failing} mail domains failed`),
        timeOf(' at ', alert.since_ms, alert),
        part('fixed', ' and recovered during the hold'),
        part('note', '. Held alerts go only to webhooks'),
        codeOf(alert),
      ]
      return { keyword: 'FLEET OVER', parts }
    }
    case 'blind': {
      const parts = [
        part('fixed', ` ${alert.unjudged} or more monitors have unknown status: too few healthy probes`),
        part('note', '. Check the probes and reference servers', '. Check the probes'),
        codeToAcknowledge(alert),
      ]
      return { keyword: 'BLIND', parts }
    }
    case 'blind_over': {
      const { since_ms, over_ms, unjudged } = alert
      const left = unjudged === 0 ? '' : `, ${unjudged} still unknown`
      const parts = [
        timeOf(' at ', over_ms, alert),
        part('fixed', `, after ${formatDuration(over_ms - since_ms)}: monitoring has resumed${left}`),
        codeOf(alert),
      ]
      return { keyword: 'BLIND OVER', parts }
    }
  }
}
