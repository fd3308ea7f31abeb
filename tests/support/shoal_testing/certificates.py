"""Certificates for servers under test."""

import time

from .processes import run
from .tools import tool

EC = ("ec", "-pkeyopt", "ec_paramgen_curve:prime256v1")
RSA = ("rsa:2048",)
ED25519 = ("ed25519",)


def make_certificate(certificate, key, days=90, name="x", alt_name=None, algorithm=EC, authority=None):
    """Writes both files. The certificate is valid until so many days from now; with 0 days it has expired.

    @param alt_name   such as IP:127.0.0.1
    @param authority  the files of the certificate and the key that sign it; None: it is self-signed
    """
    extension = ("-addext", f"subjectAltName={alt_name}") if alt_name else ()
    signer = ("-CA", authority[0], "-CAkey", authority[1]) if authority else ()
    run([tool("openssl"), "req", "-x509", "-newkey", *algorithm, "-nodes", "-keyout", key, "-out", certificate, "-days", max(days, 1),
         "-subj", f"/CN={name}", *extension, *signer], check=True)
    if days == 0:  # `req` refuses 0, and OpenSSL 3.5 refuses a negative number everywhere.
        run([tool("openssl"), "x509", "-in", certificate, "-signkey", key, "-days", 0, "-out", certificate], check=True)
        time.sleep(1.1)
