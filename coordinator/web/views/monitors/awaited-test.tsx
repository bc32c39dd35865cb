/** On the summary: the test of a change that was just saved, or why a monitor is still pending. */
import type { Incident, Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { AllowHosts } from '../../forms/allow-address.tsx'
import { incidentHref } from '../../links.ts'
import { Reasons } from '../../setup/monitors/first-mail.tsx'
import { hostsOf } from '../../setup/monitors/hosts.ts'
import { Progress } from '../../setup/steps.tsx'
import { useSession } from '../../state/session.tsx'

export function AwaitedTest({ monitor, open }: { monitor: Monitor; open: Incident | undefined }) {
  const { api } = useSession()
  const { id, awaits_test, target } = monitor
  const test = () => api.post(apiUrl('/monitors/:id/test', { id }))
  return (
    <Progress done={false} title={awaits_test ? 'Testing the saved settings…' : 'No test has passed yet'}>
      <Reasons key={id} monitor={monitor} />
      {open !== undefined && (
        <p>
          <a href={incidentHref(open.id)}>Incident {open.code}</a> stays open until the tests pass.
        </p>
      )}
      <AllowHosts hosts={hostsOf(target)} onAllowed={test} />
    </Progress>
  )
}
