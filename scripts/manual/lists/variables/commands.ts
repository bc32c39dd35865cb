/** The variables of the responder, and of the commands that run once. */
import { defaultUrl } from '../../../../bin/client/api.ts'
import { configPathDefault } from '../../../../responder/config.ts'
import { code } from '../../markdown.ts'
import type { Described } from './table.ts'

export const ofCommands: Described = {
  MAILSCOUT_URL: {
    default: code(defaultUrl),
    meaning: 'the installation that `status`, `maintenance`, `export` and `apply` call',
  },
  MAILSCOUT_KEY: 'the API key for those commands',
  MAILSCOUT_CHECK_PASSWORD:
    'the password of the mailbox for [`check` and `send-test`](../testing/one-off.md)',
  MAILSCOUT_SEND_PASSWORD: 'the password of the account that `send-test` sends through',
  MAILSCOUT_RESPONDER_CONFIG: {
    default: `${code(configPathDefault)} on Unix`,
    meaning: "the file with the [responder's settings](responder.md)",
  },
}
