/** Genuine and forged test messages, relayed in every way and then corrupted at random. */
import { Random } from '../../sim/random.ts'
import { makeTestMail, makeToken, relayed } from './mails.ts'
import { refusedTokens } from './responder-vectors.ts'

const insertions = [
  ...'\0\r\n\t ~.=<>"\\\xff',
  '\r\n\r\n',
  '\r\n--b\r\n',
  '\r\nX-Mailscout-Token: ',
  '\r\nContent-Transfer-Encoding: base64\r\n',
  '\r\nContent-Transfer-Encoding: quoted-printable\r\n',
  '\r\nReply-To: a@victim.example\r\n',
  '\rBcc: a@victim.example',
  '-----BEGIN MAILSCOUT TOKEN-----',
  '-----END MAILSCOUT TOKEN-----',
]

function damaged(text: string, random: Random): string {
  const at = random.whole(0, text.length)
  const before = text.slice(0, at)
  const after = text.slice(at)
  const length = Math.floor(random.spread(1, 1000))
  return random.pick([
    () => before + String.fromCharCode(random.whole(0, 255)) + after.slice(1),
    () => before + String.fromCharCode(after.charCodeAt(0) ^ 1) + after.slice(1),
    () => before + random.pick(insertions) + after,
    () => before + after.slice(length),
    () => before + after.slice(0, length).repeat(random.whole(1, 5)) + after,
    () => before + after.slice(0, length).toUpperCase() + after.slice(length),
    () => before,
  ])()
}

/** `token` is the only token that may be answered, or undefined if the message never had one. */
export function* mutatedMails(seed: number, count: number): Generator<{ mail: string; token?: string }> {
  const random = new Random(BigInt(seed))
  const forms = (token: string) => Object.values(relayed).map((relay) => relay(makeTestMail(token)))
  const token = makeToken()
  const genuine = forms(token).map((mail) => ({ mail, token }))
  const refused = refusedTokens.flatMap(([, changes]) => forms(makeToken(changes))).map((mail) => ({ mail }))
  for (let n = 0; n < count; n++) {
    const sample = random.pick(random.chance(0.7) ? genuine : refused)
    let { mail } = sample
    for (let times = random.whole(1, 4); times > 0; times--) mail = damaged(mail, random)
    yield { ...sample, mail }
  }
}
