"""Some of the moments at which a crash can part two changes of the disk; tests/fault/run.sh tries all of them."""

import concurrent.futures

import crash_points
from crash.with_programs import WithPrograms
from extra_ports import ExtraPorts


class CrashPoints(WithPrograms):
    MOST = 4  # moments of each scenario: some seconds
    MOST_OF_A_STEP = 16

    def try_some(self, name):
        scenario, changes = self.scenario(name)
        self.assertGreater(len(changes), 3, "what is counted")
        killed = 0
        for at in crash_points.sample(len(changes), self.MOST):
            with self.subTest(at=at, change=changes[at - 1]):
                killed += scenario.attempt(at)
        self.assertGreater(killed, 0)

    def test_get_new(self):
        self.try_some("get_new")

    def test_get_over(self):
        self.try_some("get_over")

    def test_get_more(self):
        self.try_some("get_more")

    def test_with_several_network_threads(self):
        ports = ExtraPorts(self, 3)
        self.shared = self.enterContext(crash_points.shared(3, ("--extra-ports", ports.ports[0])))
        for name in ("get_new", "daemon_add"):
            with self.subTest(name):
                before = sum(ports.sent())
                self.try_some(name)
                self.assertGreater(sum(ports.sent()) - before, self.shared.file_size)

    def test_daemon_follow(self):
        self.try_some("daemon_follow")

    def test_daemon_exchange(self):
        self.try_some("daemon_exchange")

    def test_around_the_switch_of_a_channel(self):
        for name in ("daemon_follow", "daemon_exchange"):
            scenario = crash_points.SCENARIOS[name](self.shared)
            # How many writes the download and the database take differs from run to run; what comes then does not.
            scenario.begin = "target/2/set"
            scenario.watched = lambda scenario=scenario: [scenario.folder / "target"]
            changes = crash_points.changes_of(scenario)
            switch = max(at for at, change in enumerate(changes, 1) if "rename" in change and change.endswith("/current"))
            for at in (switch - 1, switch, switch + 1):
                with self.subTest(name=name, at=at, change=changes[at - 1]):
                    self.assertTrue(scenario.attempt(at), "killed")

    def try_step(self, name):
        """Moments from the step on that the scenario is for. Several at a time, because most of a run is waiting."""
        def scenario():
            made = crash_points.SCENARIOS[name](self.shared)
            made.begin = made.BEGUN
            return made
        changes = crash_points.changes_of(scenario())
        moments = crash_points.distinct(changes)
        some = [moments[at - 1] for at in crash_points.sample(len(moments), self.MOST_OF_A_STEP)]
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            runs = {at: pool.submit(scenario().attempt, at) for at in some}
        self.assertGreater(len(runs), 10, changes)
        for at, run in runs.items():
            with self.subTest(at=at, change=changes[at - 1]):
                run.result()

    def test_daemon_repair(self):
        self.try_step("daemon_repair")

    def test_daemon_choose(self):
        self.try_step("daemon_choose")

    def test_daemon_move(self):
        self.try_step("daemon_move")

    def test_daemon_move_across(self):
        self.try_step("daemon_move_across")

    def test_publish(self):
        self.try_some("publish")

    def test_share_slowly(self):
        self.try_some("share_slowly")

    def test_push_interrupted(self):
        self.try_some("push_interrupted")

    def test_create(self):
        self.try_some("create")

    def test_tracker(self):
        self.try_some("tracker")

    def test_tracker_channels(self):
        self.try_some("tracker_channels")

    def test_daemon_watch(self):
        self.try_some("daemon_watch")

    def test_around_the_refusal_of_a_watched_file(self):
        scenario = crash_points.SCENARIOS["daemon_watch"](self.shared)
        # How many writes the database takes differs from run to run.
        scenario.watched = lambda: [scenario.folder / "watch"]
        changes = crash_points.changes_of(scenario)
        moved = next(at for at, change in enumerate(changes, 1) if "rename" in change and change.endswith("/bad.torrent"))
        for at in (moved, moved + 1):
            with self.subTest(at=at, change=changes[at - 1]):
                self.assertTrue(scenario.attempt(at), "killed")

    def test_commands(self):
        for name in crash_points.JOBS:
            with self.subTest(name):
                self.try_some(name)

    def test_between_the_files_of_a_command(self):
        """Each time just after a file has its name."""
        for name in ("key_new", "create_each"):
            scenario, changes = self.scenario(name)
            for at, change in enumerate(changes, 1):
                if change.split()[1] in ("link", "rename"):
                    with self.subTest(name=name, after=change):
                        self.assertTrue(scenario.attempt(at + 1), "killed")
