/** On the summary: the test of a change that was just saved, or why a monitor is still pending. */
import type { Incident, Monitor } from '../../api/resources.ts'
import { incidentHref } from '../../links.ts'
import { AllowItsHosts, Reasons } from '../../setup/monitors/first-mail.tsx'
import { Progress } from '../../setup/steps.tsx'

export function AwaitedTest({ monitor, open }: { monitor: Monitor; open: Incident | undefined }) {
  const { id, awaits_test } = monitor
  return (
    <Progress done={false} title={awaits_test ? 'Testing the saved settings…' : 'No test has passed yet'}>
      <Reasons key={id} monitor={monitor} />
      {open !== undefined && (
        <p>
          <a href={incidentHref(open.id)}>Incident {open.code}</a> stays open until the tests pass.
        </p>
      )}
      <AllowItsHosts monitor={monitor} />
    </Progress>
  )
}
