import { MAX_GROUP_NODES, nodeNameFor } from '../../base/node-names.ts'
import { ApiError, callApi } from '../api/client.ts'
import { groupNodes, refreshGroupNodes } from '../api/group-nodes.ts'
import { TranslatedError } from '../ui/attempt.ts'
import { uiStrings } from '../words/ui-strings.ts'

/** Starts a node for `work`, and stops it afterwards unless it has entered a group. */
export async function withNewNode<Result>(
  groupName: string,
  work: (node: string) => Promise<Result>
): Promise<Result> {
  await refreshGroupNodes()
  const taken = groupNodes.value.map(({ name }) => name)
  if (taken.length > MAX_GROUP_NODES) throw new TranslatedError(uiStrings.value.groups.full)

  for (;;) {
    const name = nodeNameFor(groupName, taken)
    try {
      await callApi('POST /groups', { body: { name } })
      return await work(name)
    } catch (error) {
      if (!(error instanceof ApiError && error.reason === 'group-node-used')) throw error
      taken.push(name)
    } finally {
      await callApi('DELETE /groups/:name', { params: { name } }).catch(error =>
        console.debug('the new node could not be stopped', error)
      )
    }
  }
}
