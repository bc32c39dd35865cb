/** The root component: signs in, opens the session and shows the view for the current URL. */

import type { ComponentChildren } from 'preact'
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { AcceptInvitation } from './account/accept-invitation.tsx'
import { ConfirmLink } from './account/confirm-link.tsx'
import { RequiredEnrolment } from './account/enrol.tsx'
import type { SessionInfo } from './api/resources.ts'
import { browser, storedZone } from './browser.ts'
import { PageHelp } from './help/help-link.tsx'
import badIcon from './icons/bad.svg'
import goodIcon from './icons/good.svg'
import idleIcon from './icons/idle.svg'
import unsureIcon from './icons/unsure.svg'
import warnIcon from './icons/warn.svg'
import { CurrentPage } from './pages.tsx'
import { BrandingContext, useBrandName } from './parts/brand.tsx'
import { Header, NoChannelNotice, StaleNotice } from './parts/header.tsx'
import { NewSecrets } from './parts/new-secrets.tsx'
import { Waiting } from './parts/panel.tsx'
import { RestoreNotices } from './parts/restore-notice.tsx'
import { SuspensionNotice } from './parts/suspension-notice.tsx'
import { ThemeContext, useTheme } from './parts/theme.ts'
import { useEntrance } from './state/entrance.ts'
import {
  type Session,
  type SessionOptions,
  SessionProvider,
  useLiveSession,
  useSession,
} from './state/session.tsx'
import { statusSentence, tabTitle } from './text/headline.ts'
import { showTimesIn, type Zone } from './text/time.ts'
import type { Tone } from './text/verdicts.ts'
import { SignIn } from './views/sign-in.tsx'

export function App() {
  const { entrance, ...entering } = useEntrance()
  const look = useTheme()
  if (entrance === null) return <FirstLoad sentence={entering.sentence} />
  return (
    <BrandingContext value={entrance.branding}>
      <Screen {...entering} entrance={entrance} look={look} />
    </BrandingContext>
  )
}

type ScreenProps = ReturnType<typeof useEntrance> & {
  entrance: SessionInfo
  look: ReturnType<typeof useTheme>
}

function Screen({ entrance, look, ...entering }: ScreenProps) {
  const { sentence, round, begin, onRead, signIn, signInWith, signOut, api, invitation, link } = entering
  const { theme, shown, choose } = look
  const [zone, setZone] = useState(storedZone.read)
  showTimesIn(zone)
  const chooseZone = (chosen: Zone) => {
    storedZone.write(chosen)
    setZone(chosen)
  }
  if (invitation !== undefined)
    return <AcceptInvitation key={invitation} api={api} token={invitation} signIn={signInWith} />
  // Keep the session, because this user has no API key to sign in with again.
  if (link !== undefined) return <ConfirmLink key={link} signIn={() => signInWith({ link, keep: true })} />
  const { me, public_url, phones_ring, has_sms_gateway, first_run, has_one_customer } = entrance
  if (me === null)
    return (
      <SignIn
        key={round}
        sentence={sentence}
        signIn={signIn}
        signInWithPassword={signInWith}
        servesCustomers={entrance.serves_customers}
        ssoUrl={entrance.single_sign_on ? `${public_url}/sso` : null}
      />
    )
  if (me.must_enrol) return <RequiredEnrolment api={api} onDone={() => void begin()} onSignOut={signOut} />
  return (
    <ThemeContext value={shown}>
      <Dashboard
        key={`${round} ${me.scope} ${me.customer_id}`}
        me={me}
        publicUrl={public_url}
        responderInstaller={entrance.responder_installer}
        canSendAlerts={phones_ring}
        hasSmsGateway={has_sms_gateway}
        unusableChannels={entrance.unusable_channels}
        isFirstRun={first_run}
        hasOneCustomer={has_one_customer}
        zone={zone}
        onRead={onRead}
        onRefused={begin}
      >
        <Header theme={theme} onTheme={choose} onZone={chooseZone} onSignOut={signOut} />
        {!phones_ring && (
          <UnlessNew>
            <NoChannelNotice me={me} />
          </UnlessNew>
        )}
        <SuspensionNotice me={me} />
        {me.customer_id === null && <RestoreNotices />}
        <StaleNotice />
      </Dashboard>
    </ThemeContext>
  )
}

function Dashboard({ children, ...options }: SessionOptions & { children: ComponentChildren }) {
  const session = useLiveSession(options)
  const { collection, id, action } = session.route
  const place = `${collection}/${id}/${action}`
  // On navigation, move the focus to the new page for keyboard and screen reader users.
  const content = useRef<HTMLDivElement>(null)
  const focus = () => content.current?.focus({ preventScroll: true })
  useLayoutEffect(() => {
    if (session.state.loaded && !content.current?.contains(document.activeElement)) focus()
  }, [place])
  useTab(session)
  const { state } = session
  return (
    <SessionProvider value={session}>
      <button type="button" class="skip button" onClick={focus}>
        Skip to content
      </button>
      {children}
      <div class="content" ref={content} tabIndex={-1}>
        {state.loaded ? (
          <NewSecrets>
            <CurrentPage key={place} />
            <PageHelp />
          </NewSecrets>
        ) : (
          <FirstLoad sentence={state.link.state === 'lost' ? state.link.sentence : null} />
        )}
      </div>
      <div class="hidden" aria-live="assertive" role="log">
        <p key={state.announcement.serial}>{state.announcement.text}</p>
      </div>
    </SessionProvider>
  )
}

/** Hides the notice while users set up their own first monitor, because that flow asks for a channel. */
function UnlessNew({ children }: { children: ComponentChildren }) {
  const { state, isFirstRun, hasOneCustomer } = useSession()
  return isFirstRun || (hasOneCustomer && state.counts.monitors === 0) ? null : children
}

function FirstLoad({ sentence }: { sentence: string | null }) {
  return (
    <main class="page first-load">
      {sentence !== null ? (
        <p class="failure" role="alert">
          {sentence}
        </p>
      ) : (
        <Waiting what="the monitors" />
      )}
    </main>
  )
}

const icons: Record<Tone, string> = {
  good: goodIcon,
  warn: warnIcon,
  bad: badIcon,
  unsure: unsureIcon,
  idle: idleIcon,
}

/** Shows the status in the tab's title and icon, so that it is visible from other tabs. */
function useTab({ state, serverOffsetMs }: Session): void {
  const isLive = !state.loaded || state.link.state === 'live'
  const title = tabTitle(state.counts, isLive, useBrandName())
  const icon = icons[isLive ? statusSentence(state.counts, browser.wallMs() + serverOffsetMs).tone : 'idle']
  useEffect(() => {
    document.title = title
    document.getElementById('favicon')?.setAttribute('href', icon)
  }, [title, icon])
}
