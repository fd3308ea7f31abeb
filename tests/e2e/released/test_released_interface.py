"""Today's programs have everything that the released ones had. The lists were recorded from those: see released/README.md."""

import collections
import unittest

from released_interface import command_line, outputs, recorded, takes_setting
from released_support import Sandbox


class ReleasedInterface(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.box = self.enterContext(Sandbox())

    def facts(self, part):
        facts = recorded(part)
        self.assertGreater(len(facts), 300, "where are the lists?")
        return facts

    def test_commands_and_options(self):
        self.assertEqual(sorted(self.facts("options") - command_line(self.box)), [])

    def test_configuration_keys(self):
        tables = collections.defaultdict(list)
        for fact in sorted(self.facts("settings")):
            command, setting = fact.split(" | ")
            tables[command].append(setting)
        for command, settings in tables.items():
            with self.subTest(command):
                # Some keys exclude each other, and those tables are tried one key at a time.
                if takes_setting(self.box, command, "\n".join(settings)):
                    self.assertFalse(takes_setting(self.box, command, "\n".join([*settings, "no-such-key = true"])), "a lost key would go unnoticed")
                else:
                    self.assertEqual([setting for setting in settings if not takes_setting(self.box, command, setting)], [])

    def test_json_rpc_metrics_and_routes(self):
        expected = self.facts("outputs")
        self.assertEqual(sorted(expected - outputs(self.box, expected)), [])
