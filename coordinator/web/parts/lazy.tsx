import type { ComponentType } from 'preact'
import { useLoad } from '../state/hooks.ts'
import { Failure, Waiting } from './panel.tsx'

/** After an upgrade the script has another name, which only a new page knows. */
const unavailable = 'This part of the dashboard could not be loaded. Check your connection.'

/** A view whose script is fetched when it is first shown, which keeps the dashboard's first script small. */
export function lazy<Props extends object>(what: string, load: () => Promise<ComponentType<Props>>) {
  let View: ComponentType<Props> | undefined
  const fetchView = async () => {
    View = await load()
  }
  return (props: Props) => {
    const [loading] = useLoad(fetchView, View ? null : '')
    if (View) return <View {...props} />
    if (loading.state === 'failed')
      return <Failure sentence={unavailable} onRetry={() => location.reload()} />
    return <Waiting what={what} />
  }
}
