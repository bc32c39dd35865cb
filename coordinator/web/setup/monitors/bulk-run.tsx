/** The end of a dialog that changes several monitors: what the change costs, its button and its progress. */
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { errorSentence } from '../../api/problem.ts'
import type { Monitor, MonitorChangeToPreview, PreviewedChange } from '../../api/resources.ts'
import { CostList } from '../../costs/cost-list.tsx'
import { monitorCosts, previewChange } from '../../costs/monitors.ts'
import { Loaded } from '../../parts/panel.tsx'
import { type Loading, useAction, useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'

/** One request, and the name to show if it fails. */
type Task = { name: string; run: () => Promise<unknown> }
type ChangePreview = [Loading<PreviewedChange[]>, () => void] | null

/** Null without a change. The preview of an earlier change counts as still loading. */
export function useChangePreview(
  monitors: readonly Monitor[],
  change: Omit<MonitorChangeToPreview, 'monitor_ids'> | null,
): ChangePreview {
  const { api } = useSession()
  const key = change && JSON.stringify(change)
  const [loading, reload] = useLoad(
    async () => ({
      key,
      previews: await previewChange(api, { ...change, monitor_ids: monitors.map(({ id }) => id) }),
    }),
    key,
  )
  if (key === null) return null
  if (loading.state !== 'ready') return [loading, reload]
  return [
    loading.value.key === key ? { state: 'ready', value: loading.value.previews } : { state: 'loading' },
    reload,
  ]
}

type Props = {
  submit: string
  tasks: () => Task[]
  preview?: ChangePreview
  close: () => void
  children?: ComponentChildren
}

/** Runs the requests one at a time. A failure is listed by name and does not stop the rest. */
export function Run({ submit, tasks, preview = null, close, children }: Props) {
  const { reload } = useSession()
  const [progress, setProgress] = useState('')
  const [errors, setErrors] = useState<string[]>([])
  const [doing, start] = useAction(async () => {
    const failed: string[] = []
    const all = tasks()
    for (const [index, { name, run }] of all.entries()) {
      setProgress(`${index + 1} of ${all.length}…`)
      await run().catch((error: unknown) => failed.push(`${name}: ${errorSentence(error)}`))
    }
    setProgress(`${all.length - failed.length} of ${all.length} done.`)
    setErrors(failed)
    reload()
    if (failed.length === 0) close()
  })
  const costs = preview?.[0].state === 'ready' ? monitorCosts(preview[0].value) : []
  const isKnown = preview === null || preview[0].state === 'ready'
  return (
    <>
      {children}
      {preview && (
        <Loaded of={preview} what="the effect on alerts">
          {() => costs.length > 0 && <CostList costs={costs} />}
        </Loaded>
      )}
      <p role="status">{progress}</p>
      {errors.length > 0 && (
        <ul class="action-error" role="alert">
          {errors.map((error) => (
            <li key={error}>{error}</li>
          ))}
        </ul>
      )}
      <div class="actions">
        {errors.length === 0 && isKnown && (
          <button
            type="button"
            class={costs.length > 0 ? 'button button-danger' : 'button button-primary'}
            aria-disabled={doing.state === 'busy'}
            onClick={start}
          >
            {costs.length > 0 ? `${submit} anyway` : submit}
          </button>
        )}
        <button type="button" class="button" onClick={close}>
          {errors.length === 0 ? 'Cancel' : 'Close'}
        </button>
      </div>
    </>
  )
}
