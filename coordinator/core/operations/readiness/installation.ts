/** The readiness items about the installation's own parts. What is wrong, and the advice, are the fault's. */

import type { InstallationEvidence } from '../../warnings/evidence.ts'
import type { Fault } from '../../warnings/fault.ts'
import { workFailing } from '../../warnings/kinds/installation/background-work.ts'
import { backupFailing, latestBackupText } from '../../warnings/kinds/installation/backup.ts'
import { certificateExpiring } from '../../warnings/kinds/installation/certificate.ts'
import { diskFilling, freeSpaceText } from '../../warnings/kinds/installation/disk.ts'
import { forwardMailboxFailing, readersOf } from '../../warnings/kinds/installation/forward-mailbox.ts'
import { replicaUnused } from '../../warnings/kinds/installation/replica.ts'
import { silentMonitors } from '../../warnings/kinds/installation/silence.ts'
import { withFacts } from '../partial-facts.ts'
import type { ReadinessFacts } from './facts.ts'
import type { ReadinessId } from './ids.ts'
import { item, type ReadinessItem, step, suggestion } from './item.ts'
import { shown } from './probes.ts'

type Part = {
  id: ReadinessId
  status?: 'failing' | 'warning'
  consequence: string
  /** For a kind that can have several faults at once. */
  namesEach?: true
  /** What to say while it has no fault. Without that, the list has no such item. */
  whenFine?: string | false | null | undefined
}

/** It shows the condition at once, whether or not its warning is open yet, or muted. */
export function itemOfFault(kind: Fault<InstallationEvidence>, facts: InstallationEvidence, part: Part) {
  const { id, status = 'warning', consequence, whenFine, namesEach } = part
  const faults = kind.observe(facts).map((condition) => condition.facts)
  if (faults.length === 0) return whenFine ? item(id, 'ok', whenFine) : null
  const each = faults.map(({ name, text }) => (namesEach ? `${name}: ${text}` : text))
  return item(id, status, each.map((text) => text.replace(/\.?$/, '.')).join(' '), {
    consequence,
    steps: [...new Set(faults.map((fault) => fault.advice ?? kind.advice))].map((advice) => step(advice)),
  })
}

export function unreportedOutages(facts: ReadinessFacts): ReadinessItem | null {
  const all = facts.silent_monitors
  const first = all.slice(0, shown)
  const found = itemOfFault(silentMonitors, withFacts(facts, { silent_monitors: first }), {
    id: 'silent_monitors',
    namesEach: true,
    status: 'failing',
    consequence: 'There may be an outage that nobody has been told of.',
  })
  const concerns: ReadinessItem['concerns'] = {
    count: all.reduce((sum, { count }) => sum + count, 0),
    first: first.map(({ monitor_id: id, monitor_name: name }) => ({ kind: 'monitor', id, name })),
  }
  return found && { ...found, concerns }
}

export function backgroundWork(facts: ReadinessFacts): ReadinessItem | null {
  const delaysAlerts = facts.failing_work.some(({ delays_alerts }) => delays_alerts)
  return itemOfFault(workFailing, facts, {
    id: 'background_work',
    namesEach: true,
    status: delaysAlerts ? 'failing' : 'warning',
    consequence: delaysAlerts
      ? 'An outage that depends on this work may reach nobody. Other work goes on.'
      : 'This work stays undone. Other work goes on.',
  })
}

const passphraseStep = step(
  'First set MAILSCOUT_BACKUP_PASSPHRASE, keep a copy of it elsewhere, and restart Mailscout. A plain ' +
    'backup gives whoever reads it your root key and the passwords.',
)

export function dailyBackups(facts: ReadinessFacts): ReadinessItem | null {
  const { backups } = facts
  if (backups === null)
    return item(
      'backups',
      'ok',
      'They are switched off with MAILSCOUT_BACKUP_KEEP=0. Back up by other means.',
    )
  const found = itemOfFault(backupFailing, facts, {
    id: 'backups',
    consequence: 'If the database is lost, you lose everything since the latest backup.',
    whenFine: latestBackupText(backups),
  })
  if (found?.status === 'ok' && backups.is_on_data_disk)
    return suggestion(found.id, `${found.finding} That is on the same disk as the data.`, {
      consequence: 'If this disk is lost, so are the backups and the root key, unless you have a copy.',
      steps: [
        ...(backups.has_passphrase ? [] : [passphraseStep]),
        step(
          'Copy the backups to another machine, or set MAILSCOUT_BACKUP_DIR to a folder on another disk. ' +
            'Encrypted ones can be downloaded under Settings > All backups.',
        ),
      ],
    })
  const { commands } = backups
  if (found?.status !== 'warning') return found
  const allow = step(
    'Give Mailscout a folder of its own. To allow this one, run:',
    'Commands',
    commands.join('\n'),
  )
  const finding = `${found.finding} ${latestBackupText(backups)}`
  return { ...found, finding, steps: commands.length > 0 ? [allow] : found.steps }
}

export const readReplica = (facts: ReadinessFacts): ReadinessItem | null =>
  itemOfFault(replicaUnused, facts, {
    id: 'read_replica',
    consequence: 'Charts and reports are read from the primary, which slows it down. Alerts still work.',
    whenFine: facts.replica && 'Charts and reports are read from it.',
  })

export const offlineCertificates = (facts: ReadinessFacts): ReadinessItem | null =>
  itemOfFault(certificateExpiring, facts, {
    id: 'certificates',
    namesEach: true,
    consequence: 'Without a valid certificate, probes get no assignments or no replies.',
    whenFine: facts.offline_certificates && 'None expires soon.',
  })

export function forwardMailbox(facts: ReadinessFacts): ReadinessItem | null {
  const id = 'forward_mailbox'
  if (facts.lacks_forward_mailbox)
    return item(id, 'failing', 'There is none, but a monitor of the type Forward needs it.', {
      consequence: 'Such monitors are not tested.',
      steps: [step('Set one up under Settings > Forward mailbox.')],
    })
  return itemOfFault(forwardMailboxFailing, facts, {
    id,
    status: 'failing',
    consequence: 'A customer whose forwards are missing gets no DOWN.',
    whenFine: readersOf(facts.probes).length > 0 && 'No probe reports a problem with it.',
  })
}

export const diskSpace = (facts: InstallationEvidence): ReadinessItem | null =>
  itemOfFault(diskFilling, facts, {
    id: 'disk_space',
    consequence: 'On a full disk the database stops: no results are stored, and no outage is reported.',
    whenFine: facts.disk && freeSpaceText(facts.disk),
  })
