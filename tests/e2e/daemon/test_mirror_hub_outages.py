"""Public models outlive their hub."""

import json

from mirror_site import FILE, WEIGHTS, MirrorSite
from shoal_testing.processes import wait_until

LISTING = "/api/models/org/model/tree/{}?recursive=true"


class Outages(MirrorSite):
    def test_another_host_gets_listings_and_files_by_commit_and_branch(self) -> None:
        first, second = self.host("a"), self.host("b")
        token = {"Authorization": f"Bearer {self.hub.token}"}
        paths = ("/api/models/org/model/revision/main", LISTING.format(self.commit), "/org/model/resolve/main/absent", FILE.replace("main", self.commit))

        def answers(host, **headers) -> list[tuple[int, bytes]]:
            return [(response.status, response.read() if response.status == 200 else b"") for response in (host.open(path, **headers) for path in paths)]

        expected = answers(first, **token)
        self.assertEqual([status for status, _ in expected], [200, 200, 404, 200])
        self.fault(status=503, times=None)
        wait_until(lambda: second.open(paths[-1], "HEAD").status == 200, "the tracker has the last answer")
        self.assertEqual(answers(second), expected)
        self.assert_body(second.open(**token))
        self.assert_body(second.open(Range="bytes=0-9"), WEIGHTS[:10], 206)
        self.assertEqual(json.load(second.open(f"/api/models/org/model/revision/{self.commit}"))["sha"], self.commit)
        self.assertIn(f":{second.port}/", second.open(paths[1]).getheader("Link"))
        self.assertEqual(self.hub.body_bytes, len(WEIGHTS))

    def test_the_files_of_a_branch_come_from_one_commit(self) -> None:
        host = self.host()
        self.assert_body(host.open())
        self.hub.commit("org/model", {"config.json": b"[]", "weights": WEIGHTS[::-1]})
        self.assert_body(host.open("/org/model/resolve/main/config.json"), b"[]")
        self.fault(status=503, times=None)
        self.assertEqual(host.open().status, 503)
        self.assert_body(host.open(FILE.replace("main", self.commit)))

    def test_private_models_need_the_hub(self) -> None:
        host, token = self.host(), f"Bearer {self.hub.token}"
        paths = (FILE.replace("main", self.commit), LISTING.format(self.commit))
        for self.hub.repositories["org/model"].private in (False, True):
            for path in paths:
                self.assertTrue(host.open(path, Authorization=token).read())
        self.fault(status=503, times=None)
        self.assertEqual([host.open(path, Authorization=token).status for path in paths], [503, 503])

    def test_damaged_answers_are_replaced(self) -> None:
        (self.folder / "a/mirror").mkdir(parents=True)
        (self.folder / "a/mirror/shoal-answers.db").write_bytes(b"damaged" * 1000)
        host = self.host()
        self.assert_body(host.open())
        self.tracker.stop()
        self.fault(status=503, times=None)
        self.assert_body(host.open())
