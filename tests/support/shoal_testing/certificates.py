"""Certificates for servers under test."""

import subprocess
import time


def make_certificate(certificate, key, days=90):
    """Self-signed, valid until so many days from now. With 0 days it has expired."""
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-keyout", key,
                    "-out", certificate, "-days", "90", "-subj", "/CN=x"], check=True, capture_output=True)
    subprocess.run(["openssl", "x509", "-in", certificate, "-signkey", key, "-days", str(days), "-out", certificate], check=True,
                   capture_output=True)
    if days == 0:  # OpenSSL 3.5 refuses a negative number.
        time.sleep(1.1)
