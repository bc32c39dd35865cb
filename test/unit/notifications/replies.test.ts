/** What people and their phones send in reply to an alert, and what becomes of it. */
import { describe, expect, test } from 'vitest'
import type { ReplyAnswerAlert } from '../../../coordinator/core/notifications/alert.ts'
import { readReply } from '../../../coordinator/core/notifications/sms/reply.ts'
import {
  addressedBy,
  decideReply,
  isAnswerDue,
  type Received,
  type Standing,
} from '../../../coordinator/core/notifications/sms/reply-outcome.ts'
import { keywordSamples } from '../../support/sms/alerts.ts'
import { link, sentText } from '../../support/sms/scene.ts'

type Message = Received & Standing

const message = (id: string, code: string | null, open: string[], more: Partial<Message> = {}): Message => ({
  id,
  kind: 'down',
  text: `DOWN ${id} (acme.example): connection refused: "421 Try later". Ack Code ${code}`,
  code,
  listed_codes: [],
  is_to_number: true,
  is_operator: false,
  is_lost: false,
  is_accepted: true,
  answer: null,
  open: open.map((key) => ({ key })),
  settled: 'over',
  ...more,
})

/** The messages that the reply is taken for, or else its outcome. `messages` is newest first. */
function outcomeOf(text: string, messages: Message[]): string {
  const reading = readReply(text)
  const waiting = messages.filter(({ open, is_lost }) => open.length > 0 && !is_lost)
  const decided = decideReply(reading, addressedBy(reading, messages), waiting)
  return typeof decided === 'string' ? decided : decided.map(({ id }) => id).join()
}

const mail = message('Mail', 'K7QX', ['mail'])
const sms = `${mail.text} ${link}`

