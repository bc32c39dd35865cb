import { formatDuration } from '../../../../common/durations.ts'
import { clockOffsetMsMax } from '../../../../coordinator/core/fleet/probe-problems/list.ts'
import { selfCheckDomainsMin } from '../../../../coordinator/core/monitors/time-to-alert/time-to-alert.ts'
import { failuresMin } from '../../../../coordinator/core/operations/readiness/blocklists.ts'
import type { ReadinessId } from '../../../../coordinator/core/operations/readiness/ids.ts'

export const aboutProbes = {
  built_in_probe: `The probe inside \`mailscout serve\` must not have stopped with an error. If it has, the
item quotes the error and says how to fix it.`,
  independent_probes: `An outage can be confirmed only if as many independent locations are connected as the
highest quorum needs. Reconnect the missing probes, or [add a probe](../operation/probes.md) in another region
and network. While every quorum is 1, a second location is at most a suggestion.`,
  offline_probes: `An enrolled probe is not connected.
[Reconnect it](../operation/troubleshooting.md#a-probe-cannot-connect),
[take it out of service](../operation/probes.md#service-a-probe) or
[retire it](../operation/probes.md#retire-a-probe). This item warns, but never fails.`,
  impaired_probes: `A probe has a problem that no other item covers, such as a full disk. Follow the advice on
the probe's page, and see [When a probe fails](../operation/probes.md#when-a-probe-fails).`,
  spare_locations: `This suggestion names each probe whose loss would take monitors below their quorum. While
such a probe is away, an outage gives at most [\`MAYBE DOWN\`](../alerts/messages.md#maybe-down). Add a probe
in another region and network that can run the same tests.`,
  outgoing_mail: `The probes must be able to send test messages, on port 25 or through a relay. Otherwise
round trips and mailbox checks cannot run there. Unblock the port, or set up or repair the
[relay](../operation/sending.md#send-through-a-relay).`,
  relay_cap: `A customer's monitors need more messages than a probe's relay may send for it in an hour. The
item fails once tests are skipped. Test less often, or
[raise the cap](../operation/sending.md#sending-limits).`,
  references: `After a failed test, a probe checks its own mail against other probes or a
[reference server](../operation/probes.md#reference-servers). If it cannot, outages may stay unconfirmed. Let
the probes reach each other on port 25, or add or repair a reference server. If you monitor
${selfCheckDomainsMin} or more domains, the item warns instead of failing, because a test that passes
at another domain also shows that the probe works.`,
  return_domains: `Some responders do not reply to a probe, or have not yet. A responder knows only the
domains that it was installed with. Install it again, or add the domain to \`return_domains\` in its
[\`responder.json\`](responder.md). The probe then
[joins the monitor](../operation/probes.md#use-a-new-location) by itself.`,
  new_locations: `A probe has failed its [trial](../operation/probes.md#use-a-new-location) of some
monitors, or its mail account has no room for them. It has no vote on them. The item names the reason. To do
without that location, set the monitor's **Locations**.`,
  forward_mailbox: `Monitors of the type Forward need a
[forward mailbox](../testing/forward.md#the-forward-mailbox) that the probes can read. Until it works, missing
forwards cause no alert. Set it up or correct it under **Settings → Forward mailbox**.`,
  inboxes: `A connected probe cannot receive the replies to its test messages. Check the MX record and port 25
of its return domain, or the login of its mailbox.
[Set up how a probe sends test messages](../operation/sending.md) explains both kinds of inbox.`,
  rejected_probes: `Many domains reject a probe's test messages. The monitors show each server's response. Run
\`mailscout doctor\` on the probe's host, and correct the [DNS records](../operation/sending.md) that it
names.`,
  listed_probes: `A probe's address is on one of your [blocklists](../testing/deliverability.md#blocklists),
so mail servers may reject its tests. Ask the list to remove the address, or let the probe send through a
relay.`,
  blocklists: `A [blocklist](../testing/deliverability.md#blocklists) has been unusable ${failuresMin} times
in a row, and no location gets an answer from it. Listings on it go unnoticed. Fix the cause that the item
gives, or remove the list under **Settings**.`,
  clocks: `A connected probe's clock is more than ${formatDuration(clockOffsetMsMax)} off. Run
\`timedatectl set-ntp true\` on its host.`,
  provider_limits: `The tests send or receive more messages than
[Google or Microsoft allows](mail-systems.md#provider-limits) for an account. Past its limit, a monitored
mailbox looks like an outage, and a probe's account stops its tests. Mailscout
[lengthens the intervals](../alerts/timing.md#sending-limits) that nobody has set, and the item also warns
of that. Lengthen the intervals that you have set, or use an account with a higher limit.`,
} satisfies Partial<Record<ReadinessId, string>>
