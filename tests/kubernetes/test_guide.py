"""The transcripts of the guide to Kubernetes, on a new cluster that run.sh has started."""

import os
import unittest

import transcripts
from cluster import KUBE, ROOT, command
from installation import provide_tracker_volume
from shoal_testing.hub import Hub


class Guide(unittest.TestCase):
    def test_the_commands_print_what_the_guide_shows(self) -> None:
        hub = Hub(("10.0.0.2", 8000))
        self.addCleanup(hub.close)
        hub.commit("acme/tiny", {"config.json": b"{}", "model.safetensors": bytes(2 << 20)})
        command("push_image", "team/server:v1", KUBE / "image", '{"Env": ["PATH=/bin"], "Cmd": ["sleep", "inf"]}')
        command("kubectl", "create", "namespace", "inference")
        command("kubectl", "label", "nodes", "--all", "topology.kubernetes.io/zone=eu-1a")
        provide_tracker_volume()
        document = transcripts.Document(ROOT / "docs/kubernetes.md", slow="kubernetes")
        self.assertEqual(document.checks, {"kubernetes"})
        printed = transcripts.run(document, os.environ["SHOAL_BIN"], isolated=False)
        if found := "\n".join(transcripts.differences(document, printed)):
            self.fail(f"\n{found}")
