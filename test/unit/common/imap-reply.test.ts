import { expect, test } from 'vitest'
import { ImapParser, internalDateMs } from '../../../common/imap/reply.ts'

const mail = 'a1 OK a mail may say anything {5}\r\n* BYE\r\n'
const said = Buffer.from(
  `* OK ready {3}\r\n* 1 FETCH (BODY[] {${mail.length}}\r\n${mail} INTERNALDATE " 3-Nov-2026 07:00:01 -0500")\r\n` +
    'a1 OK done\r\n',
)

test('a reply parses the same however it is split, and message content is never read as a status', () => {
  for (let at = 0; at < said.length; at++) {
    const parser = new ImapParser(true)
    const replies = [said.subarray(0, at), said.subarray(at)].flatMap((chunk) => parser.push(chunk))
    expect(replies.map(({ last }) => last)).toEqual(['* OK ready {3}', 'a1 OK done'])
    const data = replies[1]?.data ?? []
    expect(data.map(({ literals }) => literals.join())).toEqual([mail])
    expect(internalDateMs(data)).toBe(Date.UTC(2026, 10, 3, 12, 0, 1))
    expect(parser.inReply).toBe(false)
  }
})

test('a thousand lines at once are one reply', () => {
  const replies = new ImapParser(false).push(Buffer.from(`${'* LIST () "/" a\r\n'.repeat(1000)}a1 OK\r\n`))
  expect(replies.map(({ data }) => data.length)).toEqual([1000])
})

test.each(['* OK more\r\n', 'no line end', '* 1 FETCH {99999999}\r\n'])(
  'an endless %j is an error',
  (text) => {
    const parser = new ImapParser(false)
    parser.push(Buffer.from(text.repeat(100_000)))
    expect(parser.error?.message).toMatch(/keeps sending data/)
  },
)
