"""What a program is put under. Each load is a context manager: on entry it has started the program and everything that loads it.

pid       of the program that is watched
requests  called again and again: does some requests, or looks for those that ended, and returns the seconds that each took
done      what was done so far, in words
PAUSE     seconds between two calls of `requests`
SIZE      how much there is of what UNIT names, unless said otherwise"""

from .assignments import Assignments
from .channels import Channels
from .clients import Clients
from .torrents import Torrents
from .tracker import Tracker
from .turnover import Turnover

LOADS = {"tracker": Tracker, "channels": Channels, "assign": Assignments, "torrents": Torrents, "clients": Clients, "turnover": Turnover}
