"""What the requests of the workload `api` are written with. See workloads/own/api/README.md.

`python3 -m cleave_api FILE [SEED]` prints some requests of a file, and needs no store.
"""
from __future__ import annotations

import collections
import dataclasses
import functools
import json
import os
import random
import re
import runpy
import sys
import textwrap
from typing import Any, Callable, Generator, Iterable, Mapping, Sequence, TypeVar

from cleave_client import Fail, seconds_left
from cleave_workload import BARRIER, Mistake, Operation, Ops, Request, Thread, Workload
from cleave_workload import op, plain, sleep

__all__ = ["Api", "Connection", "Fail", "Kind", "Rejected", "Scope", "Template", "kind",
           "seconds_left"]

T = TypeVar("T")
Maker = TypeVar("Maker", bound=Callable[..., Any])

MOST_SCOPES = 500
_LONGEST_ANSWER = 300  # characters in the history
_EXTREME_INTEGERS = (-1, 255, 256, 65535, 65536, 2**31 - 1, 2**31, -2**31, 2**32, 2**53 + 1,
                     2**63 - 1, -2**63)
# Stores change their encodings, pages and frames at about these lengths.
_EXTREME_LENGTHS = (0, 0, 45, 65, 65, 130, 260, 260, 2100, 4100, 8200, 70000)


class Rejected(Fail):
    """The store has answered the request with an error."""

    def __init__(self, text: object):
        super().__init__("rejected", text)


class Connection:
    """The base of a file's class Client."""

    def send(self, text: str) -> Any:
        """Sends one request, and returns the answer. It must not rely on earlier requests."""
        raise Mistake("the class Client needs a method send(self, text)")

    def describe(self) -> Any:
        """What the store says about its own API, for Api.derive."""
        return None

    def request(self, _: Any, value: Mapping[str, Any]) -> Any:
        answer = self.send(value["text"])
        try:
            answer = plain(answer)
        except Mistake:
            answer = str(answer)
        text = answer if isinstance(answer, str) else json.dumps(answer)
        return answer if len(text) <= _LONGEST_ANSWER else text[:_LONGEST_ANSWER] + "…"

    def description(self, *_: Any) -> Any:
        return self.describe()


@functools.lru_cache(maxsize=None)
def _feature_name(name: str) -> str:
    """As --skip-requests takes it."""
    return re.sub(r"[^\w:.-]+", "-", name)[:40].strip("-")


class Scope:
    """A part of the store in which some requests meet, and the pools of their arguments."""

    def __init__(self, index: int, chance: random.Random, kinds: Sequence[Kind] = (),
                 allows: Callable[[str], bool] = lambda _: True,
                 favoured: Mapping[str, int] | None = None) -> None:
        self.index = index
        self.name = f"api{index:03}"  # belongs into the name of every object
        self.random = chance
        self.begun = False
        self.used: set[str] = set()  # the features of the request that is being made
        self._allows = allows
        self.state: dict[str, Any] = {}  # for what the file learns from answers
        self.answers: collections.deque[Any] = collections.deque(maxlen=8)  # the latest ones
        self._reused: dict[str, str] = {}  # by pattern
        self._fixed: dict[str, Any] = {}
        self._extremes = chance.choice([0, 0.02, 0.02, 0.1])
        # It takes a random part of the kinds, because a bug often needs that some are absent.
        tickets: list[str] = []  # A favoured group gets several.
        for one in kinds:
            if one.group:
                tickets += [one.group] * (favoured or {}).get(one.group, 1)
        self.group = self.one(*tickets or [""])
        fitting = [k for k in kinds if k.group in ("", self.group)]
        share = self.one(0.15, 0.3, 0.5, 0.8)
        self.kinds = [k for k in fitting
                      if k.always or (chance.random() < share and allows(k.name))] or fitting

    def draw(self, kinds: Sequence[Kind]) -> Kind:
        return self.random.choices(kinds, [k.weight for k in kinds])[0]

    def id(self, number: int) -> int:
        """A number that no other scope uses, for a `number` from 0 to 999."""
        return int(f"770{self.index:03}{number:03}")

    def one(self, *items: T) -> T:
        return self.random.choice(items)

    def some(self, *items: T) -> list[T]:
        """At least one of the items, in any order."""
        return self.random.sample(items, self.random.randint(1, len(items)))

    def fixed(self, name: str, *items: T) -> T:
        """One of the items, and the same one whenever this scope asks for this name."""
        if name not in self._fixed:
            self._fixed[name] = self.one(*items)
        chosen: T = self._fixed[name]
        return chosen

    def feature(self, name: str) -> bool:
        """Whether to use an option now. Some scopes never use it, and some nearly always."""
        name = _feature_name(name)
        share = self.fixed("feature " + name, 0, 0, 0.2, 0.5, 0.9)
        if self.random.random() >= share or not self._allows(name):
            return False
        self.used.add(name)
        return True

    def maybe(self, text: str) -> str:
        """The text or "". Texts that begin with the same word are one feature."""
        return text if self.feature(re.split(r"[ =(]", text.strip())[0]) else ""

    def earlier(self, pattern: str = r"\w[\w:.-]*") -> str | None:
        """An id or a name from the scope's latest answers that matches, if there is one.

        It is often the same as the last time, because a bug may need one id in several requests.
        """
        if pattern not in self._reused or self.random.random() < 0.3:
            if found := re.findall(pattern, " ".join(map(str, self.answers))):
                self._reused[pattern] = self.random.choice(found)
        return self._reused.get(pattern)

    def extreme(self) -> bool:
        return self.random.random() < self._extremes

    def word(self) -> str:
        return self.one("a", "b", "c")

    def small(self) -> int:
        return self.one(0, 1, 1, 2, 2, 3, 4, 5)

    def integer(self) -> int:
        return self.one(*_EXTREME_INTEGERS) if self.extreme() else self.small()

    def text(self) -> str:
        """It needs no escapes between quotes."""
        if not self.extreme():
            return self.one("a", "b", "c", "A", "1", "10", "xyz")
        return self.one("ß", "日本", "😀", *["x" * length for length in _EXTREME_LENGTHS])


