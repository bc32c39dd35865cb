/** Follow-up tests, with one fault at a time in an otherwise healthy world. */
import { describe, expect, test } from 'vitest'
import { hourMs, minuteMs } from '../../common/durations.ts'
import type { MonitorRules } from '../../coordinator/core/evaluation/evidence.ts'
import { detectionBoundS } from '../../coordinator/core/monitors/time-to-alert/detection-bound.ts'
import { sampleTimes } from '../support/samples/sample-settings.ts'
import { Random } from './random.ts'
import { restMs } from './run.ts'
import type { MailFault, Trouble, WorldSetting } from './setting.ts'
import { promptWorld } from './sweep.ts'
import { firstSlotMs, World } from './world.ts'

const quick = { ...sampleTimes, mode: 'seed', overdue_s: 30 } as const
const alone: MonitorRules = { ...quick, vantages: 1, quorum: 1, period_s: 300 }
const three: MonitorRules = { ...quick, vantages: 3, quorum: 2 }
const gatewayS = 20
const { startMs } = promptWorld(alone)
/** The time of a scheduled test at the first location. */
const slotMs = startMs + firstSlotMs + hourMs

function play(rules: MonitorRules, troubles: Trouble[], more: Partial<WorldSetting> = {}) {
  const setting = { ...promptWorld(rules), ...more }
  const causes: string[] = []
  const log = (line: string) => causes.push(/ begins (\w+) /.exec(line)?.[1] ?? '')
  const world = new World(setting, new Random(1n), { log })
  world.fold(slotMs - 2 * minuteMs)
  expect(world.play(troubles, slotMs + 3 * hourMs + restMs(setting))).toBe(true)
  const count = (cause: string) => causes.filter((one) => one === cause).length
  return { pages: world.pages, followUps: count('follow_up'), requested: count('job') }
}

const during = (fromS: number, lastsS: number) => ({
  fromMs: slotMs + fromS * 1000,
  toMs: slotMs + (fromS + lastsS) * 1000,
})

describe.each([
  ['one location', alone, 9],
  ['three locations', three, 11],
  ['three locations in Fast mode', { ...three, mode: 'fast' }, 11],
] as const)('from %s', (_, rules, minutesMax) => {
  test.each<MailFault>([
    'swallowed',
    'held',
    'return_lost',
    'unstamped',
    'dropped',
    'closed',
    'deferred',
    'tls',
    'bounced',
  ])(`mail that is %s just after a test alerts within ${minutesMax} minutes`, (fault) => {
    const outage = during(1, 3600)
    const { pages } = play(rules, [{ kind: 'mail', fault, regions: null, ...outage }])
    expect(pages.map(({ kind }) => kind)).toEqual(['down'])
    const tookS = ((pages[0]?.atMs ?? 0) - outage.fromMs) / 1000
    expect(tookS).toBeLessThanOrEqual(detectionBoundS(rules) - gatewayS)
    expect(detectionBoundS(rules)).toBeLessThanOrEqual(minutesMax * 60)
  })

  test.each([true, false])(
    'a restart of a minute alerts nobody, whenever it comes; port closed: %s',
    (closes) => {
      const alerting = Array.from({ length: 60 }, (_, index) => 5 * index - 65).filter(
        (fromS) => play(rules, [{ kind: 'restart', closes, ...during(fromS, 60) }]).pages.length > 0,
      )
      expect(alerting).toEqual([])
    },
  )

  test('one deferred message costs one follow-up, and one test from each other location', () => {
    const deferred: Trouble = { kind: 'glitch', probe: 'probe-0', lateMs: 7 * minuteMs, ...during(-1, 10) }
    expect(play(rules, [deferred])).toEqual({ pages: [], followUps: 1, requested: rules.vantages - 1 })
  })

  test('a server that starts to greylist everybody for five minutes alerts nobody', () => {
    const { pages, followUps } = play(rules, [{ kind: 'greylist_forgotten', ...during(-10, 1800) }], {
      greylistMs: 5 * minuteMs,
    })
    expect([pages, followUps]).toEqual([[], 0])
  })

  test('a server that always takes 100 seconds gets no follow-up once that is learned', () => {
    const slowness = { delayMs: 100_000, pollMs: 0 }
    const { pages, followUps } = play(
      { ...rules, overdue_s: 240 },
      [{ kind: 'slow', byMs: 0, ...during(0, 3600) }],
      { slowness },
    )
    expect([pages, followUps]).toEqual([[], 0])
  })

  test('a long outage gets only a few follow-ups from each location', () => {
    const { followUps } = play(rules, [
      { kind: 'mail', fault: 'swallowed', regions: null, ...during(1, 7200) },
    ])
    expect(Math.floor(followUps / rules.vantages)).toBe(3)
  })
})
