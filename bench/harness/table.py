"""Tables that read on a terminal and in Markdown alike."""


def draw(cells):
    """`cells`: lines of texts or numbers, the heads first."""
    cells = [[str(cell) for cell in line] for line in cells]
    widths = [max(map(len, column)) for column in zip(*cells)]
    return "\n".join([_line(cells[0], widths), _rule(widths), *(_line(line, widths) for line in cells[1:])])


def largest_first(values: dict[str, float]) -> str:
    """A cell such as `network 1.30, writer 0.52`, without the values below 0.01."""
    return ", ".join(f"{name} {values[name]:.2f}" for name in sorted(values, key=values.__getitem__, reverse=True) if values[name] >= 0.01)


class Growing:
    """Prints each row as soon as it is there. A column is as wide as its head, which may end in spaces."""

    def __init__(self, *heads):
        self._widths = [len(head) for head in heads]
        print(f"{_line(heads, self._widths)}\n{_rule(self._widths)}", flush=True)

    def add(self, *cells):
        print(_line([str(cell) for cell in cells], self._widths), flush=True)


def _line(cells, widths):
    return "| " + " | ".join(cell.ljust(width) for cell, width in zip(cells, widths)) + " |"


def _rule(widths):
    return "|" + "|".join("-" * (width + 2) for width in widths) + "|"