@dataclasses.dataclass
class Kind:
    """One kind of request. `make` returns its text, or None if it is not possible now."""

    name: str
    make: Callable[[Scope], str | None]
    weight: float = 1
    group: str = ""  # a scope takes the kinds of one group, and those without a group
    always: bool = False  # every scope of its group has it
    alone: bool = False  # it would disturb a workload that runs beside it


def kind(**options: Any) -> Callable[[Maker], Maker]:
    """Makes a Kind of a method, with these fields."""
    def mark(method: Maker) -> Maker:
        setattr(method, "kind_options", options)
        return method
    return mark


class Template:
    """A kind as text: {x|y} is one of these, [x] is optional, and doubled brackets are literal.

    {scope} is the scope's name. {word}, {small}, {integer} and {text} come from its pools.
    {earlier} is a word from one of its latest answers.
    """

    _POOLS = ("word", "small", "integer", "text")

    def __init__(self, text: str, **options: Any) -> None:
        self.text, self.options = text, options
        self._parts = self._parse(0, "")[0][0]

    def _parse(self, at: int, closer: str) -> tuple[list[list[Any]], int]:
        """The alternatives until `closer`. A part is a text, or (bracket, alternatives, source)."""
        alternatives: list[list[Any]] = [[]]
        while at < len(self.text):
            c = self.text[at]
            if c == closer:
                return alternatives, at + 1
            if c in "{}[]" and self.text[at + 1:at + 2] == c:
                alternatives[-1].append(c)
                at += 2
            elif c in "{[":
                inner, end = self._parse(at + 1, "}" if c == "{" else "]")
                alternatives[-1].append((c, inner, self.text[at + 1:end - 1]))
                at = end
            else:
                if c == "|" and closer:
                    alternatives.append([])
                else:
                    alternatives[-1].append(c)
                at += 1
        if closer:
            raise Mistake(f"a '{closer}' is missing in the template {self.text!r}")
        return alternatives, at

    def _fill(self, parts: list[Any], r: Scope) -> str:
        text = ""
        for part in parts:
            if isinstance(part, str):
                text += part
                continue
            bracket, alternatives, source = part
            if bracket == "{" and source == "scope":
                text += r.name
            elif bracket == "{" and source == "earlier":
                text += r.earlier() or r.word()
            elif bracket == "{" and source in self._POOLS:
                text += str(getattr(r, source)())
            elif bracket == "{" or r.feature(source):
                text += self._fill(r.one(*alternatives), r)
            else:
                text = text.removesuffix(" ")
        return text

    def __call__(self, r: Scope) -> str:
        return self._fill(self._parts, r)


