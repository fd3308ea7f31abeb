"""The content that the benchmarks copy."""

import pathlib
import ssl

_CHUNK = 1 << 20


def random_file(path: pathlib.Path, size: int) -> pathlib.Path:
    """Incompressible. OpenSSL's generator is several times faster than Python's, which matters for gigabytes."""
    with open(path, "wb") as file:
        for offset in range(0, size, _CHUNK):
            file.write(ssl.RAND_bytes(min(_CHUNK, size - offset)))
    return path
