"""Hosts that are reached with the system's ssh and run the real sshd. Needs root.

    with Cluster(folder, 3, without_shoal=["node3"], disks={"node2": 1 << 20}) as cluster:
        run([program("shoal"), "push", source, "--to", DISK, "--hosts", "node[1-3]"], cluster.control)
        digest(cluster.hosts[0].disk / source.name)

Each host has its own network, host name, process table and /run, in which DISK, HOME, TMPDIR and BIN lie. All other files, such as
those in /tmp, are the machine's. A private /etc/passwd makes HOME root's home directory, so ssh finds throw-away keys and its
configuration there without any option. Every process of a host ends with the cluster, even if the test is killed."""

import contextlib
import os
import pathlib
import shutil
import signal
import subprocess

from . import namespaces
from .network import Network
from .processes import PATIENCE, Background, run
from .tools import program, tool

# The same path on every host, with different content.
DISK = "/run/disk"
HOME = "/run/home"
TMPDIR = "/run/tmp"
BIN = "/run/bin"
PATH = f"{BIN}:/usr/bin:/bin"
USER = "ordinary"  # an account without privileges, which has the same HOME
_USER_ID = 61234

# Process 1 of a host. It reaps orphans, and the kernel kills the host's other processes when its input ends.
_INIT = """
name=$1 directory=$2 etc=$3 disk=$4 disk_size=$5
echo "$name" >/proc/sys/kernel/hostname
mount -n --bind "$directory" /run
[ -z "$disk_size" ] || mount -n -t tmpfs -o "size=$disk_size" disk "$disk"
for file in "$etc"/*; do mount -n --bind "$file" "/etc/${file##*/}"; done
[ ! -e /usr/bin/shoal ] || mount -n --bind /dev/null /usr/bin/shoal
echo ready
read -r _
"""

# The default key exchange takes ten times the processor time, and all hosts share one machine.
_SSH_CONFIG = """
BatchMode yes
KexAlgorithms curve25519-sha256
GSSAPIAuthentication no
UpdateHostKeys no
"""

_OPENSSL_CONF = f"OPENSSL_CONF={os.environ['OPENSSL_CONF']}" if "OPENSSL_CONF" in os.environ else ""
_SSHD_CONFIG = f"""
HostKey {HOME}/.ssh/host_key
AuthorizedKeysFile .ssh/id_ed25519.pub
AuthenticationMethods publickey
StrictModes no
PidFile none
MaxStartups 1000
SetEnv PATH={PATH} TMPDIR={TMPDIR} {_OPENSSL_CONF}
Subsystem sftp internal-sftp
"""


class SshHost:
    """One host. `run` and `Background` of shoal_testing.processes accept it as their `host`, and start programs on it without ssh.
    `link` is its host in the cluster's `network`."""

    def __init__(self, name, link, directory, disk_size):
        self.name = name
        self.link = link
        self.address = link.address
        self.namespace = link.namespace
        self.directory = directory
        self.sshd = None
        self.daemons = []  # each a Background that runs until the host ends
        self._disk_size = disk_size
        self._init = None

    def path(self, path):
        """Where the test finds the host's absolute `path`."""
        return pathlib.Path(f"/proc/{self._init.pid}/root{path}")

    @property
    def disk(self):
        return self.path(DISK)

    @property
    def home(self):
        return self.path(HOME)

    def command(self, args, cwd=None):
        pid = self._init.pid
        return [tool("nsenter"), f"--target={pid}", "--mount", "--uts", "--net", f"--pid=/proc/{pid}/ns/pid_for_children",
                tool("env"), "--unset=XDG_CACHE_HOME", f"--chdir={cwd or HOME}", f"HOME={HOME}", f"TMPDIR={TMPDIR}", *map(str, args)]

    def popen(self, args, cwd=None, **options):
        """Signals to the result reach the program."""
        return _Process(self.command(args, cwd), **options)

    def run(self, args, cwd=None, **options):
        return subprocess.run(self.command(args, cwd), **options)

    def processes(self):
        """The name of each process on the host by its id on the machine, without the host's own process 1 and its `daemons`."""
        found = {}
        permanent = _children(self._init.pid) + [pid for daemon in self.daemons for pid in _children(daemon.process.pid)]
        for pid in namespaces.processes([self.namespace]).get(self.namespace, []):
            with contextlib.suppress(OSError):  # it has ended meanwhile
                name = pathlib.Path(f"/proc/{pid}/comm").read_text().strip()
                if name not in ("unshare", "nsenter") and pid not in permanent:
                    found[pid] = name
        return found

    def kill(self, name):
        """Sends SIGKILL to the host's processes of that name. "sshd" ends its ssh sessions."""
        for pid, found in self.processes().items():
            if found == name or found.startswith(f"{name}-session"):
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)

    def install_shoal(self):
        (self.directory / "bin" / "shoal").symlink_to(os.path.abspath(program("shoal")))

    def hand_to_user(self, *programs):
        """Makes USER the owner of the host's directories. The `programs` are copied, because it may be unable to reach the build."""
        for name in programs:
            shutil.copy(program(name), self.directory / "bin")
        run([tool("chown"), "-R", _USER_ID, *(self.directory / name for name in ("home", "disk", "tmp"))]).check_returncode()

    def start_sshd(self):
        self.sshd = Background([tool("sshd"), "-D", "-e", "-f", f"{HOME}/.ssh/sshd_config"], self.directory / "sshd.log", self)
        self.daemons.append(self.sshd)

    def _boot(self, etc, ssh):
        for name in (DISK, HOME, TMPDIR, BIN, "/run/sshd"):
            (self.directory / os.path.basename(name)).mkdir(0o755, parents=True)
        shutil.copytree(ssh, self.directory / "home" / ".ssh")
        self._init = self.link.popen(
            [tool("unshare"), "--mount", "--uts", "--pid", "--kill-child", "--mount-proc", tool("bash"), "-euc", _INIT, "init", self.name,
             self.directory, etc, DISK, str(self._disk_size or "")],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, start_new_session=True)

    def _wait_until_booted(self):
        line = self._init.stdout.readline()
        if line != "ready\n":
            raise AssertionError(f"{self.name} did not start: {line}{self._init.communicate()[0]}")

    def _shut_down(self):
        if self._init:
            self._init.communicate(timeout=PATIENCE)
        for daemon in self.daemons:
            daemon.wait()


