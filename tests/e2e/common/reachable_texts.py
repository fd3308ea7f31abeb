"""Finds the string literals that a function of the product can reach, by following names through the C++ sources.

A name leads to the functions, constants and classes of that name that the file can see through its includes. A method is reached when
its class is in use and a caller that may see it has a call of that name. Conditions are not evaluated, so it finds some texts that are never printed.
"""

import collections
import dataclasses
import functools
import itertools
import re

TOKEN = re.compile(r'''//[^\n]*|/\*.*?\*/|^[ \t]*\#[^\n]*|R"\(.*?\)"|"(?:\\.|[^"\\])*"|\d[\w']*|'(?:\\.|[^'\\])+'|\w+|::|->|\S''', re.S | re.M)


@dataclasses.dataclass(eq=False)
class Definition:
    file: str
    name: str
    owner: str  # the class of a method or data member
    local: bool  # in an anonymous namespace
    tokens: list
    access: str = ""  # of a method's declaration in its class: "public", "private" or "virtual"

    @functools.cached_property
    def home(self):
        """Tells classes of one name apart. The sources of a class lie beside its header."""
        return self.file.rpartition("/")[0], self.owner or self.name


def tokens_of(text):
    """Without comments and directives; adjacent string literals are joined."""
    tokens = []
    for token in TOKEN.findall(text):
        if token.lstrip().startswith(("//", "/*", "#")):
            continue
        if token.startswith('"') and tokens and tokens[-1].startswith('"'):
            tokens[-1] = tokens[-1][:-1] + token[1:]
        else:
            tokens.append(token.removeprefix("R") if token.startswith('R"') else token)
    return tokens


def closing(tokens, at):
    depth = 0
    for end in range(at, len(tokens)):
        depth += (tokens[end] in ("(", "{")) - (tokens[end] in (")", "}"))
        if depth == 0:
            return end
    raise AssertionError(f"unbalanced brackets near {tokens[at - 5:at + 5]}")


def declared_name(tokens):
    """The position of the name that a declaration introduces."""
    angles = 0
    for at, token in enumerate(tokens):
        angles += (token == "<") - (token == ">")
        if token == "operator":
            return at
        if angles == 0 and (token in ("(", "=", "{", ";") or token == "[" and re.match(r"\w", tokens[at - 1]) and at > 0):
            return at - 1
    return 0


def definitions(file, tokens, owner="", local=False, access="public"):
    """Also the declarations of methods, which tell who may call them."""
    begin = at = 0
    while at < len(tokens):
        token = tokens[at]
        if token in ("public", "protected", "private") and tokens[at + 1] == ":":
            access = token
            begin = at = at + 2
            continue
        head = tokens[begin:at] if token in ("{", ";") else []
        if token in ("(", "{"):
            at = closing(tokens, at)
        body = tokens[begin + len(head) + 1:at] if token == "{" else []
        kind = next((word for word in head if word in ("namespace", "class", "struct", "enum")), "") if "(" not in head else ""
        if token == "{" and kind == "namespace":
            yield from definitions(file, body, "", local or head[-1] == "namespace")
        elif token == "{" and kind in ("class", "struct"):
            name = [word for word in itertools.takewhile(lambda word: word != ":", head[head.index(kind):]) if word != "final"][-1]
            yield Definition(file, name, "", local, head)
            yield from definitions(file, body, name, local, "private" if kind == "class" else "public")
        elif token == ";" or token == "{" and tokens[at + 1:at + 2] not in ([","], ["{"], [";"]):
            whole = tokens[begin:at + 1]
            where = declared_name(whole)
            qualifier = whole[where - 2] if where >= 2 and whole[where - 1] == "::" else owner
            is_function = whole[where + 1:where + 2] == ["("]
            if qualifier and (not is_function or whole[where - 1] == "~"):
                # Data members and the destructor belong to every use of their class.
                yield Definition(file, qualifier, qualifier, local, whole)
            elif token == "{" or owner or not is_function:
                declared = "virtual" if {"virtual", "override"} & set(head) else access
                yield Definition(file, whole[where], qualifier, local, whole, declared if owner else "")
        else:
            at += 1
            continue
        begin = at = at + 1


class Sources:
    def __init__(self, root, folders):
        texts = {str(path.relative_to(root)): path.read_text() for folder in folders for path in sorted((root / folder).rglob("*.[ch]pp"))}
        self.includes = {file: set(re.findall(r'#include "(.+)"', text)) & texts.keys() for file, text in texts.items()}
        self.named = collections.defaultdict(list)
        self.declarations = collections.defaultdict(list)
        for file, text in texts.items():
            for one in definitions(file, tokens_of(text)):
                self.named[one.name].append(one)
                if one.access:
                    self.declarations[one.home, one.name].append(one)
        self.visible = functools.cache(self._visible)
        self.uses = functools.cache(self._uses)

    def _visible(self, file):
        """The file, all that it includes, and the sources of those headers."""
        seen, pending = set(), [file]
        while pending:
            if (one := pending.pop()) not in seen:
                seen.add(one)
                pending += self.includes[one]
        return seen | {one.replace(".hpp", ".cpp") for one in seen}

    def _sees(self, source, one):
        return one.file == source.file or not one.local and one.file in self.visible(source.file)

    def _may_call(self, source, method):
        return any(one.access == "virtual" or source.home == one.home or one.access != "private" and self._sees(source, one)
                   for one in self.declarations[method.home, method.name])

    def _uses(self, source):
        used = []
        mentions = zip(["", *source.tokens], source.tokens, [*source.tokens[1:], ""])
        for before, name, after in dict.fromkeys(mention for mention in mentions if mention[1] in self.named):
            for one in self.named[name]:
                if one.owner in ("", one.name):
                    if before not in (".", "->") and (self._sees(source, one) or one.owner and one.home == source.home):
                        used.append(one)
                elif before == "::" or after == "(" and (before in (".", "->") or one.home == source.home):
                    if self._may_call(source, one):
                        used.append(one)
        return list(dict.fromkeys(used))

    def reach(self, starts, without=()):
        """Each reachable definition, with the one through which it was reached. The functions named in `without` are not entered."""
        reached, classes, waiting = {}, set(), collections.defaultdict(list)
        pending = collections.deque((one, None) for one in starts)
        while pending:
            one, source = pending.popleft()
            if one in reached or one.name in without:
                continue
            if one.owner not in ("", one.name) and one.home not in classes:
                waiting[one.home].append((one, source))
                continue
            reached[one] = source
            classes.add(one.home)
            pending += waiting.pop(one.home, ())
            pending += ((used, one) for used in self.uses(one))
        return reached
