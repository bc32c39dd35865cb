/** `"links": false` is for carriers that drop whatever looks like a link. */
import { expect, test } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { directNetwork } from '../../../coordinator/channels/http/network.ts'
import { sendTo, standaloneMessage } from '../../../coordinator/channels/kinds.ts'
import type { Gateway } from '../../../coordinator/channels/sms/gateways/gateway.ts'
import type { Alert } from '../../../coordinator/core/notifications/alert.ts'
import { chooseWordings, part } from '../../../coordinator/core/notifications/sms/compose.ts'
import { septets } from '../../../coordinator/core/notifications/sms/gsm7.ts'
import { causeSamples, keywordSamples } from '../../support/sms/alerts.ts'
import { link, now_ms, sentText } from '../../support/sms/scene.ts'
import { warningSamples } from '../../support/sms/warnings.ts'

const linkLike = /:\/\/|[\p{L}\d]\.\p{L}{2}|\d+\.\d+\.\d+\.\d+/u

async function sent(alert: Alert, doubts = 0): Promise<string> {
  let received = ''
  const gateway: Gateway = {
    name: 'plain',
    kind: 'http',
    links: false,
    async send({ text }) {
      received = text
      return {}
    },
  }
  const earlier = { doubts, noteQueued: async () => {} }
  const outgoing = { ...standaloneMessage('id', { now_ms, ...alert }, now_ms), link, earlier }
  const outlets = { gateways: [gateway], smtp: null, voice: null, network: directNetwork }
  const way = { outlets, runtime: systemRuntime, isCustomers: false }
  await sendTo({ kind: 'sms', address: '+61400000001' }, outgoing, way)
  return received
}

test('no sample has a link or a bare domain, loses its code, or needs another segment', async () => {
  const wrong: string[] = []
  for (const [, alert] of [...keywordSamples, ...causeSamples, ...warningSamples]) {
    const usual = sentText(alert)
    const code = /Code \w+$/.exec(usual)?.[0] ?? ''
    for (const text of [await sent(alert), await sent(alert, 1)]) {
      const fits = septets(usual) === null ? text.length <= 201 : (septets(text) ?? 999) <= 160
      if (linkLike.test(text) || !fits || !text.endsWith(code)) wrong.push(text)
    }
  }
  expect(wrong).toEqual([])
})

test.each([
  ['Ask at https://olcsupport.office.com.', 'Ask at olcsupport(.)office(.)com.'],
  ['(see HTTP://www.spamhaus.org/query?ip=192.0.2.1), then', '(see www(.)spamhaus(.)org), then'],
  ['"see https://bob:x@192.0.2.1:8080/a"', '"see 192.0.2(.)1"'],
  ['see bit.ly/3xYz or http://intranet/help', 'see bit(.)ly/3xYz or intranet'],
  ['<jo.doe@acme.example> unknown', '<jo(.)doe@acme(.)example> unknown'],
  ['mx1.163.com and xn--e1afmkfd.xn--p1ai', 'mx1(.)163(.)com and xn--e1afmkfd(.)xn--p1ai'],
  ['Почта (пример.рф)', 'Почта (пример(.)рф)'],
  ['ａｃｍｅ．ｃｏｍ and acme.\u200dcom', 'acme(.)com and acme(.)com'],
  ['550 5.7.1 after 1.5 s, e.g. TLS 1.2. Wait...done', '550 5.7.1 after 1.5 s, e.g. TLS 1.2. Wait...done'],
])('the stored text %s is sent as %s', async (text, expected) => {
  expect(await sent({ type: 'text', text })).toBe(expected)
})

test('a text that has no room for the brackets still fits', () => {
  const { text } = chooseWordings([part('fixed', 'a.bc '.repeat(32))], 'no_links')
  expect([linkLike.test(text), text.length]).toEqual([false, 159])
})

test('a test SMS has a domain, written as in an alert', async () => {
  expect(await sent({ type: 'test' })).toContain('example(.)com')
  expect(sentText({ type: 'test' })).toContain('example.com')
})
