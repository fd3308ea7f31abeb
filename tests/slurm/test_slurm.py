"""`shoal push` finds the nodes of its Slurm job and starts itself there with srun. Each test prints its job's output."""

import json
import pathlib
import shlex
import sys
import tempfile
import unittest

from shoal_testing import content
from shoal_testing.processes import run, wait_until
from shoal_testing.slurm import Slurm
from shoal_testing.sshd import DISK, Cluster

BENCH = pathlib.Path(__file__).resolve().parents[2] / "bench" / "push" / "run.py"


class Jobs(unittest.TestCase):
    def start(self, **options):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-slurm-")))
        self.source = content.folder_of_real_files(self.folder / "dataset", 40)
        self.cluster = self.enterContext(Cluster(self.folder, 4, **options))
        for host in self.cluster.hosts:
            host.sshd.stop()  # only srun can reach the nodes
        self.slurm = Slurm(self.cluster)

    def batch(self, command, *options):
        """The exit code and the output of a batch job."""
        log = self.folder / "job.log"
        done = self.slurm.run("sbatch", "--wait", f"--output={log}", f"--chdir={self.folder}", *options, f"--wrap={command}")
        self.assertTrue(log.exists(), done.stderr)
        print(f"\n$ {shlex.join(['sbatch', *options, '--wrap', command])}\n{log.read_text()}", end="")
        return done.returncode, log.read_text()

    def assert_copies(self, names):
        for host in self.cluster.hosts:
            copy = host.disk / self.source.name
            self.assertEqual(copy.exists(), host.name in names, host.name)
            if host.name in names:
                self.assertEqual(content.digest(copy), content.digest(self.source), host.name)
            wait_until(lambda: not host.processes(), f"no process of the job remains on {host.name}")

    def test_a_batch_job_pushes_to_its_own_nodes_only(self):
        self.start()
        code, output = self.batch(f"shoal push dataset --to {DISK}", "--nodelist=node[1-2,4]", "--nodes=3", "--ntasks-per-node=2")
        self.assertEqual(code, 0, output)
        self.assert_copies(["node1", "node2", "node4"])

    def test_a_full_node_is_named_and_fails_the_job(self):
        self.start(disks={"node3": 1 << 20})
        code, output = self.batch(f"shoal push dataset --to {DISK}", "--nodes=4")
        self.assertNotEqual(code, 0, output)
        self.assertRegex(output, "node3.*space")
        self.assert_copies(["node1", "node2", "node4"])

    def test_an_allocation_on_the_login_host_installs_shoal_where_it_is_missing(self):
        self.start(without_shoal=["node2"])
        done = self.slurm.run("salloc", "--nodes=4", "shoal", "push", self.source, "--to", DISK, "--install")
        print(f"\n$ salloc --nodes=4 shoal push dataset --to {DISK} --install\n{done.stderr}{done.stdout}", end="")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assert_copies(["node1", "node2", "node3", "node4"])


class Benchmark(unittest.TestCase):
    def test_rsync_and_sbcast_deliver_every_copy(self):
        report = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "report.json"
        done = run([sys.executable, BENCH, "--tools", "rsync,sbcast", "--hosts", "2", "--other-size", "1MiB", "--copy-size", "1MiB",
                    "--json", report])
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        tools = json.loads(report.read_text())["tools"]
        self.assertGreaterEqual(tools["rsync"]["copies_sent"], 2)
        self.assertGreaterEqual(tools["sbcast"]["copies_sent"], 1)
