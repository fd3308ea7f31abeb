"""What the kernel says of the hosts: processor time, memory, ports. Everything is read from outside the programs."""

from shoal_testing import namespaces

from .. import machine


def dropped_by_cores():
    """Packets that the machine itself lost because a core's queue was full: none belongs in a fair race."""
    with open("/proc/net/softnet_stat", encoding="ascii") as file:
        return sum(int(line.split()[1], 16) for line in file)


class Ports:
    """Bytes each host sent and received, counted at its port of the switch, headers included."""

    def __init__(self, network):
        self._port_host = {host.port: host.number for host in network.hosts}
        with namespaces.inside(network.switch):
            self._file = open("/proc/thread-self/net/dev", "rb", buffering=0)

    def read(self):
        """Host number -> (sent, received)."""
        self._file.seek(0)
        counts = {}
        for line in _whole(self._file).decode("ascii").splitlines()[2:]:
            name, _, numbers = line.partition(":")
            host = self._port_host.get(name.strip())
            if host is not None:
                words = numbers.split()
                counts[host] = (int(words[0]), int(words[8]))
        return counts

    def close(self):
        self._file.close()


def usage_by_host(network):
    """Host number -> {cpu_s, peak_bytes, pss_bytes} of all processes in it, children that ended included."""
    number = {host.namespace: host.number for host in network.hosts}
    found = {}
    for namespace, pids in namespaces.processes(number).items():
        usage = found.setdefault(number[namespace], {"cpu_s": 0.0, "peak_bytes": 0, "pss_bytes": 0})
        for pid in pids:
            try:
                usage["cpu_s"] += machine.processor_seconds(pid, children=True)
                usage["peak_bytes"] += machine.memory(pid).get("VmHWM", 0)
                usage["pss_bytes"] += machine.memory(pid, "smaps_rollup").get("Pss", 0)
            except OSError:
                continue  # it ended between the look and the read
    return found


def _whole(file):
    """All of a /proc file, which hands out a page or so a read."""
    chunks = []
    while chunk := file.read(1 << 20):
        chunks.append(chunk)
    return b"".join(chunks)
