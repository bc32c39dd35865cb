/** The keywords that a customer's contacts get. */
import type { Keyword } from '../../../../coordinator/core/notifications/keywords.ts'
import type { KeywordHelp } from './topic.ts'

const mail = 'Mail (northwind-traders.example)'
const refused = 'connection refused by mx.northwind-traders.example'

export const aboutMail = {
  DOWN: {
    getUp: '**Yes**',
    sample:
      'DOWN 5 monitors at mx.hosting.example: acme.example and 4 more. Cause: connection refused. ' +
      'Ack Code K7QX https://scout.example.com/a/k3J9wQ2vXb7R',
    text: `An outage is confirmed. Monitors that fail together [share a message](timing.md#groups), as here.

      1. [Acknowledge](incidents.md#acknowledge-an-alert), so that the next person is not woken.
      2. Look up the [cause](#causes).
      3. Open the incident. It has a command that finds the test message in your mail log.

      UP follows by itself after the repair.`,
  },
  'MAYBE DOWN': {
    getUp: '**Yes**',
    sample: `MAYBE DOWN ${mail}: ${refused}. Seen by 2 of 3 locations. Last OK 03:12 UTC. Ack Code K7QX`,
    text: `Tests fail and none passes, but too few healthy probes are left to
      [confirm the outage](timing.md#unconfirmed-outages). The server may also be rejecting the only probe.

      1. Acknowledge the alert.
      2. From an outside account, such as your private one, send a message to the domain, and reply to it.
      3. If either message is missing, this is an outage: look up the [cause](#causes).
      4. If both arrive, check whether your firewall or filter
         [blocks the probes](../testing/allowlisting.md). Then tell whoever runs Mailscout, or follow
         UNCONFIRMED if that is you.

      The alert escalates like an outage, and UP follows when tests pass.`,
  },
  UNSTABLE: {
    getUp: '**Yes**',
    sample:
      `UNSTABLE ${mail}: connection refused. Seen by 2 of 3 locations. Down again, no UP before 03:31 UTC. ` +
      'Last OK 03:12 UTC. Ack Code K7QX',
    text: `The monitor is down for the [third time within an hour](timing.md#flapping). Look for a service
      that keeps restarting, or an overloaded server. UP follows after 15 minutes of passing tests, and DOWN
      if one outage lasts 15 minutes.`,
  },
  'STILL DOWN': {
    getUp: 'If nobody is working on it',
    sample: `STILL DOWN ${mail}: ${refused}. Acknowledged by Night shift. Last OK 03:12 UTC. Code K7QX`,
    text: `An acknowledged outage goes on, or only some monitors of a group have recovered. Check that
      somebody is still working on it.`,
  },
  DIAGNOSIS: {
    getUp: 'No',
    sample: null,
    text: `Mailscout has found a more exact [cause](#causes) for an outage that you were alerted to. This
      message never comes by SMS, call or PagerDuty.`,
  },
  UP: {
    getUp: 'No',
    sample:
      `UP ${mail} since 03:40 UTC, after at most 28 min. Mail OK from: Frankfurt, Singapore, Toronto. ` +
      'Code K7QX',
    text: `The outage is over, and there is nothing to close. The message says so if mail came late, or may
      still come.`,
  },
  SLOW: {
    getUp: 'If the delay matters',
    sample: `SLOW ${mail}: Mail arrives, but takes 7 min. Last OK 03:12 UTC. Code K7QX`,
    text: `Mail that [Quick](timing.md#quick-and-classic) reported as missing is only late, so the incident is
      resolved. Look at the queue and the content filter. Meanwhile, lost mail takes longer to detect. UP
      follows if the delay ends within a day.`,
  },
  'WAS DOWN': {
    getUp: 'No',
    sample: `WAS DOWN ${mail}: ${refused}. Over after at most 28 min, began after 03:12 UTC. Code K7QX`,
    text: `An outage is over, and you may have got no alert about it. In the morning, read the incident's
      timeline to see why. Nothing follows.`,
  },
  CLOSED: {
    getUp: 'If you did not expect it',
    sample: `CLOSED ${mail} at 03:40 UTC: closed manually. Code K7QX`,
    text: `Somebody closed the incident, paused or deleted the monitor, changed its target, or replaced the
      root key. **Mail may still be failing**, so ask that person. UP OR CLOSED says that some monitors of a
      group have recovered, and names the others as \`closed\`.`,
  },
  'UP OR CLOSED': { getUp: 'If you did not expect it', with: 'CLOSED' },
  'NOT WATCHED': {
    getUp: 'If you cannot risk a missed outage',
    sample:
      `NOT WATCHED ${mail} and 12 more: we cannot tell whether mail works. Last OK 03:12 UTC. ` +
      'We are working on it. Code K7QX',
    text: `For an hour, Mailscout has not been able to tell whether your mail works. You might miss an outage.

      1. Send a message to the domain from an outside account, and reply to it.
      2. Open the incident, and look up its [cause](#causes). Expired OAuth credentials or a blocked probe are
         yours to repair.
      3. Leave other causes to whoever runs Mailscout, or follow UNCONFIRMED if that is you.

      CONFIRMED OK follows when tests pass, or DOWN if there is an outage.`,
  },
  'CONFIRMED OK': {
    getUp: 'No',
    sample: `CONFIRMED OK ${mail} at 03:40 UTC: enough probes are reporting, mail is working. Code K7QX`,
    text: `The status is known again, and there is no outage. The message names any locations that still
      fail.`,
  },
  WARNING: {
    getUp: 'If mail is lost or rejected',
    sample: `WARNING ${mail}: no SPF record. Outgoing mail may be rejected`,
    text: `Something needs repair, but it is not an outage. Open **Incidents → Warnings**, or look up the
      [kind of warning](../reference/warnings.md). A warning that escalates has no code, so acknowledge it in
      the dashboard. CLEARED follows, and says whether the problem was resolved or is not checked any more.`,
  },
  CLEARED: { getUp: 'No', with: 'WARNING' },
  FAILING: {
    getUp: 'No',
    sample: 'FAILING Slack of Support: alerts do not reach it: "404 no_service"',
    text: `Messages to another destination, such as a Slack channel, keep failing. DISABLED means that
      its provider reports it as gone, so Mailscout has stopped trying.
      [Repair the destination](channels.md#when-a-destination-fails), and send it a test. CLEARED follows.`,
  },
  DISABLED: { getUp: 'No', with: 'FAILING' },
  TEST: {
    getUp: 'No',
    sample: 'TEST alert for Mail on call: this is only a drill. Ack Code 5M2P',
    text: `This is a requested test, the monthly test or a [drill](escalation.md#rehearse-with-a-drill).
      Acknowledge a drill, or it goes on to the next person.`,
  },
  ACKNOWLEDGED: {
    getUp: 'No',
    sample: `ACKNOWLEDGED ${mail} and 2 more. Code K7QX. Still open: Office IMAP. Send ACK M3PA`,
    text: `By SMS, this answers [your reply](sms.md#replies), and names any alert that is still open. On other
      channels, it says who has taken the incident. ALREADY ACKNOWLEDGED means that it was taken before your
      reply.`,
  },
  'ALREADY ACKNOWLEDGED': { getUp: 'No', with: 'ACKNOWLEDGED' },
  'NOTHING ACKNOWLEDGED': {
    getUp: 'If the alert calls for it',
    sample: 'NOTHING ACKNOWLEDGED: your reply was not understood. Open: Mail. Send ACK K7QX',
    text: 'Your reply stopped no escalation. Send what the message asks for, or open the link in the alert.',
  },
} satisfies Partial<Record<Keyword, KeywordHelp>>
