/**
 * The network map and the value chart, loaded lazily on first use.
 */
import { lazy } from '../ui/lazy.tsx'

const load = () => import('./map/map.tsx')

export const LazyNetworkMap = lazy(async () => (await load()).NetworkMap, <figure class="chart" />)
export const LazyValueChart = lazy(async () => (await load()).ValueChart, <figure class="chart" />)
