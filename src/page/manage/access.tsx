/**
 * Trusted networks, and blocked peers, subnets and content.
 */

import { useState } from 'preact/hooks'
import { callApi } from '../api/client.ts'
import { ifAgreed } from '../ui/ask.tsx'
import { ErrorMessage, useAsyncValue } from '../ui/async-value.tsx'
import { PaginationButtons, paginate } from '../ui/pagination.tsx'
import { uiStrings } from '../words/ui-strings.ts'

export function LanTrustList() {
  const w = uiStrings.value
  const { value, problem, trackAction, reload } = useAsyncValue(signal => callApi('GET /lan', { signal }))
  const change = (verb: 'trust' | 'forget', subnet: string): void => {
    const send = () => callApi(`POST /lan/${verb}`, { body: { subnet } }).then(reload)
    trackAction(verb === 'forget' ? send() : ifAgreed(w.manage.trustSure(subnet), w.manage.trust, send))
  }
  return (
    <section>
      <h2>{w.manage.networks}</h2>
      <p>{value?.networks.length === 0 ? w.manage.noNetworks : w.manage.networksHelp}</p>
      <ul class="entries">
        {value?.networks.map(({ subnet, gateway, isPresent, isTrusted, since }) => {
          const verb = isTrusted ? 'forget' : 'trust'
          return (
            <li key={`${subnet} ${gateway}`}>
              <p>
                <b>{subnet}</b> {w.manage.network(isTrusted, isPresent)}
              </p>
              {isTrusted && since === undefined ? (
                <span>{w.manage.fixedBy('--trust-lan')}</span>
              ) : (
                <button
                  type="button"
                  aria-label={`${w.manage[verb]}: ${subnet}`}
                  onClick={() => change(verb, subnet)}
                >
                  {w.manage[verb]}
                </button>
              )}
            </li>
          )
        })}
      </ul>
      <ErrorMessage text={problem} />
    </section>
  )
}

export function BlockedPeerList() {
  const w = uiStrings.value
  const { value, problem, trackAction, reload } = useAsyncValue(signal => callApi('GET /blocks', { signal }))
  const [page, setPage] = useState(0)
  const blocks = value?.blocks ?? []
  const { from, visible } = paginate(blocks, page)
  const block = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault()
    const form = event.target as HTMLFormElement
    await callApi('POST /blocks', { body: { target: String(new FormData(form).get('blocked')).trim() } })
    form.reset()
    await reload()
  }
  return (
    <section>
      <h2>{w.manage.blocks}</h2>
      {value?.blocks.length === 0 && <p>{w.manage.noBlocks}</p>}
      <ul class="entries">
        {visible.map(({ target, name }) => (
          <li key={target}>
            <p>
              <b>
                <bdi>{name}</bdi>
              </b>{' '}
              <span class="code">{target}</span>
            </p>
            <button
              type="button"
              aria-label={`${w.manage.unblock}: ${name ?? target}`}
              onClick={() =>
                trackAction(callApi('DELETE /blocks/:target', { params: { target } }).then(reload))
              }
            >
              {w.manage.unblock}
            </button>
          </li>
        ))}
      </ul>
      <PaginationButtons label={w.manage.blocks} from={from} count={blocks.length} onPageChange={setPage} />
      <form class="setting" onSubmit={event => trackAction(block(event))}>
        <label for="blocked">{w.manage.blockHelp}</label>
        <div>
          <input id="blocked" name="blocked" required autocomplete="off" autocapitalize="off" />
          <button type="submit">{w.manage.block}</button>
        </div>
      </form>
      <ErrorMessage text={problem} />
    </section>
  )
}
