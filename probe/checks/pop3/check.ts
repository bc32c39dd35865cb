/** Checks a POP3 server: greeting, TLS, login and mailbox contents. */
import { DialogueError } from '../../../common/dialogue/failure.ts'
import { atService, type Check } from '../check.ts'
import { Pop3Session } from './session.ts'

export const checkPop3: Check<'pop3'> = (target, options) =>
  atService(target, options, async (talkOptions) => {
    const { login, onContents } = options
    const session = new Pop3Session(talkOptions, login)
    const { talk } = session
    return await talk.run(async () => {
      const response = await talk.opening(() => session.open(target))
      if (login === undefined) return { ...talk.report, response }
      const askDelay = async () => options.onLoginDelay?.(await session.loginDelayS())
      await talk
        .during('auth', () => session.logIn(login))
        .catch(async (error: unknown) => {
          if (error instanceof DialogueError && error.reply !== undefined) await askDelay()
          throw error
        })
      const status = await talk.during('stat', () => session.ask('STAT'))
      const messages = Number(/^\+OK (\d+)/i.exec(status)?.[1] ?? 0)
      if (onContents !== undefined) {
        const listed = messages === 0 ? [] : await talk.during('fetch', () => session.messageIds())
        onContents({ ids: new Set(listed.map(({ id }) => id)) })
      }
      // Ask after the login, because the delay may differ per user.
      await askDelay()
      return { ...talk.report, response, measures: { messages } }
    })
  })
