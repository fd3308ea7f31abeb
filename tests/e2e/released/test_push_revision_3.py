"""Pushes between the current programs and the recording of 0.4.0, whose agent has revision 3.

The classes repeat the tests of revision 2 with that recording. real_pushes_revision_3.py repeats `Transfers` with the release's own programs.
"""

import random

import test_push_revision_2 as revision_2
from push_recording import REVISION_3, messages
from released_push import MODEL, SAMPLED_SIZE, by_host, launches, share_source, write_source
from released_support import read


class RecordedOrigin(revision_2.RecordedOrigin):
    release = REVISION_3


class RecordedAgent(revision_2.RecordedAgent):
    release = REVISION_3
    warnings = dict.fromkeys(revision_2.RecordedAgent.warnings, [])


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
