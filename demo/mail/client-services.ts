/** What the mail clients of the main domain connect to. Each does as much as its service check asks for. */
import { once } from 'node:events'
import { createServer } from 'node:net'
import { createInterface } from 'node:readline'
import { SMTPServer } from 'smtp-server'

export const submissionLogin = { user: 'scout', password: 'only-for-the-demo' }

export type ClientPorts = { imap: number; submission: number }

/** Returns a function that stops them. */
export async function startClientServices(hostName: string, ports: ClientPorts): Promise<() => void> {
  const imap = createImap(hostName)
  const submission = createSubmission(hostName)
  await once(imap.listen(ports.imap, '127.0.0.1'), 'listening')
  await once(submission.listen(ports.submission, '127.0.0.1'), 'listening')
  return () => {
    imap.close()
    submission.close()
  }
}

/** A client that hangs up is no fault of the server. */
const ignore = () => {}

const createImap = (hostName: string) =>
  createServer((client) => {
    client.on('error', ignore).write(`* OK [CAPABILITY IMAP4rev1 LOGINDISABLED] ${hostName} ready\r\n`)
    createInterface({ input: client })
      .on('error', ignore)
      .on('line', (line) => {
        const [tag, command = ''] = line.split(' ')
        if (command.toUpperCase() === 'LOGOUT') client.end(`* BYE\r\n${tag} OK Logged out\r\n`)
        else client.write(`${tag} NO The demo has no mailboxes\r\n`)
      })
  })

const createSubmission = (name: string) =>
  new SMTPServer({
    name,
    disabledCommands: ['STARTTLS'],
    allowInsecureAuth: true,
    disableReverseLookup: true,
    closeTimeout: 1,
    onAuth({ username, password }, _, answer) {
      const isRight = username === submissionLogin.user && password === submissionLogin.password
      answer(isRight ? null : new Error('Wrong user or password'), { user: username })
    },
    onMailFrom: (_, __, answer) => answer(new Error('The demo sends no mail for clients')),
  }).on('error', ignore)
