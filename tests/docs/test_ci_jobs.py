"""What docs/ci.md says about its jobs, beyond its transcripts. packaging/test-service-recipes.sh runs its units."""

import os
import unittest

import transcripts
from shoal_testing.processes import run
from shoal_testing.tools import tool

PUBLISH = "./shoal-ci publish llm/prod model"
FITS, TOO_LARGE = 1000, 100_000  # lines of a model, for the check of gpu2


class Jobs(unittest.TestCase):
    def setUp(self):
        self.session = self.enterContext(transcripts.Session(os.environ["SHOAL_BIN"]))
        self.shell('. "$SHOAL_ROOT/tests/docs/ci_runner.sh"')

    def shell(self, text, code=0):
        *lines, ended = self.session.run(transcripts.Command(f"{text}; echo $?", 0))
        output = "\n".join(lines)
        self.assertEqual(ended, str(code), f"{text}\n{output}")
        return output

    def job(self, lines, text, code=0):
        self.shell(f"new_job {lines}")
        return self.shell(text, code)

    def assert_hosts_have(self, lines):
        for host in ("gpu1", "gpu2", "gpu3"):
            self.shell(f"seq {lines} | ssh {host} cmp - /srv/shoal/llm-prod/current/weights")

    def canary_job(self):
        tool("jq")
        block = run([transcripts.ROOT / "tests/docs/block.sh", "docs/ci.md", "Start with a canary"]).stdout
        self.assertIn("--soak 10m", block)
        script = self.session.folder / "canary.sh"
        script.write_text(block.replace("--soak 10m", "--soak 1s"))
        return f"sh {script}"

    def drop(self, hook, packets):
        """Gives the runner a firewall."""
        self.shell(f"{tool('nft')} 'flush ruleset; add table inet runner; add chain inet runner only {{ type filter hook {hook} priority 0; }};"
                   f" add rule inet runner only {packets} ct state new drop'")

    def test_the_hosts_run_the_last_accepted_release_and_no_secret_stays_on_the_runner(self):
        self.job(FITS, f"TMPDIR=$PWD {PUBLISH}")
        self.assert_hosts_have(FITS)
        self.assertIn("hosts have failed: gpu2 (", self.job(TOO_LARGE, f"TMPDIR=$PWD {PUBLISH}", 7))
        self.assert_hosts_have(FITS)
        self.shell('grep -rlF -e "$PUBLISH_TOKEN" -e "$(tail -n 1 <<<"$PUBLISHER_KEY")" -e shoal-secret- "$JOBS_DIR"/tmp.*', 1)

    def test_the_canary_job_can_be_repeated(self):
        job = self.canary_job()
        self.job(FITS, PUBLISH)
        self.assertIn("wave 1 of 2: release 2 for label canary", self.job(FITS + 1, job))
        self.assert_hosts_have(FITS + 1)
        self.job(FITS + 1, job)
        self.assert_hosts_have(FITS + 1)

    def test_a_failing_canary_stops_the_job_before_the_second_wave(self):
        self.job(FITS, PUBLISH)
        self.shell("ssh gpu1 \"shoal follow llm/prod --health 'test ! -e /srv/shoal/llm-prod/current/poison'\" --hook-timeout 5s")
        output = self.job(FITS + 1, f"echo >model/poison; {self.canary_job()}", 7)
        self.assertIn("hosts have failed: gpu1 (", output)
        self.assertNotIn("wave 2", output)
        self.assert_hosts_have(FITS)

    def test_a_runner_that_accepts_no_connections(self):
        self.drop("input", "iifname lan")
        self.job(FITS, PUBLISH)
        self.assert_hosts_have(FITS)

    def test_a_runner_that_can_connect_only_to_the_tracker(self):
        self.drop("output", "ip daddr != 10.0.0.15")
        self.job(FITS, PUBLISH)
        self.assert_hosts_have(FITS)

    def test_a_repeated_job_continues_after_the_deadline(self):
        self.shell("ip link set gpu3 down")
        self.assertRegex(self.job(FITS, f"{PUBLISH} --deadline 2s", 8), "not ready at the deadline: .*gpu3")
        self.shell("ip link set gpu3 up")
        self.assertIn("release 1: 3 of 3 healthy", self.job(FITS, PUBLISH))
        self.assert_hosts_have(FITS)


if __name__ == "__main__":
    unittest.main()
