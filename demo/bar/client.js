/** Runs in the browser: keeps the demo bar current, and sends its buttons' requests with the user's session. */

const pollMs = 1000
/** @type {Map<string, string>} */
const shown = new Map()
let wasPreparing = false

async function refresh() {
  /** @type {import('./view.ts').BarParts} */
  const { is_preparing, ...parts } = await (await fetch('/demo/bar')).json()
  // The dashboard has loaded its figures before the sample history existed.
  if (wasPreparing && !is_preparing) location.reload()
  wasPreparing = is_preparing
  const focusedId = document.activeElement?.closest('#demo [id]')?.id
  for (const [name, content] of Object.entries(parts)) {
    const element = document.getElementById(`demo-${name}`)
    if (element !== null && shown.get(name) !== content) element.innerHTML = content
    shown.set(name, content)
  }
  if (focusedId !== undefined) document.getElementById(focusedId)?.focus({ preventScroll: true })
}

async function poll() {
  // The dashboard itself says when the demo cannot be reached.
  if (!document.hidden) await refresh().catch(() => {})
  setTimeout(poll, pollMs)
}

document.getElementById('demo')?.addEventListener('click', async ({ target }) => {
  const path = target instanceof Element && target.closest('[data-post]')?.getAttribute('data-post')
  if (!path) return
  await fetch(path, { method: 'POST' })
  await refresh()
})

void poll()
