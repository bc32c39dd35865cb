import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { ItemOf, ListUrl } from '../api/routes.ts'
import { useAction, useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { ActionError, Empty, Loaded, Panel } from './panel.tsx'

type Props = {
  title: string
  about?: ComponentChildren
  tools?: ComponentChildren
  children?: ComponentChildren
}

export function Page({ title, about, tools, children }: Props) {
  return (
    <main class="page">
      <header class="page-head">
        <div>
          <h1>{title}</h1>
          {about && <p class="quiet">{about}</p>}
        </div>
        {tools && <div class="actions">{tools}</div>}
      </header>
      {children}
    </main>
  )
}

type ListProps<U> = {
  path: U
  pageSize?: number | undefined
  /** The loaded rows are renewed when this changes. */
  version?: string | number
  /** Gives the panel a heading. */
  title?: string
  tools?: ComponentChildren
  empty: string
  /** `isPartial`: the list has further rows. */
  children: (items: ItemOf<U>[], isPartial: boolean) => ComponentChildren
}

/** Change the `key` whenever `path` changes. */
export function PagedList<U extends ListUrl>(props: ListProps<U>) {
  const { path, pageSize = 50, version, title, tools, empty, children } = props
  const { api } = useSession()
  const [{ items, next }, setRead] = useState({ items: [] as ItemOf<U>[], next: null as string | null })
  const renew = async () => setRead(await api.list(path, Math.max(pageSize, items.length)))
  const [doing, more] = useAction(async () => {
    const part = await api.list(path, pageSize, next)
    setRead({ items: [...items, ...part.items], next: part.next })
  })
  const content = (
    <>
      <Loaded of={useLoad(renew, path, version)} what="the list">
        {() => {
          if (items.length > 0) return children(items, next !== null)
          return title === undefined ? <Empty title={empty} /> : <p class="quiet">{empty}</p>
        }}
      </Loaded>
      {next !== null && (
        <button type="button" class="button button-wide" onClick={more}>
          Show more
        </button>
      )}
      <ActionError of={[doing]} />
    </>
  )
  if (title === undefined) return <div class="panel">{content}</div>
  return (
    <Panel title={title} tools={tools}>
      {content}
    </Panel>
  )
}
