"""One member of a libtorrent crowd: TCP, its own piece size, every peer given; no tracker, DHT or local discovery.

    python3 crowd.py seed PATH TORRENT            writes the torrent, and prints a line when it seeds
    python3 crowd.py get FOLDER TORRENT PEER...   prints a line when ready, starts on a line of input, prints one when done
"""
import os
import sys
import time

import libtorrent as lt

PORT = 6881
role, path, torrent, *peers = sys.argv[1:]
session = lt.session({
    'listen_interfaces': f'0.0.0.0:{PORT}',
    'enable_dht': False,
    'enable_lsd': False,
    'enable_upnp': False,
    'enable_natpmp': False,
    'enable_outgoing_utp': False,
    'enable_incoming_utp': False,
    'alert_mask': 0,
})
folder = path
if role == 'seed':
    folder = os.path.dirname(path)
    storage = lt.file_storage()
    lt.add_files(storage, path)
    created = lt.create_torrent(storage)
    lt.set_piece_hashes(created, folder)
    with open(torrent, 'wb') as file:
        file.write(lt.bencode(created.generate()))
handle = session.add_torrent({'ti': lt.torrent_info(torrent), 'save_path': folder, 'flags': 0})
if role == 'get':
    print('ready', flush=True)
    sys.stdin.readline()
    for peer in peers:
        handle.connect_peer((peer, PORT))
while not handle.status().is_seeding:
    time.sleep(0.05)
print('done', flush=True)
sys.stdin.read()
