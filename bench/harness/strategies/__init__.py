"""The ways of bringing one file to many machines that race against each other."""

from shoal_testing.clients import CLIENTS

from .bare import Bare
from .http import Leader, Mirrors, Sharded
from .swarm import SwarmStrategy

STRATEGIES = {strategy.name: strategy
              for strategy in (Leader(), Mirrors(), Sharded(), Bare(), *(SwarmStrategy(client) for client in CLIENTS.values()))}
