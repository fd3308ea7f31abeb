"""What a push and a release have in common."""

from shoal_testing.clients import CLIENTS

from ..command import UsageError
from ..testbed.conditions import Conditions
from ..testbed.program import Program
from ..testbed.testbed import Testbed
from .strategy import Strategy


class SentStrategy(Strategy):
    """The command of `leech` is a server that runs before the race, which then begins with one command on the origin."""

    is_swarm = True

    def versions(self) -> dict[str, str]:
        return {"shoal": CLIENTS["shoal"].version()}

    def servers(self, conditions: Conditions) -> int:
        if conditions.join or conditions.mix or conditions.origins > 1 or conditions.shoal_options:
            raise UsageError(f"{self.name} cannot be combined with --join, --mix, --origins or --shoal-options")
        return 1

    def formula(self, conditions: Conditions) -> float:
        return float(conditions.bound())

    def prepare(self, testbed: Testbed, hosts: list[Program]) -> list[object]:
        """Waits until the hosts' servers are ready, and returns the origin's command."""
        raise NotImplementedError
