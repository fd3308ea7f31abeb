"""Updates of a tree that a service owns, or that programs use."""

import os
import re
import shutil
import stat
import subprocess
import sys

from client_support import tree
from push_site import Site, errors, event
from push_support import LauncherCase
from shoal_testing.access import ACCESS_ACL, DEFAULT_ACL, access_of, bind_mount, identities, set_acl
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.tools import as_nobody, program

SERVICE, TEAM, NOBODY = 4242, 4343, 65534


class InUseCase(LauncherCase):
    USER = "root"

    def setUp(self):
        super().setUp()
        self.addCleanup(os.umask, os.umask(0o022))
        self.folder.chmod(0o755)
        self.site = Site(self.source.parent, self.origin, self.USER, as_nobody(self, "shoal")["executable"])
        self.model = self.site.target
        self.write_files({"train.py": "rate = 1", "sub/util.py": "steps = 1", "results.csv": "step,loss\n", "empty": ""})
        self.update()

    def write_files(self, files, top=None):
        for path, text in files.items():
            file = (top or self.source) / path
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(text)

    def change(self):
        self.write_files({"train.py": "rate = 22", "sub/util.py": "steps = 22"})

    def update(self, *options):
        result = self.site.push(*options)
        self.assertEqual(result.returncode, 0, errors(result))
        self.warning = (event(result.stdout, "warning") or {}).get("message", "")
        return event(result.stdout, "host_done")

    def mode(self, path):
        return stat.S_IMODE((self.model / path).stat().st_mode)


class RunningPrograms(InUseCase):
    def test_a_volume_shows_the_new_version_also_when_the_old_one_is_kept(self):
        before, old = identities(self.model, ".", "sub", "weights.bin", "results.csv", "empty"), tree(self.model)
        with bind_mount(self.model, self.folder / "volume") as volume:
            self.change()
            self.update("--keep-old")
            self.assertEqual(tree(volume), tree(self.source))
        self.assertEqual((identities(self.model, *before), tree(self.model.with_name("model.old"))), (before, old))

    def test_a_job_writes_while_its_directory_is_aside(self):
        log, pause = self.site.home / "steps", self.site.home / "paused"
        preload = {"LD_PRELOAD": os.path.abspath(program("libcrash_point.so")), "CRASH_UNDER": self.site.directory, "CRASH_LOG": log}
        os.chown(self.model, SERVICE, TEAM)
        set_acl(self.model, NOBODY)
        before = identities(self.model, ".", "results.csv")
        self.write_files({"train.py": "counted", "sub/util.py": "counted"})
        self.site.push(**preload, CRASH_AT=0).check_returncode()
        step = int(re.search(r"(\d+) rename .*/old/train.py", log.read_text())[1])
        self.change()
        directory = os.open(self.model, os.O_DIRECTORY)
        self.addCleanup(os.close, directory)
        with open(self.model / "results.csv", "a", buffering=1) as results, \
                Background(self.site.command(**preload, CRASH_AT=step, CRASH_PAUSE=pause), self.folder / "log", self.origin) as push:
            wait_until(pause.exists, "the stand-in has the name")
            self.assertNotEqual(self.model.stat().st_ino, before["."][0])
            self.assertEqual((tree(self.model), access_of(self.model)), (tree(self.source), before["."][1]))
            results.write("1,0.25\n")
            os.close(os.open("relative", os.O_CREAT, dir_fd=directory))
            (self.model / "absolute").write_text("by its path")
            pause.unlink()
            self.assertEqual(push.wait(), 0, push.output())
        self.assertEqual(identities(self.model, *before), before)
        self.assertEqual((self.model / "results.csv").read_text(), "step,loss\n1,0.25\n")
        self.assertTrue((self.model / "relative").exists())
        self.assertEqual(os.listdir(event(push.output(), "host_done")["moved_to"]), ["absolute"])

    def test_compiled_modules_are_no_extra_files(self):
        def values():
            return subprocess.run([sys.executable, "-E", "-c", "import train, sub.util; print(train.rate, sub.util.steps)"], cwd=self.model,
                                  capture_output=True, text=True, check=True).stdout

        self.assertEqual(values(), "1 1\n")
        self.assertEqual(self.update()["outcome"], "unchanged")
        self.assertEqual(len(list(self.model.rglob("*.pyc"))), 2)
        before = (self.source / "train.py").stat()
        self.write_files({"train.py": "rate = 2"})
        os.utime(self.source / "train.py", ns=(before.st_atime_ns, before.st_mtime_ns))
        self.assertEqual(self.update()["moved"], 0)
        self.assertEqual(values(), "2 1\n")
        shutil.rmtree(self.source / "sub")
        self.assertEqual(self.update()["moved"], 0)
        self.assertFalse((self.model / "sub").exists())
        self.write_files({"__pycache__/notes": "own"}, self.model)
        self.assertEqual(self.update()["moved"], 1)

    def test_the_record_of_a_subdirectory_is_no_extra_file(self):
        command = [self.source / "sub" if word == self.source else self.model if word == self.site.directory else word for word in self.site.command()]
        run(command, self.origin).check_returncode()
        self.assertEqual(len(list(self.model.glob(".shoal-push-*"))), 1)
        self.change()
        self.assertEqual(self.update()["moved"], 0)

    def test_a_ref_moves_after_what_it_names(self):
        self.write_files({"refs/main": "one", "snapshots/one/file": "1", "blobs/one": "1"})
        self.update("--fill")
        self.write_files({"refs/main": "two", "snapshots/two/file": "2", "blobs/two": "2"})
        log = self.site.home / "steps"
        self.site.push("--fill", LD_PRELOAD=os.path.abspath(program("libcrash_point.so")), CRASH_UNDER=self.site.directory,
                       CRASH_LOG=log).check_returncode()
        self.assertEqual(re.findall(r" rename .*/out/(\w+/\w+)$", log.read_text(), re.M), ["blobs/two", "snapshots/two", "refs/main"])


