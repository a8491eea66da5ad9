"""The requests of the workload api for Redis and Valkey, alone, with sentinels or as a cluster.

Most come from the server's own COMMAND DOCS, so a new command or option needs no change here.
A request has one command on each line, as redis-cli reads them. If the first line ends with &,
another connection sends it, so that the next line can wake a client that is blocked.
"""
from __future__ import annotations

import functools
import json
import re
import shlex
import time
from typing import Any, Iterator

from cleave_api import Api, Connection, Fail, Kind, Rejected, Scope, Template, kind
from cleave_resp import Server, ServerError

Argument = dict[str, Any]

# The commands of these groups touch the connection or the machine, or have a kind of their own.
# A module's type, such as a vector set, cannot be rewritten into a log of commands.
NOT_DATA = {"server", "connection", "cluster", "sentinel", "scripting", "pubsub", "transactions",
            "module"}
NEEDS_MUCH_MEMORY = {"lcs"}
# Each of them makes a key that the others of its group need.
CREATE = {"set", "rpush", "sadd", "zadd", "hset", "xadd", "xgroup|create", "pfadd", "geoadd",
          "arset"}
FILL = {"list": ("RPUSH", "{name}"), "set": ("SADD", "{name}"), "hash": ("HSET", "{name} {n}"),
        "sorted-set": ("ZADD", "{n} {name}"), "lex": ("ZADD", "0 {name}"),
        "hyperloglog": ("PFADD", "{name}")}
# A huge offset or count would fill the memory, so only these arguments go to the extremes.
UNBOUNDED = re.compile(r"increment|decrement|start|stop|end|threshold|value|weight|entries-.*")
NOT_SERVING = ("CLUSTERDOWN", "TRYAGAIN", "LOADING", "MISCONF", "READONLY", "MASTERDOWN",
               "NOREPLICAS", "MOVED", "ASK ")
MOST_REDIRECTIONS = 4
MOST_COPIES = 20  # in a scope, so that a dump stays quick
END = "end-of-request"
PLAIN = re.compile(r"""[^\s"'\\]+""")
WORD = re.compile(r'"(?:[^"\\]|\\.)*"|\S+')


def words_of(line: str) -> list[str]:
    if '"' not in line:
        return line.split()
    return [json.loads(word) if word[0] == '"' else word for word in WORD.findall(line)]


def line_of(*words: object) -> str:
    return " ".join([word if PLAIN.fullmatch(word) else json.dumps(word, ensure_ascii=False)
                     for word in map(str, words)])


def as_text(reply: Any) -> Any:
    if isinstance(reply, list):
        return [as_text(item) for item in reply]
    return None if reply is None else str(reply)


def paired(items: list[Any]) -> dict[str, Any]:
    return dict(zip(items[::2], items[1::2]))


def arguments_of(doc: dict[str, Any]) -> list[Argument]:
    arguments = [paired(one) for one in doc.get("arguments", [])]
    return [{**{field: one[field] for field in ("name", "type", "token", "flags") if field in one},
             **({"arguments": arguments_of(one)} if "arguments" in one else {})}
            for one in arguments]


class Client(Connection):
    def __init__(self, store: Any):
        self.port, self.hosts = store.port, store.hosts.split(",")
        self.server = Server(store.host, self.port)

    def close(self) -> None:
        self.server.close()

    def describe(self) -> Any:
        docs, info = self.server.send([["COMMAND", "DOCS"], ["INFO", "cluster"]])
        if isinstance(docs, ServerError):
            raise Rejected(str(docs))  # before version 7
        commands = {}
        known = {one[0]: one for top in self.server.call("COMMAND") for one in [top, *top[9]]}
        for name, fields in paired(docs).items():
            doc = paired(fields)
            for full, own in paired(doc.get("subcommands", [name, fields])).items():
                if doc["group"] in NOT_DATA:
                    continue
                flags, dangerous = known[full][2], "@dangerous" in known[full][6]
                # SORT counts as dangerous because it may be slow.
                if (dangerous and name != "sort") or name in NEEDS_MUCH_MEMORY:
                    continue
                if "write" in flags or "readonly" in flags:
                    commands[full] = {"group": doc["group"], "writes": "write" in flags,
                                      "blocks": "blocking" in flags,
                                      "arguments": arguments_of(paired(own))}
        return {"cluster": "cluster_enabled:1" in info, "commands": commands}

    def send(self, text: str) -> Any:
        commands = [words_of(line) for line in text.split("\n")]
        waiter = commands.pop(0)[:-1] if text.split("\n")[0].endswith(" &") else None
        asking: list[list[str]] = []
        for _ in range(MOST_REDIRECTIONS):
            other = Server(self.server.host, self.port) if waiter else None
            if other and waiter:
                other.write([waiter])
                time.sleep(0.003)
            *answers, last = self.server.send([*asking, *commands, ["ECHO", END]])[len(asking):]
            if last != END:  # Every later request would get the reply to an earlier one.
                raise ConnectionError(f"the reply to ECHO was {last!r:.100}")
            answers += [other.read()] if other else []
            errors = [str(answer) for answer in answers if isinstance(answer, ServerError)]
            moved = next((e.split() for e in errors if e.startswith(("MOVED ", "ASK "))), None)
            if not moved or (host := moved[2].rsplit(":", 1)[0]) not in self.hosts:
                break
            self.server, asking = Server(host, self.port), [["ASKING"]] * (moved[0] == "ASK")
        # A part of several commands may have been executed, so only one alone certainly fails.
        if errors and errors[0].startswith(NOT_SERVING):
            if len(answers) > 1:
                raise ConnectionError(errors[0])
            raise Fail("temporarily-unavailable", errors[0], reconnect=True)
        if commands[-1] == ["EXEC"] and not errors:
            errors = [str(answer) for answer in answers[-1] if isinstance(answer, ServerError)]
        if errors:
            raise Rejected(errors[0])
        return as_text(answers[-1])


