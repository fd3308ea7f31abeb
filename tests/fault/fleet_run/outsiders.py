"""What a machine without the fleet file tries. It knows the info-hashes and the addresses, and it can read a cable.

Each host also has a second user, who has only an account there.
"""

import contextlib
import sys

from fleet_support import derived
from shoal_testing.capture import Capture
from shoal_testing.processes import Background, run
from shoal_testing.sshd import DISK, TMPDIR
from shoal_testing.tools import tool

from . import checker, content, hostile_peer
from .channel import NAME
from .checker import CLOSED, require
from .disk import large_files
from .machine import RELEASES
from .script import action, skip_unless

OTHER_USER = 4242


class Outsiders:
    def __init__(self, testbed, jobs, channel, transfers):
        self._testbed, self._jobs, self._channel, self._transfers = testbed, jobs, channel, transfers
        self._running = testbed.enter_context(contextlib.ExitStack())
        self._captures = {}

    def _info_hashes(self):
        release = not self._testbed.tracker.suffered and self._channel.ask_tracker("status")["release"]
        found = [*([release["info_hash"]] if release else []), *self._transfers.info_hashes.values()]
        skip_unless(found)
        return found

    @action
    def intrude(self):
        """Asks the tracker and every machine for the newest content."""
        skip_unless(self._testbed.configuration.security != "open")
        link = f"magnet:?xt=urn:btih:{self._info_hashes()[-1]}&tr={self._testbed.announce_url}"
        outsider = self._testbed.outsider
        peers = [f"--peer={machine.host.address}:{port}" for machine in self._testbed.machines.values() if machine is not outsider
                 for port in (6881, 6882)]

        def work(job):
            yield from job.run(outsider, "get", link, "-o", DISK, "--no-dht", "--timeout", "2s", "--seed-for", "0", *peers)
            require(job.code != 0 and not large_files(outsider.path(DISK)), CLOSED, f"{job} has downloaded content")

        self._jobs.start("intrude", (work, set()))

    @action
    def meddle(self, name):
        """The host's other user tries to control its daemon, and to learn what that has."""
        machine, programs = self._testbed.responding(name), self._testbed.programs
        user = [tool("setpriv"), f"--reuid={OTHER_USER}", f"--regid={OTHER_USER}", "--clear-groups", tool("env"), "HOME=/nonexistent"]
        link = f"magnet:?xt=urn:btih:{'1' * 40}"
        commands = [["unfollow", NAME], ["follow", NAME, "--to", TMPDIR], ["add", link, "--force", "--dir", RELEASES], ["list"], ["mirror", "list"],
                    ["remove", "all", "--delete-content"]]
        for command in commands:
            for address in ([], ["--rpc", "127.0.0.1:9091"]):
                done = run([*user, programs / "shoal", *command, *address], machine.host)
                checker.check_exit(f"{command[0]} of the other user", done.returncode, done.stderr, signalled=False)
                require(done.returncode != 0, CLOSED, f"another user of {name} has run {command + address}: {done.stdout}")

    @action
    def eavesdrop(self, name):
        skip_unless(self._testbed.configuration.security == "tls")
        for card in self._testbed.responding(name).host.link.cards:
            self._captures[f"{card.name} of {name}"] = self._running.enter_context(Capture(card.namespace, card.name))

    @action
    def misbehave(self, kind, hosts):
        """Runs a peer of hostile_peer.py against these machines."""
        outsider, log = self._testbed.outsider, self._testbed.new_log(f"peer-{kind}")
        victims = [machine.host.address for machine in self._testbed.named(hosts)]
        info_hash = self._info_hashes()[-1]
        pieces = self._transfers.piece_count()
        self._running.enter_context(Background([sys.executable, hostile_peer.__file__, kind, log.name, info_hash, pieces, outsider.host.address,
                                                self._testbed.announce_url, *victims], log, outsider.host))

    def stop(self):
        """The mirror's upstream has no TLS here, so its content is not looked for."""
        self._running.close()
        names = [name for name in self._testbed.recent_sources if f"org/{name}" not in self._testbed.hub.repositories]
        while self._captures:
            where, capture = self._captures.popitem()
            for name in names:
                require(not capture.shows(self._testbed.files(name)[content.WEIGHTS]), CLOSED, f"{name} can be read on {where}")
            for what, text in self._private_texts().items():
                require(text.encode() not in capture.data, CLOSED, f"{what} can be read on {where}")

    def _private_texts(self):
        fleet_file = self._testbed.fleet_file
        texts = {f"the {purpose} key": derived(fleet_file, purpose)[:32] for purpose in ("api", "announce")}
        texts |= {"the operator's token": (self._testbed.operator / "admin.token").read_text().strip(), "the channel's name": NAME}
        return texts if self._testbed.hub.repositories else texts | {"a file's name": "vocabulary"}