class Owners(InUseCase):
    def test_a_service_keeps_its_tree(self):
        (self.source / "latest").symlink_to("train.py")
        self.update()
        for path in (self.model, *self.model.rglob("*")):
            os.lchown(path, SERVICE, TEAM)
        set_acl(self.model / "train.py", NOBODY)
        os.setxattr(self.model / "train.py", "security.selinux", b"system_u:object_r:container_file_t:s0\0")
        before = {path: access_of(self.model / path) for path in (".", "sub", "train.py", "sub/util.py", "latest", "weights.bin")}
        inode = (self.model / "weights.bin").stat().st_ino
        self.change()
        (self.source / "latest").unlink()
        (self.source / "latest").symlink_to("empty")
        (self.source / "weights.bin").chmod(0o600)
        self.update()
        self.assertEqual({path: access_of(self.model / path) for path in before}, before)
        self.assertEqual(((self.model / "weights.bin").stat().st_ino, self.mode("weights.bin")), (inode, 0o600))

    def test_a_new_entry_inherits_from_its_own_directory(self):
        """DIR has another group and default ACL, which the staged files inherit at first."""
        for directory, number in ((self.site.directory, 1), (self.model / "sub", TEAM)):
            os.chown(directory, 0, number)
            directory.chmod(0o2755)
            set_acl(directory, number, DEFAULT_ACL)
        paths = ("plain", "sub/file", "sub/new/file")
        self.write_files(dict.fromkeys(paths, "new"))
        self.update()
        self.write_files({path.replace("plain", "oracle").replace("file", "oracle").replace("new", "made"): "" for path in paths}, self.model)
        for path, oracle in (("plain", "oracle"), ("sub/file", "sub/oracle"), ("sub/new", "sub/made"), ("sub/new/file", "sub/made/oracle")):
            self.assertEqual(access_of(self.model / path), access_of(self.model / oracle), path)
        self.assertEqual((access_of(self.model / "sub/file").group, self.mode("sub/new"), self.mode("sub/file")), (TEAM, 0o2755, 0o644))
        self.assertNotIn(ACCESS_ACL, access_of(self.model / "plain").attributes)

    def test_whoever_took_the_name_in_a_public_directory_gets_no_file(self):
        self.site.directory.chmod(0o1777)
        for path in (self.model, *self.model.rglob("*")):
            os.lchown(path, NOBODY, NOBODY)
        self.change()
        self.update()
        self.assertEqual({path.lstat().st_uid for path in (self.model, *self.model.rglob("*"))}, {0})


class OrdinaryUser(InUseCase):
    USER = "nobody"

    def test_files_get_the_group_of_a_setgid_directory_without_membership(self):
        for path in (self.model, self.model / "train.py"):
            os.chown(path, NOBODY, TEAM)
        self.model.chmod(0o2755)
        self.change()
        self.write_files({"new/file": "new"})
        self.update()
        self.assertEqual((tree(self.model), self.warning), (tree(self.source), ""))
        self.assertEqual({access_of(self.model / path).group for path in (".", "train.py", "new", "new/file")}, {TEAM})

    def test_another_group_does_not_get_the_permissions_of_the_old_one(self):
        os.chown(self.model / "train.py", NOBODY, TEAM)
        self.change()
        (self.source / "train.py").chmod(0o640)
        self.update()
        self.assertEqual(self.mode("train.py"), 0o600)
        self.assertIn("cannot set the group", self.warning)

    def test_what_belongs_to_root_stays(self):
        self.write_files({"outputs/result": "of a container"}, self.model)
        os.chown(self.model / "weights.bin", 0, 0)
        before = identities(self.model, ".", "weights.bin", "outputs", "outputs/result")
        self.change()
        self.update()
        self.assertIn(str(self.model / "outputs"), self.warning)
        self.assertEqual((identities(self.model, *before), (self.model / "train.py").read_text()), (before, "rate = 22"))

    def test_a_file_that_cannot_be_linked_keeps_its_inode(self):
        os.chown(self.model / "weights.bin", 0, 0)
        before = identities(self.model, ".", "weights.bin")
        self.change()
        self.update()
        self.assertEqual((identities(self.model, *before), tree(self.model)), (before, tree(self.source)))
        self.site.require_no_leftovers()

    def test_a_directory_that_cannot_be_written_leaves_the_old_version(self):
        os.chown(self.model / "sub", 0, 0)
        before, old = identities(self.model, ".", "sub", "train.py"), tree(self.model)
        self.change()
        self.write_files({"first": "is renamed before the failure"})
        self.assertIn("sub/util.py: Permission denied", errors(self.site.push()))
        self.assertEqual((identities(self.model, *before), tree(self.model), list(self.site.directory.glob("model.*"))), (before, old, []))


class ContainerImage(InUseCase):
    def test_a_directory_of_a_lower_layer_is_updated_where_it_is(self):
        layers = {name: self.folder / name for name in ("lowerdir", "upperdir", "workdir")}
        shutil.move(self.site.directory, layers["lowerdir"])
        for directory in (self.site.directory, *layers.values()):
            directory.mkdir(exist_ok=True)
        options = ",".join(["redirect_dir=off", *(f"{name}={path}" for name, path in layers.items())])
        self.mount(self.site.directory, "-t", "overlay", "-o", options, "shoal")
        with bind_mount(self.model, self.folder / "volume") as volume:
            self.change()
            self.update()
            self.assertEqual(tree(volume), tree(self.source))
        self.site.require_no_leftovers()
