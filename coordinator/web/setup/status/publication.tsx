/** Publishes a status page and shows its URLs. */
import type { StatusPage } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { CopyBlock } from '../../parts/copy.tsx'
import { Confirm } from '../../parts/dialog.tsx'
import { ActionError, Panel } from '../../parts/panel.tsx'
import { useAction } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'

export function Publication({ page, reload }: { page: StatusPage; reload: () => void }) {
  const { api, mayAct } = useSession()
  const path = apiUrl('/status-pages/:id', { id: page.id })
  const setPublished = (published: boolean) => api.send('PATCH', path, { published }).then(reload)
  const [publishing, publish] = useAction(() => setPublished(true))
  const audience = page.slug === null ? 'Anybody who has the link' : 'Anybody'
  const links = {
    'Open page': page.url,
    'Atom feed': page.feed_url,
    JSON: page.json_url,
    Badge: page.badge_url,
  }
  const tools = page.published ? (
    <Confirm button="Unpublish" title={`Unpublish ${page.title}?`} act={() => setPublished(false)}>
      <p>The page, its feed and its badge stop working until you publish it again.</p>
    </Confirm>
  ) : (
    mayAct && (
      <button type="button" class="button button-primary" onClick={publish}>
        Publish
      </button>
    )
  )
  return (
    <Panel title="Publication" tools={tools}>
      <div class="stack">
        <ActionError of={[publishing]} />
        <p>{page.published ? `${audience} can open this page.` : 'Nobody can open this page yet.'}</p>
        <CopyBlock label="Address" text={page.url} />
        <div class="actions">
          {page.published &&
            Object.entries(links).map(([name, href]) => (
              <a key={name} class="button" href={href} target="_blank" rel="noreferrer">
                {name}
              </a>
            ))}
          {page.slug === null && (
            <Confirm
              button="Renew link"
              title="Renew the link?"
              act={() => api.post(apiUrl('/status-pages/:id/renew-link', { id: page.id })).then(reload)}
            >
              <p>The old link stops working, and so do its feed and badge.</p>
            </Confirm>
          )}
        </div>
      </div>
    </Panel>
  )
}