def stream_id(r: Scope) -> str:
    if r.extreme():
        return r.one("0-0", "1-18446744073709551615", "18446744073709551615-18446744073709551615")
    earlier = r.earlier(r"\d+-\d+")
    if earlier and r.random.random() < r.fixed("earlier ids", 0, 0.5, 0.9):
        return earlier
    last = r.state.get("added", 0)
    near = r.one(r.random.randint(1, 2 + last), max(1, last + r.one(-1, 0, 0, 1)))
    return f"{near}-{r.one(0, 0, 0, 0, 0, 1)}"


def text_for(r: Scope, command: str, name: str) -> object:
    """A value for an argument of which COMMAND DOCS only says that it is a string."""
    if command[0] == "x" and re.search(r"\bid\b|^(start|end|lastid)$", name):
        if command == "xadd" and not r.feature("any id"):
            r.state["added"] = r.state.get("added", 0) + 1
            return f"{r.state['added']}-{r.one(0, 0, 0, '*')}"
        special = {"xreadgroup": ">", "xgroup|create": "0", "xautoclaim": "0"}.get(command)
        return special if special and r.random.random() < 0.7 else r.one(
            *[stream_id(r)] * 6, "0", "-" if name == "start" else "+" if name == "end" else "$")
    if name in ("min", "max", "start", "stop"):
        if "lex" in command:
            return r.one("-", "+", "[" + r.word(), "(" + r.word())
        return r.one(*[r.small() - 1] * 4, "-inf", "+inf", f"({r.small()}")
    if name == "operation":
        return r.one("AND", "OR", "XOR", "NOT")
    if name == "encoding":
        return r.one("u8", "i5", "u1", "i64", "u63")
    if re.search("idle|threshold|offset|numfields", name):
        return r.one(0, r.small())
    if name == "group" and r.fixed("one group", True, True, False):
        return "a"
    if re.search("group|consumer|member|field|pivot", name):
        return r.text() if r.extreme() else r.fixed(name, "a", None) or r.word()
    return r.one(r.text(), r.text(), r.integer(), 1.5)


def number_for(r: Scope, command: str, argument: Argument, count: int) -> object:
    name = argument["name"]
    milli = "milli" in name or name == "ms"
    if argument.get("token") == "BLOCK" or name == "timeout":
        return 50 if argument["type"] == "integer" else 0.05
    # A key expires within a second or not for days, so that the store comes to rest.
    if argument["type"] == "unix-time" or "unix" in name:
        return r.one(1, *[4_000_000_000 * (1000 if milli else 1) + r.small()] * 3)
    if milli or "seconds" in name:
        return r.one(0, 1, 1, 10**9, 10**9, 10**9 + 1)
    if argument["type"] == "double":
        return r.one("inf", "-inf", "1e308", "5e-324", "-0") if r.extreme() else r.one(
            r.small(), r.small(), 0.1, -2.5)
    if "digest" in name:
        return r.one("0" * 16, "0" * 16, r.small())
    if name.startswith("num"):
        return count
    if command == "setbit" and name == "value":
        return r.one(0, 1)
    if UNBOUNDED.fullmatch(name):
        return r.one(r.integer(), r.integer(), -1, 200)
    if name in ("offset", "index") and r.extreme():
        return 70000
    if name == "offset" and "bit" in command:
        return r.small() * r.one(1, 8, 21)
    return r.one(*[r.small()] * 9, -1)


