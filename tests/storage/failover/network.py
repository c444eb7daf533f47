# SPDX-License-Identifier: Apache-2.0
"""Where the servers of a test run: on loopback, or each in a network namespace of its own."""

import contextlib
import socket
import subprocess


class Loopback:
    storage_address = "127.0.0.1"

    def address(self, _):
        return "127.0.0.1"

    def prefix(self, _):
        return []


class Namespaces(contextlib.ExitStack):
    """This process must be in a new namespace, which becomes the router between the others.

    The clients and the back end run in it. Each namespace ends with its processes.
    """

    storage_address = "10.47.0.1"

    def __init__(self, count):
        super().__init__()
        self.holders = []
        routes = subprocess.check_output(["ip", "route", "show", "table", "all"])
        assert not routes, f"this is not a new network namespace: {socket.if_nameindex()}"
        self.ip("link set lo up", f"address add {self.storage_address}/32 dev lo")
        with open("/proc/sys/net/ipv4/ip_forward", "w") as setting:
            setting.write("1")
        for host in range(count):
            holder = self.enter_context(subprocess.Popen(
                ["unshare", "--net", "sh", "-c", "echo; exec cat"],
                stdin=subprocess.PIPE, stdout=subprocess.PIPE))
            holder.stdout.readline()
            self.holders.append(holder)
            router = f"10.47.{host + 1}.1"
            self.ip(f"link add host{host} type veth peer name uplink netns {holder.pid}",
                    f"address add {router}/24 dev host{host}", f"link set host{host} up")
            self.ip("link set lo up", f"address add {self.address(host)}/24 dev uplink",
                    "link set uplink up", f"route add 10.47.0.0/16 via {router}", host=host)

    def address(self, host):
        return f"10.47.{host + 1}.2"

    def prefix(self, host):
        return ["nsenter", "--net", "--target", str(self.holders[host].pid)]

    def ip(self, *commands, host=None):
        prefix = [] if host is None else self.prefix(host)
        subprocess.run([*prefix, "ip", "-batch", "-"], input="\n".join(commands) + "\n", text=True,
                       check=True)

    @contextlib.contextmanager
    def dropping_to(self, host, sources):
        """Silently drops the packets from these addresses to a server."""
        rules = [f"from {source} to {self.address(host)} blackhole" for source in sources]
        self.ip(*(f"rule add {rule}" for rule in rules))
        yield
        self.ip(*(f"rule delete {rule}" for rule in rules))

    @contextlib.contextmanager
    def dropping_from(self, host, targets):
        """Silently drops a server's packets to these addresses, with a gateway that is absent."""
        absent = f"10.47.{host + 1}.99"
        self.ip(f"neighbour replace {absent} lladdr 02:00:00:00:00:99 dev uplink",
                *(f"route add {target} via {absent}" for target in targets), host=host)
        yield
        self.ip(*(f"route delete {target}" for target in targets), host=host)
