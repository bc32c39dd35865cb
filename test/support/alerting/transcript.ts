/**
 * The commands of an alerting transcript. They set up the scenario, open and close incidents, advance time,
 * and report who was notified.
 */

import type { ClockedDatabase } from '../database/clock.ts'
import { asTold, check, type Line, oneOf, type Step, secondsOf, type Transcript } from '../transcript.ts'
import type { PolicySetting, Span } from './scene.ts'
import { AlertStory, decided, type Setting, type Way } from './story.ts'

type Scene = {
  own: ClockedDatabase
  setting: Omit<Setting, 'wayOf'>
  policy: PolicySetting
  rota: (Span & { who: string })[]
  ways: (Span & { name: string; way: Way; who: string[] | undefined })[]
  story: AlertStory | null
}

/** Plays one story with the policy of a customer or of the team, and returns the output of each step. */
export async function playAlertTranscript(
  own: ClockedDatabase,
  { steps }: Transcript,
  is_team = false,
): Promise<Map<Step, string[]>> {
  const setting = {
    is_team,
    monitors: ['m1'],
    watched: 1,
    system: [],
    server: [],
    maintenance: [],
    has_operator: true,
    shows_texts: false,
  }
  const policy = { steps: [{ after_s: 0, who: 'Alice' }], repeat: 0, remind_s: null }
  const scene: Scene = { own, setting, policy, rota: [], ways: [], story: null }
  const told = new Map<Step, string[]>()
  for (const step of steps) {
    const play = directives[step.directive]
    if (play === undefined) throw new Error(`${step.at}: no directive is called ${step.directive}`)
    const lines = await play(scene, step)
    if ((lines === undefined) !== (step.expected === null)) {
      throw new Error(
        `${step.at}: ${step.directive} ${lines === undefined ? 'tells nothing' : 'needs ---- and what it tells'}`,
      )
    }
    if (lines !== undefined) told.set(step, asTold(lines))
  }
  return told
}

const directives: Record<string, (scene: Scene, line: Line) => Promise<string[] | undefined>> = {
  /**
   * `fleet m1 m2 m3 watched=40`: these monitors, each with a mail domain of its own, out of 40 watched
   * domains.
   */
  async fleet({ setting }, line) {
    check(line, null, ['watched'])
    setting.monitors = line.words
    setting.watched = Number(line.options.watched?.[0] ?? line.words.length)
    return undefined
  },
  /** `system m1 m2`: these belong to one mail system. */
  async system({ setting }, line) {
    setting.system = line.words
    return undefined
  },
  /** `server m1 m2`: these fail at one server. */
  async server({ setting }, line) {
    setting.server = line.words
    return undefined
  },
  /** `texts`: show the full text of messages. */
  async texts({ setting }) {
    setting.shows_texts = true
    return undefined
  },
  /**
   * `policy Alice rota after=(0:00,10:00) repeat=1 remind=30:00`: one step for each name. `repeat=always`:
   * until acknowledged. After the start it changes the policy.
   */
  async policy(scene, line) {
    check(line, null, ['after', 'repeat', 'remind'])
    const { after = [], repeat: [repeat = '0'] = [], remind } = line.options
    scene.policy = {
      steps: line.words.map((who, index) => ({ who, after_s: secondsOf(line, after[index] ?? '0:00') })),
      repeat: repeat === 'always' ? repeat : Number(repeat),
      remind_s: remind === undefined ? null : secondsOf(line, remind[0]),
    }
    await scene.story?.scene.setPolicy(scene.policy)
    return undefined
  },
  /** `shift Alice from=0:00 to=30:00`: adds to the rota, which is empty at first. */
  async shift({ rota, story }, line) {
    check(line, null, ['from', 'to'])
    rota.push({ who: line.words[0] ?? '', ...spanOf(line) })
    await story?.scene.setRota(rota)
    return undefined
  },
  /** `number Alice`: corrects Alice's phone number. */
  async number(scene, line) {
    await (await begun(scene)).scene.correctNumber(line.words[0] ?? '')
    return undefined
  },
  /** `reply Alice`: Alice acknowledges her last message by SMS. */
  async reply(scene, line) {
    await (await begun(scene)).reply(line.words[0] ?? '')
    return undefined
  },
  /** `operator none`: the operator has no phone. */
  async operator({ setting }, line) {
    check(line, ['none'], [])
    setting.has_operator = false
    return undefined
  },
  /** `gateway first silent from=0:00 to=10:00 for=Alice`. Otherwise both accept everything. */
  async gateway({ ways }, line) {
    check(line, null, ['from', 'to', 'for'])
    const [name = '', way] = line.words
    ways.push({
      name,
      who: line.options.for,
      way: oneOf(line, way, ['takes', 'queues', 'silent', 'away', 'refuses']),
      ...spanOf(line),
    })
    return undefined
  },
  /** `maintenance from=0:00 to=30:00`, of all monitors. */
  async maintenance({ setting }, line) {
    check(line, [], ['from', 'to'])
    setting.maintenance = [...setting.maintenance, spanOf(line)]
    return undefined
  },
  /**
   * `now down m1 m2`: applies an evaluation result or a user action (`acknowledged`, or `put_off` by the
   * operator). `witnessed`: unconfirmed, but corroborated by a quorum; `seen` and `unseen` start and end
   * that.
   */
  async now(scene, line) {
    check(line, null, [])
    const [what, ...names] = line.words
    for (const name of names) await (await begun(scene)).does(oneOf(line, what, decided), name)
    return undefined
  },
  /** `flaps m1 m2`: two outages of a minute, at 0:00 and 2:00. The story goes on at 4:00. */
  async flaps(scene, line) {
    const story = await begun(scene)
    for (const [minute, what] of (['down', 'resolved', 'down', 'resolved'] as const).entries()) {
      for (const name of line.words) await story.does(what, name)
      await story.until((minute + 1) * 60)
    }
    return undefined
  },
  /** `skip 9:00`: time passes, and what happens is not shown. */
  async skip(scene, line) {
    await (await begun(scene)).until(secondsOf(line, line.words[0]))
    return undefined
  },
  /** `until 40:30`: time passes. */
  async until(scene, line) {
    check(line, null, [])
    return await (await begun(scene)).until(secondsOf(line, line.words[0]))
  },
}

async function begun(scene: Scene): Promise<AlertStory> {
  if (scene.story !== null) return scene.story
  const wayOf = (gateway: string, at: number, person: string): Way =>
    scene.ways.findLast(
      ({ name, from, to, who }) =>
        name === gateway && at >= from && at < to && (who?.includes(person) ?? true),
    )?.way ?? 'takes'
  scene.story = await new AlertStory(scene.own, { ...scene.setting, wayOf }).begin()
  await scene.story.scene.setPolicy(scene.policy)
  if (scene.rota.length > 0) await scene.story.scene.setRota(scene.rota)
  return scene.story
}

function spanOf(line: Line): Span {
  const { from, to } = line.options
  return {
    from: from === undefined ? 0 : secondsOf(line, from[0]),
    to: to === undefined ? Number.POSITIVE_INFINITY : secondsOf(line, to[0]),
  }
}