class Cluster:
    """A context manager with `hosts`, named node1 to nodeN, which run sshd, and the host `control`, which does not. `cluster[name]` is one
    of them. `disks` limits DISK to a number of bytes by host name. Other options go to Network."""

    def __init__(self, folder, count, without_shoal=(), disks=None, **network_options):
        self.folder = pathlib.Path(folder).resolve() / "cluster"
        self.network = Network(count + 1, **network_options)
        names = ["control", *(f"node{number}" for number in range(1, count + 1))]
        self._by_name = {name: SshHost(name, link, self.folder / name, (disks or {}).get(name))
                         for name, link in zip(names, self.network.hosts)}
        self.control, *self.hosts = self._by_name.values()
        self._without_shoal = without_shoal

    def __getitem__(self, name):
        return self._by_name[name]

    def __enter__(self):
        etc = write_accounts(self.folder / "etc", {name: host.address for name, host in self._by_name.items()})
        ssh = write_ssh_files(self.folder / "ssh")
        with contextlib.ExitStack() as stack:
            stack.enter_context(self.network)
            for host in self._by_name.values():
                stack.callback(host._shut_down)
                host._boot(etc, ssh)
            for host in self._by_name.values():
                host._wait_until_booted()
                if host.name not in self._without_shoal:
                    host.install_shoal()
            for host in self.hosts:
                host.start_sshd()
            for host in self.hosts:
                host.sshd.wait_for("Server listening on 0.0.0.0")
            self._stack = stack.pop_all()
        return self

    def __exit__(self, *_):
        self._stack.close()


def as_user(*args):
    """The command line that runs `args` as USER, with the variables of a login."""
    return [tool("setpriv"), f"--reuid={_USER_ID}", f"--regid={_USER_ID}", "--clear-groups", tool("env"), "-i", f"HOME={HOME}",
            f"USER={USER}", f"TMPDIR={TMPDIR}", f"PATH={PATH}:{HOME}/.local/bin", *args]


def write_accounts(etc, addresses):
    """Creates the directory `etc`, with the files that replace those of /etc. `addresses` is by host name."""
    etc.mkdir(parents=True)
    users = [line for line in pathlib.Path("/etc/passwd").read_text().splitlines(True) if not line.startswith("root:")]
    (etc / "passwd").write_text("".join([f"root:*:0:0:root:{HOME}:/bin/sh\n", f"{USER}:*:{_USER_ID}:{_USER_ID}::{HOME}:/bin/sh\n", *users]))
    (etc / "shadow").touch()  # sshd refuses an account that is locked there
    (etc / "nsswitch.conf").write_text("passwd: files\ngroup: files\nhosts: files\n")
    (etc / "hosts").write_text("127.0.0.1 localhost\n" + "".join(f"{address} {name}\n" for name, address in addresses.items()))
    return etc


def write_ssh_files(ssh):
    """Creates the directory `ssh`, which the client and the server must find as HOME/.ssh."""
    ssh.mkdir(0o700)
    for key in ("id_ed25519", "host_key"):
        run([tool("ssh-keygen"), "-q", "-t", "ed25519", "-N", "", "-C", "", "-f", ssh / key]).check_returncode()
    (ssh / "known_hosts").write_text("* " + (ssh / "host_key.pub").read_text())
    (ssh / "config").write_text(_SSH_CONFIG)
    (ssh / "config").chmod(0o600)
    (ssh / "sshd_config").write_text(_SSHD_CONFIG)
    return ssh


class _Process(subprocess.Popen):
    """nsenter waits for its child and reports its exit status, but does not forward signals."""

    def send_signal(self, number):
        if self.poll() is None:
            for pid in _children(self.pid) or [self.pid]:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, number)


def _children(pid):
    return [int(child) for child in run([tool("pgrep"), "--parent", pid]).stdout.split()]
