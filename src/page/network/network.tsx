/**
 * The Network view, with tabs for the map, the peer table and aggregates.
 */
import { signal } from '@preact/signals'
import { uiStrings } from '../words/ui-strings.ts'
import { AggregatesView } from './aggregates.tsx'
import { LazyNetworkMap } from './map-part.tsx'
import { Peers } from './peers.tsx'

const VIEWS = { map: LazyNetworkMap, table: Peers, numbers: AggregatesView }
const view = signal<keyof typeof VIEWS>('map')

export function NetworkPage() {
  const w = uiStrings.value
  const View = VIEWS[view.value]
  return (
    <div class="network">
      <h1 class="unseen">{w.network}</h1>
      <fieldset class="tabs">
        <legend class="unseen">{w.views}</legend>
        {(Object.keys(VIEWS) as (keyof typeof VIEWS)[]).map(name => (
          <label key={name}>
            <input
              type="radio"
              name="view"
              checked={view.value === name}
              onChange={() => (view.value = name)}
            />
            <span>{w[name]}</span>
          </label>
        ))}
      </fieldset>
      <View />
    </div>
  )
}
