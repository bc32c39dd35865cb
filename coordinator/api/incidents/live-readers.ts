/** What the event stream sends for a notice: the resource as its own route shows it. */

import type { ReadBacking } from '../../flow/monitors/backing.ts'
import { findNotifications } from '../../store/alerts/notifications.ts'
import { findFindings } from '../../store/findings/findings.ts'
import { findProbes } from '../../store/fleet/probes.ts'
import { findResults } from '../../store/history/results.ts'
import { findIncidents } from '../../store/incidents/incidents.ts'
import { findMonitors } from '../../store/monitors/monitors.ts'
import { showFinding } from '../findings/finding-view.ts'
import { showMonitor } from '../monitors/monitor-view.ts'
import { showPage, showProbe, showResult } from '../views.ts'
import { showIncident } from './incident-view.ts'
import type { LiveKind, LiveReader, Notice } from './live.ts'

const idsOf = (notices: Notice[]): string[] => notices.map((notice) => notice.id)

export const liveReaders = (backing: ReadBacking): Record<LiveKind, LiveReader> => ({
  result: async (sql, whose, notices) => {
    const keys = notices.flatMap(({ customer_id, id }) => (customer_id === null ? [] : [{ customer_id, id }]))
    return (await findResults(sql, whose, keys)).map((row) => showResult(row, null))
  },
  monitor: async (sql, whose, notices) => {
    const behind = await backing()
    return (await findMonitors(sql, whose, idsOf(notices))).map((row) => showMonitor(row, behind))
  },
  incident: async (sql, whose, notices) =>
    (await findIncidents(sql, whose, idsOf(notices))).map(showIncident),
  page: async (sql, whose, notices) => (await findNotifications(sql, whose, idsOf(notices))).map(showPage),
  finding: async (sql, whose, notices) => (await findFindings(sql, whose, idsOf(notices))).map(showFinding),
  probe: async (sql, whose, notices) =>
    whose === null ? (await findProbes(sql, idsOf(notices))).map(showProbe) : [],
})
