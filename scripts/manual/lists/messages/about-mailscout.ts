/** The keywords that only the operator gets. */
import type { Keyword } from '../../../../coordinator/core/notifications/keywords.ts'
import type { aboutMail } from './about-mail.ts'
import type { KeywordHelp } from './topic.ts'

export const aboutMailscout: Record<Exclude<Keyword, keyof typeof aboutMail>, KeywordHelp> = {
  UNCONFIRMED: {
    getUp: '**Yes**',
    sample:
      'UNCONFIRMED Mail (northwind-traders.example): no results from any probe. Too few usable results. ' +
      'Last OK 03:12 UTC. Ack Code K7QX',
    text: `No probe can test the monitor, or too few healthy probes see its failure. Mail may be down.

      1. Open the incident. Its [cause](#causes) names the probes whose results are missing or unusable.
      2. Open **Probes**, and [repair those probes](../operation/probes.md#when-a-probe-fails).
      3. Click **Test now** on the monitor. If it
         [stays unconfirmed](../operation/troubleshooting.md#a-monitor-is-unconfirmed), send the domain a
         message yourself.

      CONFIRMED OK follows, or the outage is confirmed. Otherwise the customer gets MAYBE DOWN, by default
      within 10 minutes, or NOT WATCHED after an hour. Acknowledging
      [gives you more time](timing.md#unconfirmed-outages).`,
  },
  BLIND: {
    getUp: '**Yes**',
    sample:
      'BLIND 500 or more monitors have unknown status: too few healthy probes. Check the probes and ' +
      'reference servers. Ack Code K7QX',
    text: `Five or more monitors are unconfirmed at once, so Mailscout would miss their outages.

      1. Acknowledge the alert, which covers all of these monitors.
      2. Open **Probes**. If all are offline, check the coordinator's network, DNS name, certificate and
         reverse proxy.
      3. If they are connected, click **Run the checks** on a probe's page. Look for something that they
         share, such as a relay, a mailbox or a resolver.
      4. Check that your [reference servers](../operation/probes.md#reference-servers) reply.

      BLIND OVER follows when at most four monitors are left.`,
  },
  'BLIND OVER': { getUp: 'No', with: 'BLIND' },
  FLEET: {
    getUp: '**Yes**',
    sample:
      'FLEET 120 of 400 mail domains failing at once. Customer alerts held until 03:31 UTC. Check the ' +
      'probes. Ack Code K7QX',
    text: `So many unrelated domains went down that the cause is probably on your side. Customers' alerts are
      [held for three minutes](timing.md#mass-outages), even if you acknowledge.

      1. Open **Incidents**, and compare the causes. DNS failures everywhere point to the probes' resolver,
         and missing replies to their inboxes.
      2. Open **Probes**, and repair any probe that is not healthy.
      3. Send one of the domains a message from an outside account. If it fails too, the outages are real.

      The held alerts then go out, as WAS DOWN for monitors that have recovered. FLEET OVER says that all
      recovered during the hold, so only webhooks were notified.`,
  },
  'FLEET OVER': { getUp: 'No', with: 'FLEET' },
  'NOT REACHED': {
    getUp: '**Yes**',
    sample: 'NOT REACHED Northwind Traders: Mail (northwind-traders.example) and 1 more: nobody is on call',
    text: `There is an outage, and its alert has not reached somebody. You are called only if it reached
      nobody, or if nothing else reaches you.

      1. Tell the people responsible yourself.
      2. If nobody is on call, fill the gap under **Alerts → Schedules**.
      3. Otherwise read the error under **Alerts → Sent alerts**. Correct the contact, or check the
         [SMS gateway](sms.md#send-a-test-sms) and its credit.

      After you correct a contact or schedule, the alert goes out at once. NOT REACHED OVER follows when no
      alert is waiting.`,
  },
  'NOT REACHED OVER': { getUp: 'No', with: 'NOT REACHED' },
  'MAILSCOUT FAULT': {
    getUp: 'If it has a code, or says that an alert is missing',
    sample: 'MAILSCOUT FAULT Probe fra-1: It is offline. 12 monitors lost their quorum. Ack Code K7QX',
    text: `A probe, the backup or [another part](../reference/warnings.md#faults) has stopped working.
      **Incidents → Warnings** says what to do. If the message has a code, the fault leaves some monitors
      unconfirmed, so their outages could be missed. You then get only this message, and no UNCONFIRMED or
      BLIND for those monitors.
      MAILSCOUT FAULT OVER follows a minute after the repair.`,
  },
  'MAILSCOUT FAULT OVER': { getUp: 'No', with: 'MAILSCOUT FAULT' },
  'MAILSCOUT DOWN': {
    getUp: '**Yes**',
    sample: 'MAILSCOUT DOWN scout-1 since 03:12 UTC: its database is unavailable. It cannot send alerts',
    text: `A coordinator [cannot work](../operation/monitoring.md#alerts-when-a-coordinator-cannot-work). Log
      in to that host, read the coordinator's log, and run \`sudo mailscout doctor\`. If the message ends with
      "An outage may go unreported", alerts still go out, but Mailscout has stopped checking itself. MAILSCOUT
      UP follows the repair. A push message that ends its title with "is silent" is the
      [dead-host alert](../operation/monitoring.md#the-dead-host-alert): check the host and its network.`,
  },
  'MAILSCOUT UP': { getUp: 'No', with: 'MAILSCOUT DOWN' },
  'MAILSCOUT WAS DOWN': {
    getUp: 'No',
    sample: 'MAILSCOUT WAS DOWN for 2 h 10 min from 03:12 UTC. 3 monitors went untested',
    text: `Mailscout was not running for [over five minutes](../operation/monitoring.md#after-an-absence),
      and now runs again. If you did not stop it, look for the cause in the host's log.`,
  },
  'PROBE REJECTED': {
    getUp: 'No',
    sample: 'PROBE REJECTED fra-1: 14 domains reject its mail. Check blocklists, reverse DNS and SPF',
    text: `Many servers reject a probe, so Mailscout disregards those rejections. Ask the blocklist in their
      responses for removal, and click **Run the checks** on the probe's page. CLEARED follows.`,
  },
  'PROBE LISTED': {
    getUp: 'No',
    sample: 'PROBE LISTED fra-1: 192.0.2.7 is listed on bl.example, which answers 127.0.0.2. Ask for removal',
    text: `Servers that use this blocklist will reject the probe. Ask for removal on the list's website.
      CLEARED follows.`,
  },
  'RELAY CAP': {
    getUp: 'No, but outages may be missed',
    sample: 'RELAY CAP fra-1: over 60 messages an hour, tests are skipped for Northwind Traders',
    text: `A probe skips a customer's tests to stay within its
      [sending limit](../operation/sending.md#sending-limits), and you get no UNCONFIRMED for them. Use longer
      intervals, or raise the cap. CLEARED follows after a day without a skipped test.`,
  },
  'SMS LIMIT': {
    getUp: 'No',
    sample: 'SMS LIMIT Northwind Traders: 21 in 24 h, basic allows 20. Alerts are still sent. Code K7QX',
    text: `A customer has had [more SMS than its service level allows](sms.md#what-sms-cost). Look for an
      unstable monitor, or an alert that nobody acknowledges. CLEARED follows once the last 24 hours are
      within the limit.`,
  },
}
