import assert from 'node:assert/strict'
import { INVITATION_FILE_NAME } from '../../src/typed/invitation-text.ts'
import { LocalNodes } from './local-nodes.ts'
import { getSent, send } from './send-nodes.ts'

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

  it('may have any file name', async () => {
    await using net = await LocalNodes.inMemory()
    const ben = await net.join('ben', { dial: true })
    const ana = await net.start('ana', [], { bootstrap: [ben.address], dial: true })
    await ana.node.group.create('family')
    const paths = [await net.write('link.txt', (await ana.node.group.invite('ben')).link)]
    const { code } = await send(ana, paths, false, { outside: true })

    assert.equal((await ben.cli('group', 'join', code)).code, 0)
  })
})

describe("a file's code that is typed as an invitation", () => {
  it('stays unused, so another device receives the file', async () => {
    await using net = await LocalNodes.inMemory()
    const ben = await net.join('ben')
    const cleo = await net.join('cleo')
    const ana = await net.start('ana', [], { bootstrap: [ben.address, cleo.address], dial: true })
    const { code, ended } = await send(ana, [await net.write('letter.txt', 'Dear Cleo')])

    const refused = await ben.cli('group', 'join', code)
    assert.equal(refused.code, 2)
    assert.match(refused.err, /carries a file, not an invitation/)

    await cleo.get({ target: code })
    assert.deepEqual(
      (await ended).receivers.map(({ peerId }) => peerId),
      [cleo.peerId]
    )
  })

  it('is not confirmed to a sender that does not refuse it', async () => {
    await using net = await LocalNodes.inMemory()
    const ana = await net.start('ana')
    // A node's own code needs no handshake, so nothing refuses the request.
    const { code, ended } = await send(ana, [await net.write('letter.txt', 'Dear Ana')])

    const content = await ana.node.openContent(
      { target: code, invitation: true },
      { signal: AbortSignal.timeout(30_000) }
    )
    await assert.rejects(Array.fromAsync(content.read()), { reason: 'file-code' })
    content.close()

    assert.equal((await getSent(ana, code)).type, 'done')
    await ended
  })
})
