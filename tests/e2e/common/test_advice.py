"""A message names only options that its command has, or says which other command has them."""

import pathlib
import re
import tempfile
import unittest

from reachable_texts import Sources
from shoal_testing.processes import run
from shoal_testing.tools import program

ROOT = pathlib.Path(__file__).resolve().parents[3]
PROGRAMS = {"shoal": "client", "torrentgen": "torrentgen", "shoal-tracker": "tracker"}
OPTION = r"(?<![\w-])--[a-z][a-z0-9-]*"
NAMES = r'"-[\w-]+(,!?-[\w-]+)*"'

# Functions that discard the errors and warnings of all that they call.
SILENT = {"older_content"}

# Texts that the search reaches although the command never prints them as its own advice: the function, its options, the commands, and why.
NEVER_PRINTED = [
    ("generate_document", "--generate", ".*", "the option exists, but the help hides it"),
    ("kSecretOptions", "--rpc-auth", "shoal-tracker", "a list of options, not a message"),
    ("session_profile", "--cert", "shoal publish", "it cannot be given a certificate"),
    ("hook_ended", "--check --on-switch", "shoal daemon", "it is the WHY that 'shoal follow' shows"),
    ("make_linked_tree", "--place", "shoal daemon", "it is the WHY that 'shoal follow' shows"),
    ("exchange", "--place", "shoal daemon", "it is the WHY that 'shoal follow' shows"),
    ("call", "--rpc-auth-file", "shoal (publish|rollback|rollout)", "they do without a daemon that wants a password"),
    ("why_forbidden", "--peers-from", "shoal doctor", "it restricts no networks"),
    ("edited_trackers", "--remove-announce", "shoal (get|daemon)", "they remove only web seeds"),
    ("create_manifest_from_stream", "--name --chunk-index", "shoal share", "a URL gives the name, and it makes no index"),
    ("check_options", "--comment --date --source", "shoal (share|publish)", "they do not set these"),
    ("check_authority", "--ssl-ca", "shoal (share|publish)", "they do not set it"),
    ("check_options", "--announce --web-seed", "shoal publish", "its trackers were checked with the root, and it has no web seeds"),
    ("chosen_profile", "--format", ".*", "it is an option of the aws command"),
    ("pack", "--create --file --directory --use-compress-program --no-name --format --dereference --hard-dereference --sort --mtime --owner "
     "--group --numeric-owner --mode", ".*", "they are arguments of tar"),
    ("shared_libraries", "--glibc-hwcaps-mask --list", ".*", "they are arguments of the dynamic loader"),
    ("packages_of", "--search", ".*", "it is an argument of dpkg-query"),
    ("library_licenses", "--show --showformat", ".*", "they are arguments of dpkg-query"),
    ("create_root", "--root --publisher --tracker --head --root-expires --expires --former-root", "shoal publish", "it passes valid defaults"),
    ("refuse", "--token-file --admin-token-file", "shoal (follow|unfollow|wait)", "they replace this advice with one about the fleet file"),
    ("apply_tree_options", "--each", "shoal (publish|push)", "they always select from one tree"),
    ("command_for", "--nodes --ntasks --ntasks-per-node --nodelist --overlap --whole --cpu-bind --mpi --job-name", "shoal push",
     "they are arguments of srun"),
    ("install_script", "--no-same-owner --version", "shoal push", "they are part of a shell script"),
    ("bad_piece_size", "--piece-size", "shoal publish", "it does not set a piece size"),
]


def output_of(*words):
    done = run([program(words[0]), *words[1:]])
    if done.returncode != 0:
        raise AssertionError(done.stderr)
    return done.stdout


def options_by_command():
    options = {}
    for name in PROGRAMS:
        for command in [f"{name} {word}" for word in output_of(name, "--generate", "commands").split()] or [name]:
            # Only the left column counts, not what an explanation mentions.
            columns = re.findall(r"^  ((?:-\w, |    )?--?\w\S*(?:, -\S+)*)", output_of(*command.split(), "--help-all"), re.M)
            options[command] = {"--help", "--help-all", "--config", *re.findall(OPTION, " ".join(columns))}
    return options


def named_options(text, command, commands):
    """(command, option) for each option in a text. It belongs to the command that stands before it in the same quotation or line."""
    others = "|".join(sorted(commands, key=len, reverse=True))
    for found in re.finditer(OPTION, text):
        quotation = re.split(r"\\n|' |'[:;,]", text[:found.start()])[-1]
        owners = re.findall(rf"(?<![\w-])({others})(?![\w-])", quotation)
        yield owners[-1] if owners else command, found.group()


def wrong_advice(sources, starts, command, options):
    """(definition, option, text, the calls that lead there) for each option that the command's texts name wrongly."""
    reached = sources.reach(starts, SILENT)
    texts = [(definition, token) for definition in reached for token in definition.tokens if token.startswith('"') and "--" in token]
    # "-t,--tracker,--announce" declares an option, of which the help shows the first long name.
    declared = [re.findall(OPTION, text) for _, text in texts if re.fullmatch(NAMES, text)]
    aliases = {name for names in declared if names and names[0] in options[command] for name in names}
    for definition, text in texts:
        if "App" not in definition.tokens or not re.fullmatch(NAMES, text):
            for owner, option in named_options(text, command, options):
                if option in options[owner] or owner == command and option in aliases:
                    continue
                calls, step = [], definition
                while step:
                    calls.insert(0, step.name)
                    step = reached[step]
                yield definition, option, text, " > ".join(calls)


class Advice(unittest.TestCase):
    def test_every_command_names_only_options_that_exist(self):
        sources = Sources(ROOT, ("common", "channel", "hashing", "manifest", *PROGRAMS.values()))
        options = options_by_command()
        wrong = []
        for command in options:
            name, _, word = command.partition(" ")
            function = f"setup_{word.replace('-', '_')}" if word else "run_app"
            starts = [one for one in sources.named.get(function, ()) if one.file.startswith(f"{PROGRAMS[name]}/")]
            self.assertTrue(starts, f"the function that sets up '{command}' was not found")
            for definition, option, text, calls in wrong_advice(sources, starts, command, options):
                if not any(definition.name == function and option in names.split() and re.fullmatch(commands, command)
                           for function, names, commands, _ in NEVER_PRINTED):
                    wrong.append(f"{command} has no {option}: {definition.file}: {text} ({calls})")
        if wrong:
            self.fail("reword the message, or add it to NEVER_PRINTED:\n" + "\n".join(wrong))

    def test_the_search_follows_functions_methods_and_constants(self):
        root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (root / "a").mkdir()
        (root / "a/walk.hpp").write_text("class Walk final : public Base { public: void go(); void stop(); };")
        (root / "a/walk.cpp").write_text("""#include "a/walk.hpp"
            namespace { constexpr const char* kAdvice = "pass --" "deep, or run 'tool other --wide'"; }
            void Walk::go() { fail(kAdvice, "see --known and 'tool other --known'"); }  // --comment
            void Walk::stop() { fail("pass --unreached"); }""")
        (root / "a/main.cpp").write_text('#include "a/walk.hpp"\nvoid start() { Walk walk; walk.go(); }')
        sources = Sources(root, ["a"])
        found = wrong_advice(sources, sources.named["start"], "tool one", {"tool one": {"--known"}, "tool other": {"--wide"}})
        self.assertEqual([(option, calls) for _, option, _, calls in found], [("--known", "start > go"), ("--deep", "start > go > kAdvice")])


if __name__ == "__main__":
    unittest.main()
