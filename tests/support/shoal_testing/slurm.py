"""A real Slurm on a Cluster of shoal_testing.sshd: munged and slurmctld on the host `control`, and slurmd on every other host.
Its key, configuration and state lie in the cluster's directory, and its processes end with the cluster."""

import os

from .processes import Background, run, wait_until
from .sshd import PATH, TMPDIR
from .tools import tool

# The nodes share one machine's control groups, so Slurm tracks processes through /proc instead.
# MessageTimeout is the largest value without a warning, for sbcast on slow links.
_CONFIG = """
ClusterName=test
SlurmctldHost=control
SlurmUser=root
AuthType=auth/munge
AuthInfo=socket={folder}/munge.socket
StateSaveLocation={folder}/state
SlurmdSpoolDir=/run/slurmd
SlurmctldPidFile=/run/slurmctld.pid
SlurmdPidFile=/run/slurmd.pid
TmpFS={tmp}
MailProg=/bin/true
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
MpiDefault=none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SlurmdParameters=config_overrides
ReturnToService=2
MessageTimeout=100
SchedulerParameters=bf_interval=1,batch_sched_delay=0
GresTypes=gpu
{settings}
NodeName={nodes} CPUs={cpus} Gres=gpu:1
PartitionName=all Nodes=ALL Default=YES State=UP
"""


class Slurm:
    """Starts the daemons, and returns when all nodes are idle. Slurm's commands need `environment`."""

    def __init__(self, cluster, settings="", cpus=2):
        self.cluster = cluster
        self.folder = cluster.folder / "slurm"
        (self.folder / "state").mkdir(parents=True)
        config = self.folder / "slurm.conf"
        config.write_text(_CONFIG.format(folder=self.folder, tmp=TMPDIR, settings=settings, cpus=cpus,
                                         nodes=",".join(host.name for host in cluster.hosts)))
        (self.folder / "gres.conf").write_text("Name=gpu File=/dev/zero\n")
        (self.folder / "cgroup.conf").write_text("CgroupPlugin=cgroup/v1\n")  # detection would need a mounted /sys/fs/cgroup
        self.environment = {"PATH": PATH, "SLURM_CONF": str(config)}
        self._daemons = []

        key = self.folder / "munge.key"
        key.touch(0o600)
        key.write_bytes(os.urandom(128))
        # All hosts use this one socket. --force accepts that other users cannot reach its directory.
        self._start(cluster.control, "munged", "--foreground", "--force", f"--key-file={key}", f"--socket={self.folder}/munge.socket",
                    "--pid-file=/run/munged.pid", "--seed-file=/run/munged.seed").wait_for("work threads")
        self._start(cluster.control, "slurmctld", "-D", "-i").wait_for("Running as primary controller")
        for host in cluster.hosts:
            self._start(host, "slurmd", "-D")
        wait_until(self._is_idle, "all Slurm nodes are idle")

    def run(self, name, *args, **options):
        """Runs one of Slurm's commands on the host `control`."""
        return run([tool(name), *args], self.cluster.control, env=self.environment, **options)

    def allocate(self):
        """The id of a new job that has all nodes and runs nothing."""
        self.run("salloc", "--no-shell", f"--nodes={len(self.cluster.hosts)}").check_returncode()
        return self.run("squeue", "--noheader", "--format=%i", "--sort=-i").stdout.split()[0]

    def _start(self, host, name, *args):
        self._daemons.append(Background([tool(name), *args], self.folder / f"{name}-{host.name}.log", host, env=self.environment))
        host.daemons.append(self._daemons[-1])
        return self._daemons[-1]

    def _is_idle(self):
        for daemon in self._daemons:
            if daemon.process.poll() is not None:
                raise AssertionError(f"{daemon.log.stem} ended with {daemon.process.returncode}:\n{daemon.output()}")
        return self.run("sinfo", "--noheader", "--format=%T %D").stdout == f"idle {len(self.cluster.hosts)}\n"