class Api(Workload):
    """A file has one subclass. Its kinds are its methods with @kind, `templates` and `derive`."""

    threads = 1
    length = 150  # requests, after which the threads take another scope
    scopes = 100  # then old scopes are used again
    shares: Sequence[float] = (1, 0.8, 0.6)  # of kinds and features; each run takes one of these
    favoured: Mapping[str, int] = {}  # groups that scopes take so many times as often
    templates: Mapping[str, str | Template] = {}
    suffix, comment, head = ".txt", "#", ""  # of the script that `cleave shrink` writes

    def begin(self, r: Scope) -> Iterable[str]:
        """The requests that create a scope."""
        return []

    def derive(self, description: Any) -> Iterable[Kind]:
        """Further kinds, from the result of Connection.describe."""
        return []

    def answered(self, r: Scope, kind: str, text: str, answer: Any) -> None:
        """Hears of each request that has succeeded."""

    def line(self, text: str) -> str:
        """The request as a script has it."""
        return text

    # The rest is for Cleave.
    reads = ("description",)
    check: Any = "requests"
    _kinds: list[Kind] | None = None

    def __init__(self) -> None:
        self._scopes: dict[int, Scope] = {}
        self._skipped = set(os.environ.get("CLEAVE_API_SKIP", "").split(","))
        self._enabled: dict[str, bool] = {}
        self._share, self._seed = 1.0, 0.0

    def script(self, steps: Iterable[Mapping[str, str]]) -> str:
        lines = [self.head] if self.head else []
        for step in steps:
            lines += [self.line(step["text"])] if "text" in step else [
                f"{self.comment} {line}" for line in textwrap.wrap(step["note"], 96)]
        return "\n".join(lines) + "\n"

    def all_kinds(self, description: Any) -> list[Kind]:
        kinds = list(self.derive(description)) if description is not None else []
        for name in dir(type(self)):
            options = getattr(getattr(type(self), name), "kind_options", None)
            if options is not None:
                kinds.append(Kind(name.strip("_").replace("_", "-"), getattr(self, name),
                                  **options))
        for name, given in self.templates.items():
            template = Template(given) if isinstance(given, str) else given
            kinds.append(Kind(name, template, **template.options))
        return kinds

    def _allows(self, name: str) -> bool:
        """A bug that stops the store would end every run, if each had all kinds and features."""
        if name not in self._enabled:
            chance = random.Random(f"{self._seed} {name}").random()
            self._enabled[name] = name not in self._skipped and chance < self._share
        return self._enabled[name]

    def _learn_kinds(self) -> Ops:
        self._share, self._seed = random.choice(self.shares), random.random()
        description = None
        if type(self).derive is not Api.derive:
            done = yield from self._until_answered(op("description"))
            description = done.result if done.ok else None
        beside = bool(os.environ.get("CLEAVE_API_BESIDE"))
        self._kinds = [k for k in self.all_kinds(description)
                       if k.name not in self._skipped and not (beside and k.alone)]
        if not self._kinds:
            raise Mistake("it has no kind of request to send: give it a method with @kind()")

    def _until_answered(self, request: Request) -> Generator[Request, Operation, Operation]:
        while not (done := (yield request)).ok and done.error != "rejected":
            yield sleep(0.2)
        return done

    def _send(self, r: Scope, name: str, text: str, **more: Any) -> Ops:
        request = op("request", {"kind": name, "text": text, "scope": r.name, **more})
        done = (yield from self._until_answered(request)) if name == "begin" else (yield request)
        if done.ok:
            if done.result != request.fields["value"]:  # That stands for an empty answer.
                r.answers.append(done.result)
            self.answered(r, name, text, done.result)

    def _send_one_of(self, r: Scope, choices: list[Kind], **more: Any) -> Ops:
        chosen, r.used = r.draw(choices), set()
        text = chosen.make(r)
        # A search that has found a bug skips these, to get past it.
        if optional := sorted(r.used | (set() if chosen.always else {chosen.name})):
            more["optional"] = optional
        if text is not None:
            yield from self._send(r, chosen.name, text, **more)

    def _index(self, t: Thread) -> int:
        return int(t.key[1:]) % min(self.scopes, MOST_SCOPES)

    def ops(self, t: Thread) -> Ops:
        if self._kinds is None:
            self._kinds = []
            yield from self._learn_kinds()
        while not self._kinds:
            yield sleep(0.02)
        index = self._index(t)
        if index not in self._scopes:
            r = Scope(index, t.random, self._kinds, self._allows, self.favoured)
            self._scopes[index] = r
            for first in self.begin(r):
                yield from self._send(r, "begin", first)
            r.begun = True
        yield BARRIER
        r = self._scopes[index]
        yield from self._send_one_of(r, r.kinds, kinds=len(self._kinds))
        for _ in range(self.length // t.threads):
            yield from self._send_one_of(r, r.kinds)

    def final(self, t: Thread) -> Ops:
        """Every scope must be served again."""
        r = self._scopes.get(self._index(t))
        if r is not None and r.begun:
            yield from self._send_one_of(r, [k for k in r.kinds if k.always] or r.kinds)


def _print_sample(path: str, seed: int) -> None:
    sys.path.append(os.path.dirname(os.path.abspath(path)))
    found = runpy.run_path(path, run_name="workload").values()
    api = [c for c in found if hasattr(c, "all_kinds") and c.__module__ == "workload"][-1]()
    kinds = api.all_kinds(None)
    print(api.head)
    for index in range(5 if kinds else 0):
        r = Scope(index, random.Random(seed * 1000 + index), kinds)
        for text in [*api.begin(r), *(r.draw(r.kinds).make(r) for _ in range(15))]:
            if text is not None:
                print(api.line(text)[:400])


if __name__ == "__main__":
    _print_sample(sys.argv[1], int(sys.argv[2]) if sys.argv[2:] else 1)
