import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { useAction, useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { ActionError, Empty, Loaded } from './panel.tsx'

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

type ListProps<T> = {
  path: string
  pageSize?: number | undefined
  empty: string
  children: (items: T[]) => ComponentChildren
}

/** Change the `key` whenever `path` changes. */
export function PagedList<T>({ path, pageSize = 50, empty, children }: ListProps<T>) {
  const { api } = useSession()
  const [{ items, next }, setRead] = useState({ items: [] as T[], next: null as string | null })
  const loadMore = async () => {
    const part = await api.list<T>(path, pageSize, next)
    setRead({ items: [...items, ...part.items], next: part.next })
  }
  const [doing, more] = useAction(loadMore)
  return (
    <div class="panel">
      <Loaded of={useLoad(loadMore, path)} what="the list">
        {() => (items.length === 0 ? <Empty title={empty} /> : children(items))}
      </Loaded>
      {next !== null && (
        <button type="button" class="button button-wide" onClick={more}>
          Show more
        </button>
      )}
      <ActionError of={[doing]} />
    </div>
  )
}
