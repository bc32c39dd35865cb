import { formatDuration } from '../../../../common/durations.ts'
import { refreshMs, waitMsMax } from '../../../../coordinator/features/status-pages/api/copies.ts'
import { entriesMax } from '../../../../coordinator/features/status-pages/api/feed.ts'
import {
  shownMonitorsMax,
  updateLengthMax,
} from '../../../../coordinator/features/status-pages/contract/status-pages.ts'
import {
  incidentsShownMax,
  maintenanceShownMax,
} from '../../../../coordinator/features/status-pages/core/events.ts'
import { updatesKeptMax } from '../../../../coordinator/features/status-pages/store/updates.ts'
import { blocks } from '../../markdown.ts'
import { limitTable } from './tables.ts'

export const render = (): string =>
  blocks(
    limitTable([
      ['monitors on a page', shownMonitorsMax, 'the change is refused'],
      ['characters in an update', updateLengthMax, 'the update is refused'],
      ['updates of a page', updatesKeptMax, 'the oldest are deleted'],
      ['listed incidents and notices', incidentsShownMax, 'older ones are left out'],
      ['listed maintenance windows', maintenanceShownMax, 'the others are left out'],
      ['entries in the feed', entriesMax, 'older ones are left out'],
      ['time that a visitor waits for a page that is not in memory', formatDuration(waitMsMax), '503'],
    ]),
    `Visitors have no rate limit. A visited page is refreshed every ${formatDuration(refreshMs)}, and ` +
      'after each change.',
  )
