/** Loads the resources for the event stream, in the same format as their own routes. */

import { mapInTurns } from '../../../common/in-turns.ts'
import type { ReadInstallation } from '../../flow/monitors/installation.ts'
import { findProbes } from '../../store/fleet/probes.ts'
import { findResults } from '../../store/history/results.ts'
import { findIncidents } from '../../store/incidents/incidents.ts'
import { findMonitors } from '../../store/monitors/monitor-rows.ts'
import { findNotifications } from '../../store/notifications/notifications.ts'
import { findWarnings } from '../../store/warnings/rows.ts'
import { showMonitor } from '../monitors/monitor-view.ts'
import { showNotification, showProbe, showResult } from '../views.ts'
import { showWarning } from '../warnings/warning-view.ts'
import { showIncidents } from './incident-view.ts'
import type { LiveEvent, LiveKind, LiveReader } from './live.ts'

const idsOf = (events: LiveEvent[]): string[] => events.map((event) => event.id)

const readWarnings: LiveReader = async (sql, whose, events) =>
  (await findWarnings(sql, whose, idsOf(events))).map(showWarning)

export const liveReaders = (installation: ReadInstallation): Record<LiveKind, LiveReader> => ({
  result: async (sql, whose, events) => {
    const keys = events.flatMap(({ customer_id, id }) => (customer_id === null ? [] : [{ customer_id, id }]))
    return (await findResults(sql, whose, keys)).map((row) => showResult(row, null))
  },
  monitor: async (sql, whose, events) => {
    const behind = await installation()
    return await mapInTurns(await findMonitors(sql, whose, idsOf(events)), (row) => showMonitor(row, behind))
  },
  incident: async (sql, whose, events) =>
    showIncidents(sql, whose, await findIncidents(sql, whose, idsOf(events))),
  page: async (sql, whose, events) =>
    (await findNotifications(sql, whose, idsOf(events))).map(showNotification),
  // Released clients rely on the subject that each of these events has.
  finding: readWarnings,
  server_finding: readWarnings,
  installation_warning: readWarnings,
  probe: async (sql, whose, events) =>
    whose === null ? (await findProbes(sql, idsOf(events))).map(showProbe) : [],
})
