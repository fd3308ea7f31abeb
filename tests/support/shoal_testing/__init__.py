"""What the end-to-end and interop tests share: the real programs, hosts of their own address, real content."""

import os

# No test may write to the real home. A test that needs a cache names its own directory.
os.environ["XDG_CACHE_HOME"] = os.devnull
