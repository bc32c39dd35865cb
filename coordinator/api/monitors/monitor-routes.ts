/** The routes to a monitor's target, and notices of what nobody is paged for. */
import { type Static, Type } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { outcomes } from '../../../common/wire/results.ts'
import { field, oneOf, orNull, ProbeId, Text, Time } from '../../contract/schemas.ts'
import { urgencies } from '../../core/certificates.ts'
import { blockedNotice } from '../../core/judgement/blocked.ts'
import { junkNotice } from '../../core/junk-returns.ts'
import { routeNotice, standingOf } from '../../core/mail-routes.ts'
import type { BlockRow } from '../../store/monitors/blocks.ts'
import type { JunkRow } from '../../store/monitors/junk-returns.ts'
import type { RouteRow } from '../../store/monitors/mail-routes.ts'
import { at, isoOrNull } from '../views.ts'

export const Notice = Type.Object({
  kind: field(
    oneOf('sender_blocked', 'route_failing', 'filed_as_junk', 'certificate_expires', 'near_limit'),
    '`sender_blocked`: the mail server refuses the address of a probe by policy. The notice ends when a ' +
      'test from there passes. `route_failing`: one of `routes` fails. It ends when mail passes there. ' +
      '`filed_as_junk`: mail comes back to a probe, but into the folder for junk. It ends when one comes ' +
      'back in its place. `certificate_expires`: a quarter of its time is left, or 21 days. `near_limit`: ' +
      'the mailbox holds more than `warn` of a limit',
    'route_failing',
  ),
  urgency: field(
    oneOf(...urgencies),
    'How soon somebody should look into it. A certificate is `high` for its last 3 days, and `highest` on ' +
      'its last',
    'normal',
  ),
  probe_id: ProbeId,
  region: field(Text, 'The region of the probe', 'us-east-1'),
  since: field(Time, 'Since when', at('09:02:17.500')),
  text: field(
    Text,
    'What was seen, in the words of the mail server, and what to do',
    'mx2.acme.example over IPv4 has not taken mail since 09:02 UTC 23 Nov, last tried from us-east-1: ' +
      '454 4.7.1 Relay access denied; mail still arrives by other routes',
  ),
})

export const Route = Type.Object({
  mx: field(Text, 'The mail server', 'mx.acme.example'),
  family: field(oneOf('ipv4', 'ipv6'), 'Whether it is reached over IPv4 or IPv6', 'ipv4'),
  standing: field(
    oneOf('ok', 'failing', 'unknown'),
    '`failing`: the last two surveys lost mail there, or had it refused. `unknown`: no survey of the ' +
      'last hours tells anything. There was none, or the probe has no such address family, is refused by ' +
      'policy or greylisted',
    'ok',
  ),
  failing_since: field(orNull(Time), 'Since when it has failed; null: it does not fail', null),
  tested_at: field(Time, 'When it was last tested', at('15:02:11.340')),
  passed_at: field(orNull(Time), 'When mail last passed there; null: never', at('15:02:11.340')),
  outcome: field(
    Type.Union([oneOf(...outcomes), Type.Null()]),
    'How the newest test that tells something ended; null: there is none',
    'ok',
  ),
  words: field(orNull(Text), 'What the mail server said in that test; null: nothing of note', null),
})

export const blockNotice = (block: BlockRow): Static<typeof Notice> => ({
  kind: 'sender_blocked',
  urgency: 'normal',
  probe_id: block.probe_id,
  region: block.region,
  since: isoTime(block.since_ms),
  text: blockedNotice(block),
})

export const filedAsJunk = ({
  probe_id,
  region,
  return_address,
  since_ms,
}: JunkRow): Static<typeof Notice> => ({
  kind: 'filed_as_junk',
  urgency: 'normal',
  probe_id,
  region,
  since: isoTime(since_ms),
  text: junkNotice(return_address),
})

/** `arrives`: mail still gets there by other routes. */
export function failingRoutes(
  routes: readonly RouteRow[],
  nowMs: number,
  arrives: boolean,
): Static<typeof Notice>[] {
  return routes.flatMap((route) => {
    const { failing_since_ms: since_ms, probe_id, region, outcome } = route
    if (standingOf(route, nowMs) !== 'failing' || since_ms === null) return []
    if (probe_id === null || region === null || outcome === null) return []
    const text = routeNotice({ ...route, since_ms, region, outcome }, arrives)
    const what = { kind: 'route_failing', urgency: 'normal' } as const
    return [{ ...what, probe_id, region, since: isoTime(since_ms), text }]
  })
}

export function showRoute(route: RouteRow, nowMs: number): Static<typeof Route> {
  const { mx, family, tested_ms, passed_ms, failing_since_ms, outcome, words } = route
  const standing = standingOf(route, nowMs)
  return {
    mx,
    family,
    standing,
    failing_since: standing === 'failing' ? isoOrNull(failing_since_ms) : null,
    tested_at: isoTime(tested_ms),
    passed_at: isoOrNull(passed_ms),
    outcome,
    words,
  }
}