test.for([
  // Our own words, and the code alone.
  ['Ack Code K7QX', 'Mail'],
  ['ack code k7qx', 'Mail'],
  ['ACK CODE: K7QX.', 'Mail'],
  ['Ack. Code K7QX', 'Mail'],
  ['"Ack Code K7QX"', 'Mail'],
  [`Ack Code K7QX ${link}`, 'Mail'],
  ['AckCode K7QX', 'Mail'],
  ['Code K7QX', 'Mail'],
  ['K7QX', 'Mail'],
  [' k7qx\n', 'Mail'],
  ['K7qx.', 'Mail'],
  ['#K7QX!', 'Mail'],
  ['K7 QX', 'Mail'],
  ['k-7-q-x', 'Mail'],
  ['K7QX ack', 'Mail'],
  ['ackK7QX', 'Mail'],
  ['ack,k7qx', 'Mail'],
  ['Acknowledged K7QX', 'Mail'],
  ['ok K7QX', 'Mail'],
  ["K7QX, I'm on it", 'Mail'],
  ['K7QX 👍🏽', 'Mail'],
  ['K7QX\n\nSent from my iPhone', 'Mail'],
  ['ＡＣＫ　Ｋ７ＱＸ', 'Mail'],
  ['\u200eK7QX\u00a0', 'Mail'],
  ['АСК К7QХ', 'Mail'],
  // ACK and the code, followed by anything.
  ['ACK K7QX', 'Mail'],
  ['  ack \n  k7qx. ', 'Mail'],
  ['Ack: K7QX on it\nAnn Lee, Acme', 'Mail'],
  ['ack K7QX will call', 'Mail'],
  ['ACK K7QX but why?', 'Mail'],
  ['Ack Code K7QX, driving in 😴', 'Mail'],
  // Without a code.
  ['ACK', 'Mail'],
  ['ack.', 'Mail'],
  ['Ack code', 'Mail'],
  ['acknowledged', 'Mail'],
  ['Ok', 'Mail'],
  ['OK!', 'Mail'],
  ['O.K.', 'Mail'],
  ['ОК', 'Mail'],
  ['okay, thanks', 'Mail'],
  ['ack, looking into it', 'Mail'],
  ['👍', 'Mail'],
  // Approving reactions.
  [`Liked “${sms}”`, 'Mail'],
  [`Loved "${mail.text}"`, 'Mail'],
  [`Reacted 👍 to “${sms}”`, 'Mail'],
  [`\u200a\u200b❤️\u200b to “\u200a${sms}\u200a”\u200a`, 'Mail'],
  ['Liked “DOWN Mail (acme.example): connection ref…”', 'Mail'],
  [`Liked ?(repeat) ${mail.text.slice(0, 40)}`, 'Mail'],
  [`Gefällt: „${sms}“`, 'Mail'],
  [`„${sms}“ ein Herz hinzugefügt`, 'Mail'],
  [`Hat mit 👍 auf „${sms}“ reagiert`, 'Mail'],
  [`Aimé “${sms}”`, 'Mail'],
  [`A réagi avec 👍 à “${sms}”`, 'Mail'],
  [`Le gusta “${sms}”`, 'Mail'],
  [`Le encanta “${sms}”`, 'Mail'],
  [`\u200aHa reaccionado con \u200b👍\u200b a "\u200a${sms}\u200a"\u200a`, 'Mail'],
  // Other reactions.
  [`Gefällt nicht: „${sms}“`, 'not_understood'],
  [`„Gefällt mir“ von „${sms}“ entfernt`, 'not_understood'],
  [`Hat mit 👎 auf „${sms}“ reagiert`, 'not_understood'],
  [`N'aime pas “${sms}”`, 'not_understood'],
  [`No le gusta “${sms}”`, 'not_understood'],
  [`\u200a\u200b👎\u200b zu „\u200a${sms}\u200a“\u200a`, 'not_understood'],
  [`\u200a\u200c👍\u200c aus „\u200a${sms}\u200a“ entfernt\u200a`, 'not_understood'],
  [`Disliked “${sms}”`, 'not_understood'],
  [`Laughed at “${sms}”`, 'not_understood'],
  [`Emphasized “${sms}”`, 'not_understood'],
  [`Questioned “${sms}”`, 'not_understood'],
  [`Removed a like from “${sms}”`, 'not_understood'],
  [`Removed 👍 from “${sms}”`, 'not_understood'],
  [`Reacted 👎 to “${sms}”`, 'not_understood'],
  [`Liked “${sms}” but I am on leave`, 'not_understood'],
  ['Liked “See you at the pub tonight”', 'not_understood'],
  ['Liked an image', 'not_understood'],
  // It might mean something else.
  ["can't take K7QX", 'not_understood'],
  ['cant take K7QX', 'not_understood'],
  ['K7QX cant take', 'not_understood'],
  ['no K7QX', 'not_understood'],
  ['nack K7QX', 'not_understood'],
  ['do not ack K7QX', 'not_understood'],
  ['K7QX is not mine', 'not_understood'],
  ['Bob, please ack K7QX', 'not_understood'],
  ['what is K7QX', 'not_understood'],
  ['K7QX?', 'not_understood'],
  ['K7QX 👎', 'not_understood'],
  ['K7QX ✗', 'not_understood'],
  ['ack will check', 'not_understood'],
  ['ok?', 'not_understood'],
  ['not ok', 'not_understood'],
  ['ok but call Bob', 'not_understood'],
  ['ack later', 'not_understood'],
  ['back in 10', 'not_understood'],
  ['thanks', 'not_understood'],
  ['what', 'not_understood'],
  ['', 'not_understood'],
  ['ACK K7QXX', 'not_understood'],
  // Machines.
  ["I'm driving with Focus turned on. I'll see your message when I get where I'm going.", 'not_understood'],
  [`Auto-reply: OK, your message was received: ${sms}`, 'not_understood'],
  [sms, 'not_understood'],
  ['STOP', 'opt_out'],
  ['Unsubscribe.', 'opt_out'],
  ['Got it, cancel', 'not_understood'],
  ['start', 'opt_in'],
  ['UNSTOP', 'opt_in'],
  // Another code.
  ['ACK K7QY', 'unknown_code'],
  ['k7qy', 'unknown_code'],
  ['ACK M3PA not K7QX', 'unknown_code'],
] as const)('to the only alert, %j gives %s', ([text, outcome]) => {
  expect(outcomeOf(text, [mail])).toBe(outcome)
})

const answerWith = (outcome: ReplyAnswerAlert['outcome'], code: string | null = null): ReplyAnswerAlert => ({
  type: 'reply_answer',
  outcome,
  gateway: 'twilio',
  code,
  about: null,
  waiting: [],
  waiting_count: 0,
  is_drill: false,
})
const answered = (outcome: ReplyAnswerAlert['outcome'], code: string | null = null) =>
  message('answer', code, [], { kind: 'reply_answer', answer: answerWith(outcome, code) })