class Requests(Api):
    suffix, head = ".sh", "#!/bin/sh"
    length, scopes = 60, 500
    # Streams have the most state, and few of their commands reach a replica as they were sent.
    favoured = {"stream": 5}
    cluster = False
    templates = {
        "rewrite-log": Template("CONFIG SET aof-use-rdb-preamble {yes|no}\nBGREWRITEAOF",
                                weight=0.01),
        "snapshot": Template("CONFIG SET rdbcompression {yes|no}\nBGSAVE SCHEDULE", weight=0.003),
        "encodings": Template(
            "CONFIG SET {hash-max-ziplist-entries|zset-max-ziplist-entries|set-max-intset-entries|"
            "list-max-ziplist-size|list-compress-depth|stream-node-max-entries} {1|2|3|128}",
            weight=0.03),
        "replication": Template(
            "CONFIG SET {repl-diskless-sync|aof-timestamp-enabled|rdb-del-sync-files} {yes|no}",
            weight=0.01),
        # These two count once the server has become a replica.
        "loading": Template("CONFIG SET {repl-diskless-load {disabled|swapdb|on-empty-db}|"
                            "dual-channel-replication-enabled {yes|no}}", weight=0.01),
        "defragment": Template(
            "CONFIG SET activedefrag {yes|no} active-defrag-ignore-bytes 1 "
            "active-defrag-threshold-lower 0 active-defrag-cycle-max 2", weight=0.002),
        # The limit ends at once, so that the store comes to rest.
        "evict": Template("CONFIG SET maxmemory-policy volatile-{lru|lfu|random|ttl} maxmemory 1\n"
                          "CONFIG SET maxmemory 0", weight=0.0005, alone=True),
        "wait": Template("SET {scope}:waited {text}\n{WAIT 1|WAITAOF 1 0|WAITAOF 0 1} 10",
                         weight=0.02),
        "lazy-freeing": Template(
            "CONFIG SET lazyfree-lazy-{expire|server-del|user-del} {yes|no}", weight=0.01)}

    def key(self, r: Scope) -> str:
        # The action reshard moves the slots of these tags.
        tag = "{%s}" % r.fixed("tag", "a", "b", "c") if self.cluster else ""
        letter = r.one(*"abc"[:r.fixed("keys", 1, 1, 2, 3)])
        return f"{r.name}:{letter}{r.state.get('generation', '')}{tag}"

    def answered(self, r: Scope, kind: str, text: str, answer: Any) -> None:
        """Some scopes move on to new keys, because an absent or small key takes other paths."""
        lives = (25, 10**6) if r.group == "stream" else (3, 8, 20, 10**6)
        if r.random.random() * r.fixed("life of keys", *lives) < 1:
            r.state.update(generation=r.state.get("generation", 0) + 1, added=0)

    def alternative(self, r: Scope, command: str, parts: list[Argument]) -> Argument:
        """After one id from the clock, the ids of later requests would miss every message."""
        own_ids = command == "xadd" and r.fixed("own ids", False, True, True, True)
        unwanted = ("BYLEX", "*") if own_ids else ("BYLEX",)
        return r.one(*[part for part in parts if part.get("token") not in unwanted])

    def words(self, r: Scope, command: str, arguments: list[Argument], count: int) -> list[object]:
        """`count` is the length of every list in the command, so that NUMKEYS is right."""
        words: list[object] = []
        for one in arguments:
            flags, form, name = one.get("flags", []), one["type"], one["name"]
            if "optional" in flags and not r.feature(f"{command}.{name}"):
                continue
            for turn in range(count if "multiple" in flags else 1):
                if "token" in one and (turn == 0 or "multiple_token" in flags):
                    words.append(one["token"])
                if form in ("oneof", "block"):
                    parts = one["arguments"] if form == "block" else [
                        self.alternative(r, command, one["arguments"])]
                    words += self.words(r, command, parts, count)
                elif form == "key":
                    words.append(self.key(r))
                elif form == "pattern":
                    words.append(r.one("#", "*", f"{r.name}:*", f"{r.name}:*->a"))
                elif form == "string":
                    words.append(text_for(r, command, name))
                elif form != "pure-token":
                    words.append(number_for(r, command, one, count))
        return words

    def command(self, r: Scope, name: str) -> str:
        arguments = self.commands[name]["arguments"]
        words = self.words(r, name, arguments, r.one(1, 1, 2, 3))
        if name in ("xadd", "xtrim") and "LIMIT" in words and "~" not in words:
            at = words.index("LIMIT")  # COMMAND DOCS does not say that it needs ~.
            del words[at:at + 2]
        return line_of(*name.upper().split("|"), *words)

    def any_command(self, r: Scope) -> str:
        if "commands" not in r.state:
            r.state["commands"] = [k for k in r.kinds if k.name.replace(":", "|") in self.commands]
        own = r.state["commands"]
        if not own:
            return "PING"
        if not (chosen := r.draw(own)).always:
            r.used.add(chosen.name)  # so that a search can skip it, if it shows a bug
        return self.command(r, chosen.name.replace(":", "|"))

    def request(self, name: str, r: Scope) -> str:
        """The command alone, or in one of the ways that are replicated differently."""
        line = self.command(r, name)
        waits = self.commands[name]["blocks"] and (name[0] != "x" or " BLOCK " in line)
        if waits and r.random.random() < 0.3 and r.feature("blocked"):
            return f"{line} &\n{self.any_command(r)}"
        if waits or (r.random.random() < 0.3 and r.feature("multi")):
            return "\n".join(["MULTI", line, *[self.any_command(r) for _ in range(r.one(0, 0, 2))],
                              "EXEC"])
        if r.random.random() < 0.3 and r.feature("script"):
            return f'EVAL "return redis.call(unpack(ARGV))" 1 {self.key(r)} {line}'
        if not self.cluster and r.random.random() < 0.2 and r.feature("database"):
            return f"SELECT 1\n{line}\nSELECT 0"
        return line

    commands: dict[str, Any] = {}

    def derive(self, description: Any) -> Iterator[Kind]:
        self.cluster, self.commands = description["cluster"], description["commands"]
        for name, about in sorted(self.commands.items()):
            group = {"generic": "", "bitmap": "string"}.get(about["group"], about["group"])
            group = "lex" if name.endswith("bylex") else group
            # The commands for all types mostly remove what the others have built.
            weight = 2 if name in CREATE else 1 if about["writes"] and group else 0.1
            if not self.cluster or name != "move":
                yield Kind(name.replace("|", ":"), functools.partial(self.request, name), weight,
                           group, always=name in CREATE)

    @kind(weight=2, group="lex", always=True)
    def zadd_equal(self, r: Scope) -> str:
        """The order by name is only defined among equal scores."""
        return line_of("ZADD", self.key(r), 0, r.text())

    @kind(weight=1.5, always=True)
    def keep(self, r: Scope) -> str:
        """Each server copies its own state, so a difference lasts although the key changes."""
        r.state["copies"] = min(r.state.get("copies", 0) + 1, MOST_COPIES)
        key = self.key(r)
        return f"COPY {key} {key}.{r.state['copies']}"

    @kind(weight=0.1)
    def fill(self, r: Scope) -> str | None:
        """A large collection has other encodings, and a rewritten log splits it."""
        if r.group not in FILL:
            return None
        command, element = FILL[r.group]
        prefix, size = r.one("", "m"), r.one(65, 65, 130, 130, 520)
        elements = " ".join(element.format(n=n, name=f"{prefix}{n}") for n in range(size))
        return f"{command} {self.key(r)} {elements}"

    @kind(weight=0.1)
    def restore(self, r: Scope) -> str:
        code = ("return redis.call('RESTORE', KEYS[2], ARGV[1], "
                "redis.call('DUMP', KEYS[1]) or '', 'REPLACE')")
        return line_of("EVAL", code, 2, self.key(r), self.key(r), r.one(0, 0, 1, 10**9))

    @kind(weight=0.1)
    def function(self, r: Scope) -> str:
        if r.random.random() < 0.2:
            return f"FUNCTION DELETE {r.name}"
        code = (f"#!lua name={r.name}\nredis.register_function('{r.name}', "
                "function(keys, words) return redis.call(unpack(words)) end)")
        return (f"{line_of('FUNCTION', 'LOAD', 'REPLACE', code)}\n"
                f"FCALL {r.name} 1 {self.key(r)} {self.any_command(r)}")

    @kind(weight=0.003)
    def swap_databases(self, r: Scope) -> str | None:
        """The other workloads use database 0."""
        return None if self.cluster else r.one("SWAPDB 1 2", "SELECT 2\nFLUSHDB ASYNC\nSELECT 0")

    def line(self, text: str) -> str:
        first, _, rest = text.partition("\n")
        if first.endswith(" &"):
            return f"{self.line(first[:-2])} &\nsleep 0.02\n{self.line(rest)}\nwait"
        if rest:
            return f"redis-cli -c <<'END'\n{text}\nEND"
        return "redis-cli -c " + shlex.join(words_of(text))
