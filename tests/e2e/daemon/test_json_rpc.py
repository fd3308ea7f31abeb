"""The JSON-RPC 2.0 of Transmission 4.1 over HTTP. tests/transmission compares it with Transmission itself."""

import json
import unittest

from daemon_support import wait_until
from test_daemon_rpc import RpcTest


def request(method, number=1, **params):
    return {"jsonrpc": "2.0", "method": method, "params": params, "id": number}


class JsonRpc(RpcTest):
    def setUp(self):
        super().setUp()
        self.server = self.daemon()
        self.challenge = self.server.post("")

    def post(self, body):
        text = body if isinstance(body, str) else json.dumps(body)
        return self.server.post(text, X_Transmission_Session_Id=self.challenge.headers["X-Transmission-Session-Id"])

    def call(self, method, **params):
        answer = self.post(request(method, "mine", **params)).json()
        self.assertEqual({**answer, "result": None}, {"jsonrpc": "2.0", "id": "mine", "result": None})
        return answer["result"]

    def test_a_torrent_from_its_addition_to_its_removal(self):
        self.assertEqual(self.challenge.headers["X-Transmission-Rpc-Version"], self.call("session_get")["rpc_version_semver"])
        content, torrent = self.folder_torrent()
        self.seed(torrent, content)
        place = self.folder / "Else-where"
        added = self.call("torrent_add", filename=str(torrent), download_dir=str(place), files_unwanted=[1], bandwidth_priority=1)
        self.call("torrent_set", ids=[added["torrent_added"]["hash_string"]], upload_limit=7, peer_limit=9, labels=["aLabel-b"])
        wait_until((place / "set/c.bin").exists, "the download")
        expected = {"download_dir": str(place), "wanted": [True, False, True], "file_count": 3, "upload_limit": 7, "peer_limit": 9,
                    "labels": ["aLabel-b"], "bandwidth_priority": 1, "bytes_completed": [1 << 20, 0, 1 << 20],
                    "file_stats": [{"bytes_completed": size, "wanted": size > 0, "priority": 0} for size in (1 << 20, 0, 1 << 20)]}
        objects = self.call("torrent_get", fields=list(expected))["torrents"]
        self.assertEqual(json.dumps(objects, sort_keys=True), json.dumps([expected], sort_keys=True))
        self.assertEqual(json.dumps(self.call("torrent_get", fields=["file_count", "wanted"], format="table")["torrents"]),
                         '[["file_count", "wanted"], [3, [true, false, true]]]')
        self.call("torrent_remove", ids=[1], delete_local_data=True)
        wait_until(lambda: not (place / "set").exists(), "the deletion")
        self.assertEqual(self.call("torrent_get", ids="recently_active", fields=["id"]), {"torrents": [], "removed": [1]})

    def test_every_setting_can_be_asked_for_and_sent_back(self):
        self.call("session_set", seed_ratio_limit=1.5, speed_limit_up=30)
        settings = self.call("session_get")
        self.assertEqual((settings["seed_ratio_limit"], settings["speed_limit_up"], settings["cache_size_mib"]), (1.5, 30, 0))
        self.assertEqual([name for name in settings if name != name.lower() or "-" in name], [])
        self.assertEqual(list(self.call("session_get", fields=list(settings))), list(settings))
        self.call("session_set", **settings)
        refusal = self.post(request("session_set", script_torrent_done_filename="/bin/true")).json()["error"]
        self.assertIn("cannot be changed by RPC", refusal["data"]["error_string"])

    def test_errors(self):
        for body, number, code in (('{"jsonrpc": "2.0", ', None, -32700), ([], None, -32600), ({**request("session_get"), "jsonrpc": "1.0"}, 1, -32600),
                                   (request("session_get", [1]), None, -32600), ({"jsonrpc": "2.0", "method": 1}, None, -32600),
                                   (request("dance"), 1, -32601), ({**request("torrent_remove"), "params": [5]}, 1, -32602),
                                   (request("torrent_get", None), None, -32602), (request("torrent_add", metainfo="ZGU="), 1, 9),
                                   (request("free_space", path=str(self.folder / "none")), 1, 5)):
            with self.subTest(body):
                answer = self.post(body).json()
                self.assertEqual((sorted(answer), answer["id"], answer["error"]["code"]), (["error", "id", "jsonrpc"], number, code))

    def test_batches_and_notifications(self):
        notice = {"jsonrpc": "2.0", "method": "session_set", "params": {"speed_limit_up": 5}}
        for body in (notice, [notice, {"jsonrpc": "2.0", "method": "dance"}]):
            self.assertEqual((self.post(body).status, self.post(body).body), (204, b""))
        answers = self.post([{**notice, "params": {"speed_limit_up": 6}}, 7, request("session_get", 2, fields=["speed_limit_up"])]).json()
        self.assertEqual((answers[0]["error"]["code"], answers[1:]), (-32600, [{"jsonrpc": "2.0", "id": 2, "result": {"speed_limit_up": 6}}]))
        self.assertIn("more than 1000 calls", self.post([notice] * 1001).json()["error"]["data"]["error_string"])

    def test_extensions_keep_their_names(self):
        self.assertIn("reportFailure", self.call("host_get"))
        self.assertEqual(self.call("session_get")["network_options"], self.server.rpc("session-get")["network-options"])


if __name__ == "__main__":
    unittest.main()
