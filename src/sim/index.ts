/** The public interface of the simulator. */
export { type Forward, guardForward } from '../search/index.ts'
export { plot } from './plot.ts'
export type { NatReport, QueryClassReport, SimReport, StrategyReport } from './report.ts'
export { type SimProgress, type SimulationOptions, simulate } from './simulation.ts'
