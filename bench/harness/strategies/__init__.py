"""The ways of bringing one file to many machines that race against each other."""

from shoal_testing.clients import CLIENTS

from .bare import Bare
from .channel import Channel
from .http import Leader, Mirrors, Sharded
from .push import Push
from .swarm import SwarmStrategy

STRATEGIES = {strategy.name: strategy
              for strategy in (Leader(), Mirrors(), Sharded(), Bare(), Push(), Channel(), *(SwarmStrategy(client) for client in CLIENTS.values()))}
