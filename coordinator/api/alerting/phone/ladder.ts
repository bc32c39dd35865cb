/** The escalation ladder on the alert page. A link may be passed on, so it shows no address or error. */
import type { AlertStatus, Ladder, LadderAlert, Rung } from '../../../core/alerting/ladder.ts'
import { channelNames } from '../../../core/notifications/channels.ts'
import { ladderNotes, ownerTitles, rungTitle, statusWords } from '../../../core/text/ladder.ts'
import { readLadders } from '../../../flow/alerting/ladder.ts'
import { withTimeLimit } from '../../../flow/time-limit.ts'
import { type Html, html } from '../../../helpers/html.ts'
import type { ApiContext } from '../../context.ts'
import type { Story } from './story.ts'
import { howLong, time } from './text.ts'

const waitMsMax = 2000

/** Whatever keeps the engine from planning must not keep a person from acknowledging. */
export async function showLadders(context: ApiContext, story: Story): Promise<Html[]> {
  const { is_team, is_operator } = story.link
  const rights = is_team || is_operator ? 'operator' : 'customer'
  try {
    const reading = readLadders(context, { incident: story.stored, rights }, AbortSignal.timeout(waitMsMax))
    const ladders = await withTimeLimit(context.runtime, waitMsMax, reading)
    const visible = ladders.filter(({ owner }) => owner !== 'team' || is_team)
    return renderLadders(visible, story)
  } catch (err) {
    context.logger.error({ err }, 'the alert link page lacks its escalation ladder')
    return [
      html`<h2>Escalation</h2><p class="note">It could not be loaded. Reload the page to try again.</p>`,
    ]
  }
}

const renderLadders = (ladders: readonly Ladder[], story: Story): Html[] =>
  ladders.map((ladder) => {
    const isOwn = ladders.length === 1 && !story.link.is_operator
    const past = [
      ...ladder.taken.map((rung) => ({ at_ms: rung.at_ms, item: takenItem(rung, story) })),
      ...acknowledgementOf(ladder, story),
    ].toSorted((a, b) => a.at_ms - b.at_ms)
    return html`<h2>${isOwn ? 'Escalation' : ownerTitles[ladder.owner]}</h2>
${subjectNote(story)}
<ol class="ladder">${past.map(({ item }) => item)}
${ladder.upcoming.map((rung, index) => upcomingItem(rung, index === 0, story))}</ol>
${ladderNotes(ladder).map((note) => html`<p class="note">${note}</p>`)}`
  })

/** The other incidents of a group may have other policies, or belong to other customers. */
const subjectNote = ({ group, incident }: Story): Html | null =>
  group.length > 1
    ? html`<p class="note">For <bdi>${incident.monitor_name}</bdi> (${incident.code})</p>`
    : null

const who = ({ name, channel }: LadderAlert): Html =>
  html`<bdi>${name ?? 'A removed destination'}</bdi> by ${channelNames[channel]}`

const failures: readonly AlertStatus[] = ['failed', 'unanswered', 'retrying']

const takenLine = (alert: LadderAlert, story: Story): Html =>
  html`<div class="${failures.includes(alert.status) ? 'failed' : ''}">${who(alert)}:
${statusWords[alert.status].toLowerCase()}, ${time(alert.at_ms, story)}</div>`

const takenItem = (rung: Rung, story: Story): Html =>
  html`<li><b>${rungTitle(rung)}</b>${rung.recipients.map((alert) => takenLine(alert, story))}</li>`

function upcomingItem(rung: Rung, isNext: boolean, story: Story): Html {
  const waitMs = rung.at_ms - story.now_ms
  // The page does not update itself, so it also gives the time.
  const when = waitMs < 1000 ? 'now' : `in ${howLong(waitMs)}, at ${time(rung.at_ms, story)}`
  const lines = rung.recipients.map((alert) => html`<div>${who(alert)} ${when}</div>`)
  return html`<li class="planned"><b>${isNext ? 'Next: ' : ''}${rungTitle(rung)}</b>${lines}</li>`
}

/** Only that of the link's own side is named, and never by the id of an API key. */
function acknowledgementOf({ owner, acknowledged }: Ladder, story: Story): { at_ms: number; item: Html }[] {
  if (acknowledged === null) return []
  const { at_ms, by } = acknowledged
  const isNamed = (owner === 'team') === story.link.is_team && !story.acknowledged_by_unnamed_key
  const line = `${isNamed && by !== null ? `${by}, ` : ''}${time(at_ms, story)}`
  return [{ at_ms, item: html`<li><b>Acknowledged</b><div dir="auto">${line}</div></li>` }]
}
