"""The checks of fleet.py notice the violations that they are for, and its scripts can be replayed and shortened."""

import types

from fleet_run import checker
from fleet_run.generator import generate
from fleet_run.history import History
from fleet_run.machine import PUSHED
from fleet_run.script import Script, shorten
from shoal_testing.case import ProgramTest


class Checks(ProgramTest):
    def assert_violates(self, invariant, check, *arguments):
        with self.assertRaises(checker.Violation) as raised:
            check(*arguments)
        self.assertEqual(raised.exception.invariant, invariant)

    def test_files(self):
        machine = types.SimpleNamespace(name="node1", path=lambda path: self.folder / path[1:], damaged=set(), lost_files=False, user_files={"notes"})
        claim = (checker.check_copy, "verified", machine, "/model", {"weights": b"right"})
        self.assert_violates(checker.TRUTH, *claim)
        machine.lost_files = True
        claim[0](*claim[1:])
        self.write("model/weights", bytes(5))
        self.assert_violates(checker.TRUTH, *claim)
        self.assert_violates(checker.NO_LOSS, checker.check_user_files, machine)
        self.write("run/disk/model.extra/notes", "notes")
        checker.check_user_files(machine)
        self.write("model/.shoal-0123/content", "")
        self.assertEqual(checker.leftovers(machine, ["/model"]), ["node1 still has /model/.shoal-0123"])

    def test_versions_after_a_power_cut(self):
        machine = types.SimpleNamespace(name="node1", path=lambda path: self.folder / path[1:], damaged=set(), edited=set(), deleted_from=set(),
                                        delivered={f"{PUSHED}/model"})
        check = (checker.check_whole_versions, machine, lambda name: {"version": name.encode(), "weights": name.encode()})
        self.assert_violates(checker.TRUTH, *check)
        self.write(f"{PUSHED[1:]}/model/version", "new")
        for weights in ("old", bytes(3)):
            self.write(f"{PUSHED[1:]}/model/weights", weights)
            self.assert_violates(checker.NO_LOSS, *check)
        self.write(f"{PUSHED[1:]}/model/weights", "new")
        check[0](*check[1:])

    def test_processes(self):
        self.assert_violates(checker.TRUTH, checker.check_exit, "get", -11, "", True)
        self.assert_violates(checker.TRUTH, checker.check_exit, "get", 5, "", False)
        self.assert_violates(checker.RECOVERY, checker.check_reason, "get", "Permission denied", ["No space left"])
        self.assertEqual([len(checker.growth("daemon", (20, 0), after)) for after in ((30, 1 << 20), (100, 0), (20, 1 << 30))], [0, 1, 1])

    def test_history(self):
        history = History()
        for number, name in enumerate(("v1", "v2", "v3"), 2):
            history.request(name)
            history.number(number, name)
            history.confirm(name)
        self.assert_violates(checker.TRUTH, history.number, 4, "v4")
        self.assert_violates(checker.TRUTH, history.number, 1, "v4", 4)
        self.assert_violates(checker.WITHDRAWN, history.rolled_back, "v1")
        self.assert_violates(checker.NO_LOSS, history.rolled_back, None)
        self.assert_violates(checker.WITHDRAWN, history.failed, "v3", "v2")
        history.request("v4", "node1")
        self.assert_violates(checker.WITHDRAWN, history.switched, "node2", "v4")
        self.assert_violates(checker.NO_LOSS, history.failed, "v4", None)
        history.failed("v4", "v3")

    def test_a_rollback_may_stay_only_after_an_undone_change(self):
        history = History()
        history.confirm("v1")
        history.request("v2")  # no job waits for it
        history.request("v3")
        history.failed("v3", "v2")
        history.confirm("v2")
        history.rolled_back("v2")
        for name in ("v4", "v2"):
            history.request(name)
            history.confirm(name)
            self.assert_violates(checker.WITHDRAWN, history.rolled_back, name)

    def test_a_rollback_may_lead_to_an_earlier_release_with_the_same_content(self):
        def after(*names):
            history = History()
            history.confirm("v1")
            for name in names:
                history.request(name)
            history.confirm("v3")
            return history

        after("v3", "v2", "v3").rolled_back("v3")
        self.assert_violates(checker.WITHDRAWN, after("v2", "v3", "v3").rolled_back, "v3")

    def test_scripts(self):
        script = generate(7, 400)
        self.assertEqual(Script.parse(str(script)), generate(7, 400))
        needed = [script.steps[0], script.steps[-2]]
        self.assertEqual(shorten(script, lambda shorter: set(needed) <= set(shorter.steps)).steps, needed)
