/**
 * Finds what has stopped working in the installation. Unfinished set-up is no fault, and rejected, listed and
 * capped probes and failing destinations have notifications of their own.
 */
import { builtInProbeId } from '../operations/built-in.ts'
import { describeFailingWork } from '../operations/failing-work.ts'
import type { Sighting } from '../operations/faults.ts'
import { diskSpace } from './disk.ts'
import type { ProbeFact, ReadinessFacts } from './facts.ts'
import { mailboxFault } from './report-mailbox.ts'

export type FaultFacts = Pick<
  ReadinessFacts,
  | 'now_ms'
  | 'probes'
  | 'built_in'
  | 'backups'
  | 'disk'
  | 'replica'
  | 'references'
  | 'report_mailbox'
  | 'failing_work'
>

export const findFaults = (facts: FaultFacts): Sighting[] => [
  // A drain opens no fault, and ends none that the operator already knows of.
  ...facts.probes.flatMap((probe) =>
    ofProbe(probe, facts).map((fault) => (probe.drained ? { ...fault, text: null } : fault)),
  ),
  ...facts.references.flatMap(({ address }) => ofReference(address, facts)),
  ...ofBackups(facts),
  ...ofDisk(facts),
  ...ofReplica(facts),
  ...ofReportMailbox(facts),
  ...facts.failing_work.map((work): Sighting => ({ kind: 'background_work', ...describeFailingWork(work) })),
]

function ofProbe(probe: ProbeFact, { built_in }: FaultFacts): Sighting[] {
  const { id: subject, name, state, inbox_ok, inbox_detail, return_domain, abilities } = probe
  const inbox = { kind: 'inbox', subject, name: `Inbox of ${name}` } as const
  const relay = { kind: 'relay', subject, name: `Relay of ${name}` } as const
  const crash = subject === builtInProbeId && built_in?.state === 'failed' ? built_in.problem : null
  if (state === 'lost' || crash !== null) {
    const text = crash === null ? 'It is offline.' : `It has stopped: ${crash}`
    return [
      { kind: 'probe', subject, name: `Probe ${name}`, text },
      { ...inbox, text: null },
      { ...relay, text: null },
    ]
  }
  // Without an inbox, the relay's self-checks are lost too.
  if (!inbox_ok && return_domain !== null)
    return [
      { ...inbox, text: `It cannot receive mail${inbox_detail === '' ? '.' : `: ${inbox_detail}`}` },
      { ...relay, text: null },
    ]
  return abilities?.relay_problem ? [{ ...relay, text: abilities.relay_problem }] : []
}

/** A server that replies to any working probe is not at fault. */
function ofReference(address: string, { probes }: FaultFacts): Sighting[] {
  const newest = probes
    .filter(
      ({ state, inbox_ok, abilities }) => state === 'connected' && inbox_ok && !abilities?.relay_problem,
    )
    .flatMap(({ selfChecks }) => selfChecks.filter(({ reference }) => reference === address).slice(0, 2))
  if (newest.some(({ returned }) => returned)) return []
  const text = newest.length < 2 ? null : 'It replies to no probe.'
  return [{ kind: 'reference', subject: address, name: `Reference server ${address}`, text }]
}

function ofBackups({ backups }: FaultFacts): Sighting[] {
  if (backups === null || (backups.was_tried && backups.problem === null)) return []
  const text = backups.problem === null ? null : `It failed: ${backups.problem}.`
  return [{ kind: 'backup', subject: '', name: 'Daily backup', text }]
}

function ofDisk({ disk, now_ms }: FaultFacts): Sighting[] {
  if (disk === null) return []
  const part = { kind: 'disk', subject: '', name: 'Disk space' } as const
  const forecast = diskSpace({ disk, now_ms })
  if (forecast?.status === 'warning') return [{ ...part, text: forecast.finding }]
  // The forecast wavers, so the fault ends only with room to spare.
  const cautious = diskSpace({ disk: { ...disk, free_bytes: disk.free_bytes * 0.8 }, now_ms })
  return cautious?.status === 'warning' ? [{ ...part, text: null }] : []
}

const ofReplica = ({ replica }: FaultFacts): Sighting[] =>
  replica?.problem
    ? [
        {
          kind: 'replica',
          subject: '',
          name: 'Read replica',
          text: `It is not used, because ${replica.problem}.`,
        },
      ]
    : []

function ofReportMailbox(facts: FaultFacts): Sighting[] {
  const text = mailboxFault(facts)
  return text === null ? [] : [{ kind: 'report_mailbox', subject: '', name: 'Report mailbox', text }]
}
