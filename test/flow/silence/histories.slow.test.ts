/**
 * Random histories through a whole coordinator, checked by a model and by the safety net. To run more:
 * `SILENCE_SEEDS=2000 SILENCE_FIRST_SEED=1000 npx vitest run test/flow/silence/histories.slow.test.ts`
 */

import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Host, startHost } from '../../support/clocked/host.ts'
import { byLevel } from '../../support/thorough.ts'
import { History } from './history.ts'

const firstSeed = Number(process.env.SILENCE_FIRST_SEED ?? 1)
/** A monitor gets its policy back while it is failing since an edit. */
const onceFailed = process.env.SILENCE_SEEDS === undefined ? [166] : []
const length = Number(process.env.SILENCE_SEEDS ?? byLevel({ gate: 0, all: 8 }))
const seeds = Array.from({ length }, (_, index) => firstSeed + index)

let host: Host
beforeAll(async () => {
  host = await startHost()
})
afterAll(() => host?.stop())

test.each([...seeds, ...onceFailed])('no outage goes unreported in history %i', async (seed) => {
  const { model, diary, story } = await History.play(host, seed)
  const messages = story.delivered.map(({ minute, to, text }) => `${minute} ${to}: ${text}`)
  expect(Object.fromEntries(model.faults), [...diary, ...messages, ''].join('\n')).toEqual({})
})
