"""A second channel on the first hosts. It gets content before the main one does, so that they have two copies of one torrent."""

from shoal_testing.processes import run

from . import checker
from .machine import STAGING
from .script import action, skip_unless

NAME, FILE = "llm/staging", "llm-staging.channel"


class StagingChannel:
    def __init__(self, testbed, channel, administration):
        self._testbed, self._channel, self._administration = testbed, channel, administration
        self.hosts = testbed.hosts[:testbed.configuration.staging]
        self.newest = None

    def create(self):
        testbed = self._testbed
        if self.hosts:
            self._channel.administer("channel", "create", NAME, "--root", "root.key", "--publisher", "publisher.pub", "--tracker", testbed.announce_url)
            self._channel.register()
        for machine in self.hosts:
            run([*machine.environment(), testbed.programs / "shoal", "follow", testbed.operator / FILE, "--to", STAGING,
                 "--place", testbed.configuration.place], machine.host, check=True)

    @action
    def publish_staging(self, name):
        """The origin's daemon serves the release from then on."""
        testbed = self._testbed
        skip_unless(self.hosts)
        self._administration.require_quiet()
        self._channel.administer("publish", NAME, testbed.source(testbed.origin, name), "--no-wait", "--key", "publisher.key",
                                 "--token-file", testbed.token_file, "--fleet", testbed.fleet_file)
        self.newest = name

    def unsettled_staging(self):
        return [f"in {NAME} on {machine.name}, {wrong}" for machine in self.hosts if self.newest and machine in self._testbed.hosts
                if (wrong := checker.difference(machine.path(STAGING) / "current", self._testbed.files(self.newest)))]
