/** What both the table and a probe's page show. */

import { Fragment } from 'preact'
import type { ProbeSummary } from '../../../contract/fleet/probe-summaries.ts'
import { several } from '../../../core/text/numbers.ts'
import { asSentence } from '../../api/problem.ts'
import { probeHref } from '../../links.ts'
import { Dialog } from '../../parts/dialog.tsx'
import { Age, Moment } from '../../parts/time.tsx'
import { HostCommands } from '../../setup/probes/install.tsx'
import { hasSeveralProbes } from '../../state/probe-summaries.ts'
import { useSession } from '../../state/session.tsx'
import { passRateNote, sharedText } from './text.ts'

export type OfProbe = { probe: ProbeSummary }

export function Reasons({ probe, hasRemedies = false }: OfProbe & { hasRemedies?: boolean }) {
  const quotas = useSession().state.probes?.get(probe.id)?.warnings ?? []
  // Without its remedy, that problem would only repeat the status.
  const reasons = probe.reasons.filter(
    ({ code }) => hasRemedies || code !== 'offline' || probe.status !== 'offline',
  )
  return (
    <>
      {probe.status === 'drained' && (
        <p>
          Until <Moment time={probe.drained_until} />
        </p>
      )}
      {reasons.map(({ text, consequence, remedy, since }) =>
        hasRemedies ? (
          <div key={text}>
            <p>
              {asSentence(text)} <strong>{remedy}</strong>
            </p>
            <p class="quiet small">
              {consequence}{' '}
              {since !== null && probe.status !== 'offline' && (
                <>
                  Noticed <Age time={since} />.
                </>
              )}
            </p>
          </div>
        ) : (
          <p key={text}>{text}</p>
        ),
      )}
      {probe.status === 'offline' && probe.last_seen_at !== null && (
        <p>
          Last seen <Age time={probe.last_seen_at} />.
        </p>
      )}
      {quotas.map(({ text }) => (
        <p key={text} class="tone-warn strong">
          {text}
        </p>
      ))}
    </>
  )
}

/** More than `namesMax` probes are counted instead of named. */
export function Shared({ probe, namesMax = Number.POSITIVE_INFINITY }: OfProbe & { namesMax?: number }) {
  const { probes } = useSession().state
  const link = (id: string, index: number) => (
    <Fragment key={id}>
      {index > 0 && ', '}
      <a href={probeHref(id)}>{probes?.get(id)?.name ?? 'a new probe'}</a>
    </Fragment>
  )
  return (probe.location?.shared ?? []).map((shared) => (
    <p key={shared.trait} class="quiet">
      {sharedText(shared)}{' '}
      {shared.probe_ids.length > namesMax
        ? several(shared.probe_ids.length, 'other')
        : shared.probe_ids.map(link)}
    </p>
  ))
}

export const PassRateNote = ({ probe }: OfProbe) =>
  passRateNote(probe.last_day, hasSeveralProbes(useSession().state))

/** A probe that is refused for its version is running, so its host needs no replacement. */
export const mayBeGone = ({ status, reasons }: OfProbe['probe']): boolean =>
  status === 'offline' && !reasons.some(({ code }) => code === 'too_old')

export function UpgradeButton({ probe }: OfProbe) {
  const known = useSession().state.probes?.get(probe.id)
  if (known === undefined) return null
  return (
    <Dialog button="Upgrade" title={`Upgrade ${probe.name}`}>
      {(close) => (
        <>
          <HostCommands probe={known} />
          <div class="actions">
            <button type="button" class="button" onClick={close}>
              Close
            </button>
          </div>
        </>
      )}
    </Dialog>
  )
}
