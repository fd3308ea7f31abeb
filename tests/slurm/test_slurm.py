"""`shoal push` finds the nodes of its Slurm job and starts itself there with srun. Each test prints its job's output."""

import json
import os
import pathlib
import shlex
import shutil
import signal
import sys
import tempfile
import unittest

from shoal_testing import content
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.slurm import Slurm
from shoal_testing.sshd import DISK, PATH, TMPDIR, Cluster
from shoal_testing.tools import program, tool

ROOT = pathlib.Path(__file__).resolve().parents[2]
BENCH = ROOT / "bench" / "push" / "run.py"


class Jobs(unittest.TestCase):
    def start(self, settings="", cpus=2, **options):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-slurm-", dir="/var/tmp")))
        self.source = content.folder_of_real_files(self.folder / "dataset", 40)
        self.cluster = self.enterContext(Cluster(self.folder, 4, **options))
        for host in self.cluster.hosts:
            host.sshd.stop()  # only srun can reach the nodes
        self.slurm = Slurm(self.cluster, settings, cpus)

    def batch(self, command, *options):
        """The exit code and the output of a batch job."""
        log = self.folder / "job.log"
        done = self.slurm.run("sbatch", "--wait", f"--output={log}", f"--chdir={self.folder}", f"--wrap={command}", *options)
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

    def test_the_script_of_the_common_tasks(self):
        self.start(cpus=8, without_shoal=["node2", "node3", "node4"])
        for host in self.cluster.hosts:
            (host.directory / "tmp" / "data").symlink_to(DISK)
            if host.name == "node1":  # the build directory may be below /tmp
                (host.directory / "bin" / "shoal").unlink()
                shutil.copy(program("shoal"), host.directory / "bin")
            run([tool("mount"), "-n", "--bind", TMPDIR, "/tmp"], host).check_returncode()
        (self.folder / "job").write_text(run([ROOT / "tests/docs/block.sh", "docs/tasks.md", "Copy a data set in a Slurm job"]).stdout)
        (self.folder / "train").write_text('#!/bin/sh\ntest -d "$1" && echo trained\n')
        (self.folder / "train").chmod(0o755)
        done = self.slurm.run("sbatch", "--wait", "--output=job.log", "job", cwd=self.folder)
        output = (self.folder / "job.log").read_text()
        self.assertEqual((done.returncode, output.count("trained")), (0, 4), output)
        self.assert_copies(["node1", "node2", "node3", "node4"])

    def test_a_batch_job_pushes_to_its_own_nodes_only(self):
        self.start()
        code, output = self.batch(f"shoal push dataset --to {DISK}", "--nodelist=node[1-2,4]", "--nodes=3", "--ntasks-per-node=2")
        self.assertEqual(code, 0, output)
        self.assert_copies(["node1", "node2", "node4"])

    def test_a_job_with_a_total_of_gpus_and_options_in_variables(self):
        self.start()
        variables = "SLURM_EXACT=1 SLURM_STDOUTMODE=file SLURM_STDINMODE=none SRUN_CPUS_PER_TASK=9 SLURM_TASK_PROLOG=/bin/false"
        for hosts in ("node2", "node[1-3]"):
            code, output = self.batch(f"{variables} shoal push dataset --to {DISK} --hosts '{hosts}'", "--nodes=4", "--gpus=4")
            self.assertEqual(code, 0, output)
        self.assert_copies(["node1", "node2", "node3"])

    def test_the_credentials_for_sources_stay_on_the_origin(self):
        self.start()
        wrapper = self.folder / "wrapper"
        wrapper.write_text(f'#!/bin/sh\nenv >{DISK}/environment\nexec shoal "$@"\n')
        wrapper.chmod(0o755)
        code, output = self.batch(f"HF_TOKEN=hunter2 AWS_SECRET_ACCESS_KEY=hunter2 OTHER=kept shoal push dataset --to {DISK} "
                                  f"--remote-program {wrapper}", "--nodes=4")
        self.assertEqual(code, 0, output)
        seen = (self.cluster.hosts[1].disk / "environment").read_text()
        self.assertEqual(("OTHER=kept" in seen, "hunter2" in seen), (True, False))

    def test_several_sources_share_a_step(self):
        self.start()
        code, output = self.batch(f"mkdir second && echo 2 >second/file && shoal push second dataset --to {DISK} && srun -N1 printenv SLURM_STEP_ID",
                                  "--nodes=4")
        self.assertEqual(code, 0, output)
        self.assertTrue(output.endswith("\n1\n"), output)
        for host in self.cluster.hosts:
            self.assertEqual((host.disk / "second" / "file").read_text(), "2\n")
        self.assert_copies(["node1", "node2", "node3", "node4"])

    def test_a_heterogeneous_job(self):
        self.start()
        code, output = self.batch(f"shoal push dataset --to {DISK}", "--nodes=1", ":", "--nodes=3")
        self.assertEqual(code, 0, output)
        self.assert_copies(["node1", "node2", "node3", "node4"])

    def test_a_job_that_exports_nothing(self):
        self.start()
        command = f"unset HOME; PATH={PATH} SLURM_CONF={self.slurm.environment['SLURM_CONF']} shoal push dataset --to '~/../disk'"
        code, output = self.batch(command, "--nodes=4", "--export=NONE")
        self.assertEqual(code, 0, output)
        self.assert_copies(["node1", "node2", "node3", "node4"])

    def test_nodes_share_a_step_also_to_install_shoal_and_to_find_it_again(self):
        self.start("SrunPortRange=60001-60008\nKillOnBadExit=1\nWaitTime=1", without_shoal=["node2", "node3", "node4"])
        code, output = self.batch(f"shoal push dataset --to {DISK} --install && srun -N1 printenv SLURM_STEP_ID && "
                                  f"shoal push dataset --to {DISK}", "--nodes=4")
        self.assertEqual(code, 0, output)
        self.assertIn("\n1\n", output)
        self.assert_copies(["node1", "node2", "node3", "node4"])

    def start_push(self, job, *options):
        environment = {**self.slurm.environment, "SLURM_JOB_ID": job, "SLURM_JOB_NODELIST": "node[1-4]"}
        return self.enterContext(Background(["shoal", "push", self.source, "--to", DISK, "--connect-timeout", "9s", *options],
                                            self.folder / "push.log", self.cluster.control, env=environment))

    def assert_only_node3_fails(self, push):
        self.assertNotEqual(push.wait(), 0, push.output())
        self.assertIn("1 of 4 hosts failed: node3", push.output())
        self.assert_copies(["node1", "node2", "node4"])

    def test_a_dead_node_blocks_no_other(self):
        self.start()
        job = self.slurm.allocate()
        self.cluster["node3"].daemons[-1].stop(signal.SIGKILL)
        self.assert_only_node3_fails(self.start_push(job))

    def test_a_node_that_hangs_blocks_no_other(self):
        self.start(without_shoal=["node3"])
        hanging = self.cluster["node3"].directory / "bin" / "shoal"
        hanging.write_text("#!/bin/sh\nexec sleep 1000\n")
        hanging.chmod(0o755)
        self.assert_only_node3_fails(self.start_push(self.slurm.allocate()))

    def test_nodes_resume_after_their_step_is_aborted(self):
        self.start()
        job = self.slurm.allocate()
        push = self.start_push(job, "--json", "--limit-up", "600kB/s")
        push.wait_for("host_ready")
        self.slurm.run("scancel", "--signal=KILL", f"{job}.0").check_returncode()
        self.assertEqual(push.wait(), 0, push.output())
        self.assert_copies(["node1", "node2", "node3", "node4"])

    def test_a_node_resumes_if_its_agent_is_killed_before_the_shell_of_its_task(self):
        self.start()
        push = self.start_push(self.slurm.allocate(), "--json", "--limit-up", "600kB/s")
        push.wait_for('"host":"node3","address"')
        (agent,) = [pid for pid, name in self.cluster["node3"].processes().items() if name == "shoal"]
        os.kill(agent, signal.SIGKILL)
        self.assertEqual(push.wait(), 0, push.output())
        self.assert_copies(["node1", "node2", "node3", "node4"])

    def test_a_firewall_that_admits_only_slurm(self):
        self.start("SrunPortRange=60001-60100")
        run([tool("nft"), "add table inet t; add chain inet t in { type filter hook input priority 0; }; "
             "add rule inet t in tcp flags == syn tcp dport != { 6817, 60001-60100 } drop"], self.cluster.control).check_returncode()
        push = self.start_push(self.slurm.allocate())
        self.assertEqual(push.wait(), 0, push.output())
        self.assert_copies(["node1", "node2", "node3", "node4"])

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
    def test_the_rivals_deliver_every_copy(self):
        report = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "report.json"
        done = run([sys.executable, BENCH, "--cases", "rivals", "--hosts", "2", "--size", "1MiB", "--rounds", "1", "--json", report])
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        tools = json.loads(report.read_text())["cases"]["rivals"]["tools"]
        self.assertGreaterEqual(tools["rsync"]["first"]["origin_bytes"], 2 << 20)
        self.assertGreaterEqual(tools["sbcast"]["first"]["origin_bytes"], 1 << 20)
