/** Asks before a deletion. What goes with it, and whether it is possible, comes from the server. */
import type { ComponentChildren } from 'preact'
import type { Consequence } from '../../contract/deletion.ts'
import { asSentence } from '../api/problem.ts'
import type { ApiRequest, Url } from '../api/routes.ts'
import { useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { consequenceText } from '../text/deletion.ts'
import { ConfirmButtons, Dialog } from './dialog.tsx'
import { Loaded } from './panel.tsx'

type Path<R = ApiRequest> = R extends `GET ${infer P extends `${string}/deletion`}` ? P : never
type PreviewUrl = Url<Path> | Exclude<Path, `${string}:${string}`>

type Props = {
  button: string
  title: string
  preview: PreviewUrl
  act: () => Promise<unknown>
  /** What holds for every deletion of this kind. */
  children?: ComponentChildren
}

export const ConfirmDeletion = ({ title, ...props }: Props) => (
  <Dialog button={props.button} title={title}>
    {(close) => <Preview {...props} close={close} />}
  </Dialog>
)

function Preview({ button, preview, act, close, children }: Omit<Props, 'title'> & { close: () => void }) {
  const { api } = useSession()
  const [loading, reload] = useLoad(() => api.get(preview), preview)
  const { refusal = null, consequences = [] } = loading.state === 'ready' ? loading.value : {}
  const isPossible = loading.state === 'ready' && refusal === null
  return (
    <>
      <div class="stack" aria-live="polite">
        <Loaded of={[loading, reload]} what="the consequences">
          {() =>
            isPossible ? (
              <>
                <Consequences of={consequences} />
                {children}
              </>
            ) : (
              <p class="tone-warn strong">{asSentence(refusal ?? '')}</p>
            )
          }
        </Loaded>
      </div>
      <ConfirmButtons
        yes={isPossible ? `${button} now` : null}
        no={refusal === null ? 'Cancel' : 'Close'}
        act={() => act().then(close)}
        close={close}
      />
    </>
  )
}

export const Consequences = ({ of }: { of: readonly Consequence[] }) =>
  of.length > 0 && (
    <ul class="bullets">
      {of.map(consequenceText).map(({ sentence, names, isLoss }) => (
        <li key={sentence}>
          <span class={isLoss ? 'tone-warn strong' : ''}>{sentence}</span> <span class="quiet">{names}</span>
        </li>
      ))}
    </ul>
  )
