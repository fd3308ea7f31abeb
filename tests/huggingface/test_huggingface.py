"""huggingface_hub downloads through the mirrors of a fleet. See run.sh."""

import os
import random
import signal
from concurrent.futures import ThreadPoolExecutor

from mirror_fleet import MIRROR, MirrorFleet
from shoal_testing.content import large_file
from shoal_testing.hub import Fault
from shoal_testing.processes import Background, wait_until

FILES = {"config.json": b"{}", "empty": b"", "sub/a b+ü.txt": b"text", "model.bin": random.Random(1).randbytes(3_000_000)}
SIZE = sum(map(len, FILES.values()))
MIB = 1 << 20


class HubCase(MirrorFleet):
    def setUp(self):
        super().setUp()
        self.hub = self.start_hub(page_size=2, xet=True)
        self.start_mirrors(2, models=self.hub.endpoint)

    def start_download(self, number=0, home="home", endpoint=f"http://{MIRROR}/models", **arguments):
        script = f"import huggingface_hub; huggingface_hub.snapshot_download('org/repo', **{arguments!r})"
        environment = {"HF_HOME": self.folder / home, "HF_ENDPOINT": endpoint, "HF_HUB_DISABLE_TELEMETRY": "1", "HF_HUB_DISABLE_PROGRESS_BARS": "1"}
        return self.enterContext(Background([os.environ["HUB_PYTHON"], "-c", script], self.folder / f"{home}.out", self.hosts[number], env=environment))

    def download(self, *where, **arguments):
        client = self.start_download(*where, **arguments)
        self.assertEqual(client.wait(), 0, client.output())
        self.assertEqual([request for request in self.hub.requests if not request.headers["user-agent"].startswith("shoal/")], [])

    def snapshot(self, commit, home="home"):
        return {str(path.relative_to(root)): path.read_bytes() for root in (self.folder / home).glob(f"hub/*/snapshots/{commit}")
                for path in root.rglob("*") if path.is_file()}


class Downloads(HubCase):
    def test_two_hosts_at_once_and_then_a_moved_branch(self):
        commit = self.hub.commit("org/repo", FILES)
        with ThreadPoolExecutor() as pool:
            list(pool.map(self.download, (0, 1), ("home", "other"), (f"http://{MIRROR}/models", f"http://{MIRROR}")))
        self.assertTrue(self.snapshot(commit) == self.snapshot(commit, "other") == FILES)
        self.assertEqual(self.hub.body_bytes, SIZE)
        changed = {**FILES, "config.json": b"[1]"}
        commit = self.hub.commit("org/repo", changed)
        self.download(0, "new")
        self.assertTrue(self.snapshot(commit, "new") == changed)
        self.assertEqual(self.hub.body_bytes, SIZE + 3)

    def test_a_private_dataset_needs_the_token_although_it_is_cached(self):
        commit = self.hub.commit("datasets/org/repo", FILES, private=True)
        self.download(repo_type="dataset", token=self.hub.token)
        self.assertTrue(self.snapshot(commit) == FILES)
        self.start_download(0, "other", repo_type="dataset").wait_for("RepositoryNotFoundError")
        self.assertEqual(self.request(self.member, f"/models/datasets/org/repo/resolve/{commit}/model.bin", server=("127.0.0.1", 9180))[0], 401)
        self.assertEqual(self.hub.body_bytes, SIZE)


class WrongBytes(HubCase):
    """The client verifies nothing. It writes 10 MiB at a time, and resumes after what it has written."""

    def setUp(self):
        super().setUp()
        self.files = {"model.bin": large_file(self.folder / "model.bin", 40 * MIB).read_bytes()}
        self.commit = self.hub.commit("org/repo", self.files)

    def assert_never_a_wrong_file(self):
        for _ in range(3):
            succeeded = self.start_download().wait() == 0
            self.assertTrue(self.snapshot(self.commit) == (self.files if succeeded else {}), "wrong bytes became a file")
        self.download(force_download=True)
        self.assertTrue(self.snapshot(self.commit) == self.files)

    def receive_a_wrong_prefix(self):
        self.hub.faults.append(Fault("model.bin", wrong_at=1000, hold_at=30 * MIB))
        client = self.start_download()
        wait_until(lambda: any(path.stat().st_size for path in self.folder.glob("home/**/*.incomplete")), "the client writes")
        return client

    def test_a_resume_after_the_mirror_cut_the_response(self):
        client = self.receive_a_wrong_prefix()
        self.hub.faults[0].released.set()
        client.wait()
        self.download(0, "other")  # The mirror now has the right bytes.
        self.assert_never_a_wrong_file()

    def test_a_resume_after_the_client_was_killed(self):
        self.receive_a_wrong_prefix().stop(signal.SIGKILL)
        self.hub.faults[0].released.set()
        self.assert_never_a_wrong_file()

    def test_a_resume_after_the_daemon_was_killed(self):
        client = self.receive_a_wrong_prefix()
        self.programs[1].stop(signal.SIGKILL)
        self.start_mirror(self.member, models=self.hub.endpoint)
        client.wait()
        self.assert_never_a_wrong_file()