describe('with several messages', () => {
  const imap = message('IMAP', 'M3PA', ['imap'])
  const update = message('update', 'M3PA', ['imap', 'mail'])
  const up = message('UP', 'T4RW', [], { kind: 'resolved', text: 'UP Webmail since 03:12 UTC. Code T4RW' })
  const drill = message('drill', '5M2P', ['drill'], { kind: 'drill' })
  const warning = message('warning', null, [], { kind: 'warning', settled: 'in_dashboard' })
  const notWatched = message('NOT WATCHED', 'K7QX', [], { kind: 'unconfirmed', settled: 'nothing_open' })
  const fleet = message('FLEET', 'K7QX', ['fleet mail'], { is_operator: true })

  test.for([
    ['ok', [imap, mail], 'which_alert'],
    ['ok', [update, mail], 'update,Mail'],
    ['ok', [up, mail], 'which_alert'],
    ['ok', [mail, up], 'Mail'],
    ['ok', [drill, mail], 'which_alert'],
    ['ok', [mail, drill], 'which_alert'],
    ['ack', [warning, mail], 'in_dashboard'],
    ['ok', [{ ...imap, is_lost: true }, mail], 'Mail'],
    ['ok', [answered('not_understood'), mail], 'which_alert'],
    ['ack', [answered('not_understood'), mail], 'Mail'],
    ['ack', [answered('acknowledged'), { ...mail, open: [] }], 'Mail'],
    ['K7QX', [update, mail], 'Mail'],
    ['K7QX and M3PA', [imap, mail], 'Mail,IMAP'],
    ['ack k7qx, m3pa', [imap, mail], 'Mail,IMAP'],
    ['ACK K7QX not M3PA', [imap, mail], 'Mail'],
    ['K7QX', [mail, fleet], 'Mail'],
    ['K7QX', [fleet], 'FLEET'],
    ['K7QX', [{ ...mail, open: [] }, fleet], 'FLEET'],
    ['K7QX', [notWatched, fleet], 'FLEET'],
    [
      'T4RW',
      [
        { ...update, listed_codes: ['T4RW'] },
        { ...notWatched, code: 'T4RW' },
      ],
      'update',
    ],
    ['ok', [{ ...mail, is_accepted: false }, up], 'which_alert'],
    ['Liked “DOWN Mail (acme.example)…”', [{ ...mail, is_accepted: false }], 'not_understood'],
    ['K7QX', [{ ...mail, is_accepted: false }], 'Mail'],
    ['K7QX', [{ ...update, code: 'K7QX', is_accepted: false }, mail], 'Mail'],
    ['T4RW', [{ ...update, listed_codes: ['T4RW'] }], 'update'],
    ['5M2P', [mail, drill], 'drill'],
    [`Liked “${up.text}”`, [up, { ...mail, code: 'T4RW' }], 'UP'],
    ['Liked “DOWN Mail (acme.example)…”', [mail, { ...imap, text: mail.text }], 'which_alert'],
  ] as [string, Message[], string][])('%j, case %#', ([text, messages, outcome]) => {
    expect(outcomeOf(text, messages)).toBe(outcome)
  })
})

test('no message of ours acknowledges anything if a machine sends it back', () => {
  const open = ['K7QX', 'M3PA', '5M2P'].map((code) => message(code, code, [code]))
  const outcomes = keywordSamples.map(([, alert]) => outcomeOf(sentText(alert), open))
  expect(new Set(outcomes)).toEqual(new Set(['not_understood']))
})

test.for([
  ['the first', answerWith('not_understood'), [mail], true],
  ['the same again', answerWith('not_understood'), [answered('not_understood'), mail], false],
  [
    'the same after another alert',
    answerWith('not_understood'),
    [mail, answered('not_understood'), mail],
    true,
  ],
  ['another wrong code', answerWith('unknown_code', 'AAA2'), [answered('unknown_code', 'AAA3'), mail], true],
  [
    'a fourth',
    answerWith('over'),
    [...['2', '3', '4'].map((code) => answered('unknown_code', code)), mail],
    false,
  ],
  ['an acknowledgement', answerWith('acknowledged'), [answered('acknowledged'), mail], true],
  ['thanks for an answer', answerWith('not_understood'), [answered('acknowledged'), mail], false],
  ['STOP', answerWith('opt_out'), [mail], false],
  ['only answers for a month', answerWith('over'), [answered('not_understood')], false],
] as const)('whether an answer is sent: %s', ([, answer, messages, isDue]) => {
  expect(isAnswerDue(answer, messages)).toBe(isDue)
})
