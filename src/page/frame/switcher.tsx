/**
 * The menu of this computer's groups.
 */
import { Check, Plus, RotateCw, Users } from 'lucide'
import type { ComponentChildren } from 'preact'
import { useEffect } from 'preact/hooks'
import { MAIN_NODE } from '../../base/node-names.ts'
import type { GroupNode } from '../../node/api/group-node-shapes.ts'
import { callApi, NODE, urlOfNode } from '../api/client.ts'
import {
  distinctGroupName,
  groupNodes,
  hueOfNode,
  refreshGroupNodesInBackground
} from '../api/group-nodes.ts'
import { status } from '../api/live.ts'
import { networkName } from '../ui/current-group.tsx'
import { Icon } from '../ui/icon.tsx'
import { isAddingGroup } from '../ui/invitation.ts'
import { Kind } from '../ui/kind-icon.tsx'
import { Menu } from '../ui/menu.tsx'
import { initialsOf } from '../ui/monogram.ts'
import { onlineCount } from '../ui/people.tsx'
import { pathTo } from '../ui/routes.ts'
import { showErrorToast } from '../ui/toast.tsx'
import { leavePage } from '../ui/unfinished-work.ts'
import { uiStrings } from '../words/ui-strings.ts'

export function Switcher({ class: className, children }: { class: string; children: ComponentChildren }) {
  const hue = hueOfNode(NODE)
  useEffect(() => drawTabIcon(networkName.value, hue), [networkName.value, hue])

  return (
    <Menu class={className} opener={children}>
      <Choices />
    </Menu>
  )
}

function Choices() {
  const w = uiStrings.value
  useEffect(refreshGroupNodesInBackground, [])

  return (
    <div class="switcher">
      {groupNodes.value.map(node => (
        <Choice key={node.name} node={node} />
      ))}
      <hr />
      <a href={pathTo('group')}>
        <Icon of={Users} />
        {status.value?.group ? w.groups.members : w.group.open}
      </a>
      <button type="button" aria-haspopup="dialog" onClick={() => (isAddingGroup.value = true)}>
        <Icon of={Plus} />
        {w.groups.add}
      </button>
    </div>
  )
}

function Choice({ node: { name, group, peers, problem } }: { node: GroupNode }) {
  const w = uiStrings.value
  const isCurrent = name === NODE
  const online = isCurrent ? onlineCount.value : peers
  const label = (title: string, detail: string): ComponentChildren => (
    <>
      <Kind of="group" hue={hueOfNode(name)} />
      <span title={title}>
        <bdi class="cut">{title}</bdi>
        <small class={problem || group?.isRemoved ? 'trouble' : ''}>{detail}</small>
      </span>
    </>
  )

  const retry = async (): Promise<void> => {
    await callApi('POST /groups', { body: { name }, node: MAIN_NODE })
    leavePage(() => location.assign(urlOfNode(name)))
  }
  if (problem)
    return (
      <button
        type="button"
        class="net"
        title={w.causeOf(problem.reason ?? '')}
        onClick={() => retry().catch(showErrorToast)}
      >
        {label(group?.name ?? name, `${w.groups.notRunning} · ${w.retry}`)}
        <Icon of={RotateCw} />
      </button>
    )

  const url = urlOfNode(name) + pathTo('find')
  const onClick = (event: MouseEvent): void => {
    if (isCurrent || event.ctrlKey || event.metaKey || event.shiftKey) return
    event.preventDefault()
    leavePage(() => location.assign(url))
  }
  return (
    <a class="net" href={url} aria-current={isCurrent || undefined} onClick={onClick}>
      {label(
        group ? distinctGroupName(group.name, name) : w.frame.openNetwork,
        group?.isRemoved ? w.groups.removedYou : online > 0 ? w.home.online(online) : w.frame.nobody
      )}
      {isCurrent && <Icon of={Check} />}
    </a>
  )
}

/** Gives the browser tab the group's initials, in its hue. */
function drawTabIcon(name: string, hue = 0): void {
  const canvas = Object.assign(document.createElement('canvas'), { width: 64, height: 64 })
  const pen = canvas.getContext('2d')
  if (pen === null) return

  pen.fillStyle = `oklch(0.5 0.13 ${hue})`
  pen.roundRect(0, 0, 64, 64, 14)
  pen.fill()
  Object.assign(pen, { fillStyle: 'white', font: 'bold 38px sans-serif', textAlign: 'center' })
  pen.fillText(initialsOf(name), 32, 46, 58)

  const link = document.querySelector('link[rel=icon]')
  canvas.toBlob(blob => blob && link?.setAttribute('href', URL.createObjectURL(blob)))
}
