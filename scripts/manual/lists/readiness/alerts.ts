import type { ReadinessId } from '../../../../coordinator/core/operations/readiness/ids.ts'
import { daysAhead } from '../../../../coordinator/core/operations/readiness/on-call.ts'

export const aboutAlerts = {
  silent_monitors: `A monitor has gone too long without a passed test or an alert, so there may be an
[outage that nobody was told of](../operation/monitoring.md#outages-that-nobody-was-told-of). Open the
monitor, and check its mail server yourself.`,
  unreached_alerts: `An open outage has not reached everybody who is due. The item fails if the alert has
reached nobody. Correct the contact or the schedule, and the alert is sent at once.`,
  sms_gateways: `Each gateway must have shown that its SMS arrive, unless all alerts use other channels.
[Send a test SMS](../alerts/sms.md#send-a-test-sms) and confirm that it arrived. If the gateway reports an
error, correct the gateway's settings.`,
  operator_phone: `Mailscout must be able to tell you when it fails itself. Add a destination under
**Settings → Alerts about Mailscout**. If SMS is your only channel, confirm a test SMS or answer a drill.`,
  monitors: `There must be a monitor, and every monitor needs an
[escalation policy](../alerts/escalation.md). Without a policy, an outage appears on the dashboard but alerts
nobody. Open each named monitor, and choose who is alerted.`,
  pending_monitors: `A monitor has been pending for over a day, and it sends no alerts until a test has
passed. [Find out why](../operation/troubleshooting.md#a-monitor-stays-pending), or pause the monitor.`,
  policies: `Every step of a policy in use needs a valid phone number or a working destination. Correct the
contacts of the named step, or add another contact to it.`,
  team_alerts: `You have customers, and have not said whether
[your own team](../alerts/escalation.md#one-team-for-many-customers) wants their outages. Either answer ends
this suggestion.`,
  on_call_gaps: `A step of a policy has nobody on call at some time in the next ${daysAhead} days. That is a
warning only if no other step reaches anybody then. Add another step, or an override to the
[schedule](../alerts/escalation.md#on-call-schedules).`,
  contacts: `Every phone that gets alerts must have received a test SMS, or answered an alert or a drill.
Send the test from the checklist, and ask the contact whether it arrived. An invalid number makes the item
fail.`,
  destinations: `A destination [keeps failing](../alerts/channels.md#when-a-destination-fails), is disabled,
or its account is missing or fails: fix the cause, and send a test message. The item also warns of a policy
that alerts only by e-mail, because a mail outage can stop its own alert. Add another channel, such as ntfy.`,
  severe_warnings: `A [severe warning](../alerts/warnings.md#choose-who-gets-warnings), such as lost mail,
would reach nobody under the named policy. Choose **Free channels, or else SMS if severe** there, or give the
first step a free channel. If you chose to send no warnings, the item is only a suggestion.`,
  sms_per_day: `A customer has got more SMS in 24 hours than its service level includes. Alerts are still
sent, and [cost money](../alerts/sms.md#what-sms-cost). Find out why there are so many, or choose a service
level with more SMS.`,
} satisfies Partial<Record<ReadinessId, string>>
