"""Pushes between the current programs and the recordings of 0.4.0 to 0.6.0, whose agents have revision 3.

The classes repeat the tests of revision 2 with those recordings. real_pushes_revision_3.py repeats `Transfers` with the release's own programs.
"""

import random
import unittest

import test_push_revision_2 as revision_2
from push_recording import REVISION_3, WITH_YIELD, WITH_ZONES, messages
from released_push import MODEL, SAMPLED_SIZE, by_host, launches, share_source, write_source
from released_support import read


class Recordings(unittest.TestCase):
    """ctest finds no inherited tests, so these run them."""

    def repeat(self, base, **attributes):
        for release in (REVISION_3, WITH_ZONES, WITH_YIELD):
            case = type(base.__name__, (base,), {"release": release, **attributes})
            result = unittest.defaultTestLoader.loadTestsFromTestCase(case).run(unittest.TestResult())
            self.assertTrue(result.testsRun and result.wasSuccessful(), "\n".join([release, *(text for _, text in result.errors + result.failures)]))

    def test_the_recorded_origins(self):
        self.repeat(revision_2.RecordedOrigin)

    def test_the_recorded_agents(self):
        self.repeat(revision_2.RecordedAgent, warnings=dict.fromkeys(revision_2.RecordedAgent.warnings, []))


class Transfers(revision_2.Transfers):
    release = REVISION_3
    setups_of_three_sources = [3]

    def sent_by_the_origin(self, kind):
        """Returns the messages of this type for each host."""
        return [messages(sum(launches(host), []), "origin", kind) for host in self.hosts]

    def test_a_sample_shows_that_the_older_version_is_worth_a_search(self):
        weights = random.randbytes(SAMPLED_SIZE)
        self.write_on_hosts({"model": {**MODEL, "weights": b"inserted" + weights}})
        write_source({"weights": weights})
        done = self.push(outcome="replaced")
        self.assert_hosts_have(revision_2.below("model", {**MODEL, "weights": weights}))
        self.assertEqual([bool(samples) for samples in self.sent_by_the_origin("sample")], [True, True])
        self.assertLess(max(by_host(done, "downloaded").values()), len(weights) // 2)

    def test_a_probe_proves_that_a_host_has_the_source(self):
        share_source(self.box, *self.hosts)
        self.push(outcome="source")
        self.assertEqual([[result["found"] for result in results] for results in self.sent_by_the_origin("probe_result")], [[True], [True]])
        self.assertEqual(read("origin"), revision_2.below("model", MODEL))
