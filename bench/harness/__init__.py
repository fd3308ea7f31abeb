"""What all benches share, so that the folder of a bench holds its question and nothing else.

command    the frame of a command: exit codes, errors as words, the line of progress
options    --bin --json --rounds --dir --size, which mean the same everywhere, and parsers of lists and units
results    the JSON: date, machine, how busy it was before
table      tables that read on a terminal and in Markdown alike
machine    what it is, and what it and its programs use
guard      ends what was started and removes what was made, whatever happens to the bench
testbed    hosts with links of their own in network namespaces, and programs released together on them
strategies ways of bringing a file to such hosts

The clients of the field are in `shoal_testing.clients`, for tests too. A bench is a file like this one:

    #!/usr/bin/env -S python3 -B
    \"\"\"The question in one line.

    How it is measured, and what it needs: this text is its --help.\"\"\"

    import pathlib
    import sys

    sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

    from harness import command, options, results, table  # noqa: E402
    from shoal_testing.programs import Daemon, Tracker  # noqa: E402


    def main(arguments):
        parser = options.parser(__file__, __doc__, rounds=3, size=64 << 20, dir=True)
        parser.add_argument("--hosts", type=options.checked(options.whole), default=3)
        asked = options.parse(parser, arguments)
        record = results.begin()                    # before anything is started
        with options.folder(asked) as folder:
            record["rows"] = [measure(asked, folder) for _ in range(asked.rounds)]
        print(table.draw([["hosts", "seconds"], *record["rows"]]))
        results.write(asked.json, record)


    if __name__ == "__main__":
        sys.exit(command.run(__file__, main))
"""

import pathlib
import sys

REPOSITORY = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(1, str(REPOSITORY / "tests" / "support"))  # shoal_testing
