/**
 * The map and what belongs to it, loaded when somebody opens it first.
 */
import { lazy } from '../ui/lazy.tsx'

const load = () => import('./map/map.tsx')

export const MapPart = lazy(async () => (await load()).NetworkMap, <figure class="chart" />)
export const ValuesPart = lazy(async () => (await load()).ValueChart, <figure class="chart" />)
