/** The frame of every page: connection state, navigation, clock, theme and sign-out. */

import type { Me } from '../api/resources.ts'
import type { Theme } from '../browser.ts'
import { PageHelp } from '../help/help-link.tsx'
import { overviewHref, settingsHref } from '../links.ts'
import { Navigation } from '../navigation/navigation.tsx'
import { useAction, useNow } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { clockTime, howLong, type Zone, zonedTime, zoneName } from '../text/time.ts'
import { Brand } from './brand.tsx'
import { StateShape } from './mark.tsx'
import { ActionError } from './panel.tsx'

const nextTheme: Record<Theme, Theme> = { auto: 'dark', dark: 'light', light: 'auto' }
const themeWord: Record<Theme, string> = { auto: 'Auto', dark: 'Dark', light: 'Light' }

type Props = {
  theme: Theme
  onTheme: (theme: Theme) => void
  onZone: (zone: Zone) => void
  onSignOut: () => Promise<void>
}

export function Header({ theme, onTheme, onZone, onSignOut }: Props) {
  const { me, zone } = useSession()
  const [leaving, signOut] = useAction(onSignOut)
  const other = zone === 'utc' ? 'local time' : 'UTC'
  const now = useNow()
  return (
    <header class="top">
      <a class="brand" href={overviewHref}>
        <Brand />
      </a>
      <PageHelp />
      <LinkState />
      <Navigation>
        <div class="menu-foot">
          <button
            type="button"
            class="button button-quiet num"
            onClick={() => onZone(zone === 'utc' ? 'local' : 'utc')}
            title={`Show times in ${other}`}
          >
            {clockTime(now)} {zoneName(now)}
            <span class="hidden">; show times in {other}</span>
          </button>
          <button
            type="button"
            class="button button-quiet"
            onClick={() => onTheme(nextTheme[theme])}
            title="Theme: auto, dark or light"
          >
            <ThemeShape />
            {themeWord[theme]}
            <span class="hidden"> theme; change</span>
          </button>
          <a class="top-name" href="#/account">
            {me.name}
          </a>
          <button type="button" class="button button-quiet" onClick={signOut}>
            Sign out
          </button>
          <ActionError of={[leaving]} />
        </div>
      </Navigation>
    </header>
  )
}

function LinkState() {
  const { state } = useSession()
  const { link } = state
  if (link.state === 'live') {
    return (
      <span class="link tone-good" role="status">
        <StateShape shape="check" />
        Live
      </span>
    )
  }
  const word = link.state === 'connecting' && !state.loaded ? 'Connecting' : 'Reconnecting'
  return (
    <span class="link link-waiting tone-warn" role="status" title={word}>
      <StateShape shape="clock" />
      <span>{word}</span>
    </span>
  )
}

/** Shown above the page while disconnected, so that stale data is not mistaken for current data. */
export function StaleNotice() {
  const { state, serverOffsetMs } = useSession()
  const now = useNow()
  const { link } = state
  if (link.state === 'live' || !state.loaded || link.liveAtMs === null) return null
  const liveAtMs = link.liveAtMs + serverOffsetMs
  const age = howLong(Math.max(0, now - liveAtMs))
  const waitS =
    link.state === 'lost' ? Math.max(0, Math.ceil((link.retryAtMs + serverOffsetMs - now) / 1000)) : 0
  return (
    <div class="stale" role="alert">
      <StateShape shape="alert" />
      <p>
        <strong>Not live.</strong> Showing data from <span class="num">{zonedTime(liveAtMs, true)}</span> (
        {age} old). {link.state === 'lost' && <span>{link.sentence}</span>}{' '}
        <span aria-hidden="true" class="num">
          {waitS > 0 ? `Retrying in ${waitS} s.` : 'Retrying now.'}
        </span>
      </p>
    </div>
  )
}

export function NoChannelNotice({ me }: { me: Me }) {
  return (
    <aside class="stale no-channel" aria-label="Alert delivery">
      <StateShape shape="alert" />
      <p>
        <strong>Alerts are not being sent.</strong> SMS are only printed, and no contact has another channel.
        {me.scope !== 'read' && (
          <>
            {' '}
            <a href="#/contacts">Add push, chat or a webhook to a contact</a>
            {me.scope === 'operator' && (
              <>
                , or <a href={settingsHref('sms-gateways')}>add an SMS gateway</a>
              </>
            )}
            .
          </>
        )}
      </p>
    </aside>
  )
}

function ThemeShape() {
  return (
    <svg class="shape" viewBox="0 0 16 16" aria-hidden="true">
      <circle cx="8" cy="8" r="6.1" class="line" />
      <path d="M8 1.9a6.1 6.1 0 0 1 0 12.2Z" class="fill" />
    </svg>
  )
}
