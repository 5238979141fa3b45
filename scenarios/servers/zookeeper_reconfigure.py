"""Changes the membership through the local server: adds an observer that never starts, or removes it."""
from kazoo.client import KazooClient

client = KazooClient("127.0.0.1:2181")
client.start(timeout=2)
if b"server.99=" in client.get("/zookeeper/config")[0]:
    client.reconfig(joining=None, leaving="99", new_members=None)
else:
    client.reconfig(joining="server.99=localhost:2899:3899:observer;2199", leaving=None, new_members=None)
client.stop()
