"""The keys that follow from a fleet file."""

import hashlib
import hmac
import pathlib
import tomllib


def derived(fleet_file: pathlib.Path, purpose: str) -> str:
    """The announce key or the API token of a host with this file."""
    secrets = tomllib.loads(fleet_file.read_text())["secrets"]
    return "".join(hmac.new(secret.encode(), f"shoal fleet 1 {purpose}".encode(), hashlib.sha256).hexdigest()[:32] for secret in secrets)
