/** Adds the check of a domain to monitors that only check fixed hosts. */
import type { Monitor } from '../../api/resources.ts'
import { ActionError } from '../../parts/panel.tsx'
import { useAction } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { discover, failure } from './discover.ts'

/** The new monitor alerts the same people as `beside`, and joins its mail system. */
export function WatchDomain({ domain, beside }: { domain: string; beside: Monitor }) {
  const { api, dispatch, reload } = useSession()
  const [doing, watch] = useAction(async () => {
    const { proposals, advice } = await discover(api, { subject: domain })
    const proposal = proposals.find(({ role }) => role === 'domain')
    if (proposal === undefined)
      throw failure(advice.find(({ code }) => code === 'no_mx')?.text ?? `${domain} has no MX record`)
    const { customer_id, mail_system_id, escalation_policy_id } = beside
    const body = { ...proposal.monitor, customer_id, mail_system_id, escalation_policy_id }
    dispatch({ type: 'monitors_loaded', monitors: [await api.post('/monitors', body)] })
    reload()
  })
  return (
    <div class="actions path-offer">
      <button type="button" class="button" aria-disabled={doing.state === 'busy'} onClick={watch}>
        Watch the domain
      </button>
      <p class="quiet" role="status">
        {doing.state === 'busy'
          ? 'Looking it up. This takes up to 20 seconds…'
          : `Nobody is alerted if the MX records of ${domain} vanish.`}
      </p>
      <ActionError of={[doing]} />
    </div>
  )
}
