/**
 * What `doctor` concludes from the status of a node. Pure.
 */
import type { DoctorCheck, Status } from '../api/api.ts'

export function networkChecks({ addresses, neighbours, reach, warnings }: Status): DoctorCheck[] {
  const none =
    'none yet: start another node on this LAN, or start this one with --bootstrap and the address of a running node'
  return [
    {
      name: 'listening',
      ok: addresses.length > 0,
      detail: addresses.join(', ') || 'on no address: check --listen, and whether the port is in use'
    },
    { name: 'neighbours', ok: neighbours > 0, detail: neighbours > 0 ? `${neighbours}` : none },
    {
      name: 'reachable',
      ok: reach.test?.succeeded !== false || reach.by === 'relay',
      detail: reach.advice === null ? reach.detail : `${reach.detail}. To improve this, ${reach.advice}`
    },
    ...warnings.map(detail => ({ name: 'warning', ok: false, detail }))
  ]
}
