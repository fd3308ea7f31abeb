"""Redis as hosting services set it up: with eviction, as a cluster, or with commands forbidden."""

import pathlib
import re
import unittest

from shoal_testing.processes import free_port, run, wait_until
from shoal_testing.programs import Tracker
from shoal_testing.redis import Redis
from shoal_testing.tools import program
from test_tracker_shared import HASH, counts, health

GUIDE = pathlib.Path(__file__).resolve().parents[3] / "docs" / "shared-tracker.md"
NOT_DANGEROUS = ("on", ">PASSWORD", "~*", "+@all", "-@dangerous")


def url_of_user(redis, rules, database=0):
    answer = redis.command("ACL", "SETUSER", "shoal", *rules)
    assert answer == b"+OK\r\n", answer
    return f"redis://shoal:PASSWORD@127.0.0.1:{redis.port}/{database}"


class Eviction(unittest.TestCase):
    def test_evicted_swarms_are_written_again(self):
        with Redis("--maxmemory", "1gb", "--maxmemory-policy", "volatile-lru") as redis, Tracker("--shared", redis.url()) as one:
            one.announce(1)
            keys = ("shoal:swarm:" + HASH.hex(), "shoal:peers:" + HASH.hex())
            wait_until(lambda: redis.command("EXISTS", *keys) == b":2\r\n", "the swarm is in Redis")
            # In one packet, so that the tracker meets no full Redis: it would write everything again for that reason.
            with redis._connect() as connection, connection.makefile("rb") as answers:
                connection.sendall(b"CONFIG SET maxmemory 1\r\nPING\r\nCONFIG SET maxmemory 1gb\r\n")
                self.assertEqual([answers.readline() for _ in range(3)], [b"+OK\r\n", b"+PONG\r\n", b"+OK\r\n"])
            self.assertIn(b"evicted_keys:2\r\n", redis.command("INFO", "stats"))
            wait_until(lambda: redis.command("EXISTS", *keys) == b":2\r\n", "the swarm is in Redis again")
            with Tracker("--shared", redis.url()) as two:
                self.assertEqual(counts(two), (0, 1, 0))
            one.stop()
            log = one.output()
            self.assertEqual(log.count("set its maxmemory-policy to noeviction"), 1, log)
            self.assertIn("Redis has evicted keys", log)


class Cluster(unittest.TestCase):
    def test_it_is_refused(self):
        with Redis("--cluster-enabled", "yes", "--cluster-port", str(free_port())) as redis:
            for url in (redis.url(), redis.url(database=1), url_of_user(redis, NOT_DANGEROUS)):
                with self.subTest(url):
                    done = run([program("shoal-tracker"), "--listen", "127.0.0.1:0", "--db", ":memory:", "--shared", url])
                    self.assertEqual(done.returncode, 2, done.stderr)
                    self.assertIn("Redis Cluster is not supported", done.stderr)


class AccessLists(unittest.TestCase):
    def log_of_sharing(self, rules):
        with Redis() as redis:
            url = url_of_user(redis, rules, database=1)
            with Tracker("--shared", url) as one:
                one.announce(1, left=0, event="completed")
                with Tracker("--shared", url) as two:
                    wait_until(lambda: counts(two) == (1, 0, 1), "the other tracker has the peer")
                    self.assertEqual((health(one), health(two)), ("ok\n", "ok\n"))
                one.stop()
                return one.output()

    def test_a_user_without_dangerous_commands_shares(self):
        self.assertEqual(self.log_of_sharing(NOT_DANGEROUS).count("Redis does not allow INFO"), 1)

    def test_the_user_of_the_guide_may_do_all_that_is_needed(self):
        rules = re.search(r"ACL SETUSER shoal (.*)", GUIDE.read_text())[1].split()
        self.assertNotIn("Redis", self.log_of_sharing(rules).replace("swarms are shared", ""))
        sources = "".join(path.read_text() for path in (GUIDE.parents[1] / "tracker" / "shared").glob("*.cpp"))
        sent = {name.lower() for name in re.findall(r'\{"([A-Z]+)"[,}]', sources)}
        self.assertGreater(len(sent), 15)
        # The first two need no permission, the third goes to Sentinels, and the last is an error's name.
        self.assertEqual(sent - {rule[1:] for rule in rules}, {"auth", "hello", "sentinel", "wrongpass"})


if __name__ == "__main__":
    unittest.main()
