/** The checkbox in the responder's guide that creates a reporter, whose flag then joins the command. */
import { useEffect, useRef, useState } from 'preact/hooks'
import { whoCanReport } from '../../core/reporters/address.ts'
import { ApiError } from '../api/problem.ts'
import type { Monitor } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { storedInTab } from '../browser.ts'
import { valueAt } from '../forms/values.ts'
import { ActionError } from '../parts/panel.tsx'
import { useAction, useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { AddressLimit } from './install.tsx'

/** `flag` is null if the response with the token was lost. */
type Offered = { id: string; flag: string | null; owner: string | null; publicUrl: string }

const nullIfGone = (error: unknown): Promise<null> =>
  error instanceof ApiError && error.status === 404 ? Promise.resolve(null) : Promise.reject(error)

const serverNameOf = (monitor: Monitor): string =>
  String(valueAt(monitor, 'target.address')).replace(/.*@/, '').slice(0, 120)

/**
 * The tab remembers the reporter until it has reported, so a reload neither creates another nor invalidates a
 * copied command. `isForAll`: the command is for every domain of the server, whichever customer has it.
 */
export function useReporterOffer(monitor: Monitor, isForAll: boolean) {
  const { api, me, publicUrl, reload } = useSession()
  const item = `reporter.${me.key_id}.${monitor.id}`
  const owner = isForAll && me.scope === 'operator' ? null : monitor.customer_id
  const [offered, setOffered] = useState<Offered | null>(null)
  const keep = (next: Offered | null) => {
    storedInTab.write(item, next && JSON.stringify(next))
    setOffered(next)
  }
  const isUnused = async ({ id }: Offered) => {
    const reporter = await api.get(apiUrl('/reporters/:id', { id })).catch(nullIfGone)
    return reporter !== null && reporter.reported_at === null
  }
  useLoad(async () => {
    const stored: Offered | null = JSON.parse(storedInTab.read(item) ?? 'null')
    if (stored !== null) keep((await isUnused(stored)) ? stored : null)
  }, item)
  const fits = offered?.flag != null && offered.owner === owner && offered.publicUrl === publicUrl
  const [doing, toggle] = useAction(async () => {
    if (offered !== null && (await isUnused(offered)))
      await api.send('DELETE', apiUrl('/reporters/:id', { id: offered.id }))
    keep(null)
    if (fits) return
    const body = { name: serverNameOf(monitor), customer_id: owner }
    const { id, install_flag: flag } = await api.post('/reporters', body)
    keep({ id, flag, owner, publicUrl })
    // The first reporter changes the navigation.
    reload()
  })
  // Another owner or URL takes another token, and the box must stay ticked.
  const didFit = useRef(false)
  useEffect(() => {
    if (didFit.current && offered !== null && !fits && whoCanReport(publicUrl) !== 'nobody') toggle()
    didFit.current = fits
  }, [fits])
  return { flag: fits ? offered.flag : null, doing, toggle }
}

export function ReporterOffer({ offer }: { offer: ReturnType<typeof useReporterOffer> }) {
  const { flag, doing, toggle } = offer
  return (
    <>
      {whoCanReport(useSession().publicUrl) !== 'nobody' && (
        <label class="check">
          <input type="checkbox" checked={flag !== null} onChange={toggle} />
          Add the reporter, so that alerts say where mail is stuck
        </label>
      )}
      {flag !== null && (
        <p class="quiet">
          It posts queue figures every minute, without addresses or subjects of other mail. The command now
          contains its token.
        </p>
      )}
      <AddressLimit />
      <ActionError of={[doing]} />
    </>
  )
}
