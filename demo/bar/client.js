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

/**
 * `opens`: the page of what the request creates, without its id. Returns why it was refused, if the API says.
 * @param {DOMStringMap} button
 */
async function send({ post = '', body, opens }) {
  const content = body === undefined ? {} : { body, headers: { 'content-type': 'application/json' } }
  const response = await fetch(post, { method: 'POST', ...content })
  const answer = await response.json().catch(() => ({}))
  if (!response.ok) return answer.detail ?? ''
  if (opens !== undefined) location.hash = opens + answer.id
  return ''
}

document.getElementById('demo')?.addEventListener('click', async ({ target }) => {
  const button = target instanceof Element && target.closest('[data-post]')
  if (!(button instanceof HTMLElement)) return
  const refusal = await send(button.dataset)
  document.getElementById('demo-error')?.replaceChildren(refusal)
  await refresh()
})

void poll()
