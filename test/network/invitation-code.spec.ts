import assert from 'node:assert/strict'
import { INVITATION_FILE_NAME } from '../../src/typed/invitation-text.ts'
import { LocalNodes } from './local-nodes.ts'
import { send } from './send-nodes.ts'

describe('an invitation that is sent with a code', () => {
  it('is never saved as a download, and lets its receiver join', async () => {
    await using net = await LocalNodes.inMemory()
    const ben = await net.join('ben', { dial: true })
    const ana = await net.start('ana', [], { bootstrap: [ben.address], dial: true })
    await ana.node.group.create('family')
    const paths = [await net.write(INVITATION_FILE_NAME, (await ana.node.group.invite('ben')).link)]
    const { code, ended } = await send(ana, paths, false, { outside: true })

    await assert.rejects(ben.get({ target: code }), { reason: 'invitation-code' })
    const { code: exitCode, err } = await ben.cli('group', 'join', code)

    assert.deepEqual(
      [exitCode, (await ben.status()).group?.name, await ben.downloads()],
      [0, 'family', []],
      err
    )
    assert.match(err, /invitation to the group family\n/)
    await ended
  })
})
