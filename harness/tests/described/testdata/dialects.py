"""dialects.py FIRST COUNT: draws the ways in which stores respond, and prints one in each line.

A line has the calls of an experiment, and fresh responses with their true meanings.
"""
import base64
import json
import random
import sys

# The names of fields, and then the words for a success, an absent key and three refusals.
LANGUAGES = [
    ("value key ok found error status code data", "OK|stored", "not found|no such key|nil",
     "no leader|timed out|leader not found"),
    ("wert schluessel erfolg gefunden fehler zustand nummer daten", "GUT|übernommen",
     "fehlt|Schlüssel unbekannt", "kein Anführer|zu spät|Anführer unbekannt"),
    ("valor clave exito hay fallo estado codigo datos", "listo|guardado en {node}", "no hay|vacío",
     "no hay líder|tiempo agotado|sin quórum"),
    ("zhi jian chenggong cunzai cuowu zhuangtai ma shuju", "成功", "键不存在", "没有领导者|超时|请稍后"),
    ("v k s f e t c d", "+|Y", "?|(none)", "busy|moved|wait")]
NAMES = ["alpha", "beta", "gamma"]
STATUSES = {"http": (200, 404, 503), "grpc": (0, 5, 14), "command": (0, 1, 2), "lines": (0, 0, 0)}
INCIDENTALS = ["took", "rid", "host", "down", "cached", "term", "healthy"]


class Dialect:
    def __init__(self, seed):
        draw = self.draw = random.Random(seed)
        self.transport = draw.choice(["http", "http", "grpc", "command", "lines"])
        names, stored, absent, refusals = draw.choice(LANGUAGES)
        self.names = dict(zip(LANGUAGES[0][0].split(), names.split()))
        self.stored, self.absent = draw.choice(stored.split("|")), draw.choice(absent.split("|"))
        self.refusals = refusals.split("|")
        grpc = self.transport == "grpc"
        self.is_json = grpc or draw.random() < 0.6
        ok, absent, refused = STATUSES[self.transport]
        self.status = {"stored": ok, "value": ok, "absent": draw.choice([ok, ok, absent, refused]),
                       "refused": draw.choice([ok, ok, refused, refused, absent])}
        self.repeats_key, self.hints, self.forwards = (draw.random() < 0.5 for _ in range(3))
        self.place = draw.choice(["flat", "nested", "list"] + ["map"] * (not grpc))
        self.encoding = draw.choice(["text", "text", "number", "base64"])
        self.sign = draw.choice(["ok", "status", "code", "error", "empty error", "nested error"])
        self.absence = draw.choice(["lacks", "found", "error", "empty"] + ["null"] * (not grpc))
        self.incidentals = draw.sample(INCIDENTALS, draw.randrange(4))
        self.text = draw.choice(["V", '"V"', "K=V", "W V", "W K V", "K -> V (I)", "V I", "W: V."])
        self.error_mark = draw.choice(["ERR ", "-", "", "E: "])
        self.errors_apart = self.transport == "command" and draw.random() < 0.5

    def message(self, meaning, key, refusal):
        if meaning == "refused":
            hint = f" 127.0.0.1:{self.draw.randint(9001, 9003)}" * self.hints
            return self.refusals[refusal] + hint
        return (self.absent if meaning == "absent" else self.stored) + f" {key}" * self.repeats_key

    def as_text(self, meaning, key, value, refusal):
        index = self.draw.randrange(1, 3000)
        if meaning == "value":
            parts = {"V": value, "K": key, "W": self.names["value"].upper(), "I": str(index)}
            return "".join(parts.get(letter, letter) for letter in self.text)
        if meaning == "absent" and self.absence in ("empty", "null"):
            return "" if self.absence == "empty" else "-1"
        is_error = meaning == "refused" or (meaning == "absent" and self.absence == "error")
        return (self.error_mark * is_error + self.message(meaning, key, refusal)
                + f" #{index}" * (meaning == "stored" and "term" in self.incidentals))

    def value_part(self, key, value):
        if value and self.encoding == "base64":
            value = base64.b64encode(value.encode()).decode()
        elif value and value.isdigit() and self.encoding == "number" and self.transport != "grpc":
            value = int(value)
        name, data = self.names["value"], self.names["data"]
        return {"flat": {name: value}, "nested": {data: {name: value}},
                "list": {data: [{name: value}]}, "map": {data: {key: value}}}[self.place]

    def as_json(self, meaning, reads, key, value, refusal, node, term, down):
        names, grpc = self.names, self.transport == "grpc"
        fails = meaning == "refused" or (meaning == "absent" and self.absence == "error")
        message = self.message(meaning, key, refusal)
        body = {"ok": {names["ok"]: not fails},
                "status": {names["status"]: names["error"] if fails else self.stored},
                "code": {names["code"]: fails * (3 if meaning == "absent" else 4 + refusal)},
                }.get(self.sign, {})
        if fails:
            body[names["error"]] = {"m": message} if self.sign == "nested error" else message
        elif self.sign == "empty error" or (grpc and self.sign != "nested error"):
            body[names["error"]] = ""
        if reads and self.absence == "found":
            body[names["found"]] = meaning == "value"
        if meaning == "value":
            body |= self.value_part(key, value)
        elif reads and (self.absence in ("empty", "null") or (grpc and self.place == "flat")):
            body |= self.value_part(key, None if self.absence == "null" else "")
        elif reads and self.place in ("list", "map"):
            body[names["data"]] = [] if self.place == "list" else {}
        if self.repeats_key:
            body[names["key"]] = key
        extras = {"took": self.draw.randrange(3) + 500 * (meaning == "refused"),
                  "rid": f"{self.draw.getrandbits(64):016x}", "host": NAMES[node], "term": term,
                  "down": [NAMES[one] for one in down], "cached": self.draw.random() < 0.5,
                  "healthy": not down}
        return body | {name: extras[name] for name in self.incidentals}

    def respond(self, meaning, reads, key, value=None, refusal=0, node=0, term=1, down=()):
        """Returns the status, the body, and what a command prints as its errors."""
        status = self.status[meaning]
        if self.transport == "grpc" and status != 0:
            return status, self.message(meaning, key, refusal), ""
        text = (json.dumps(self.as_json(meaning, reads, key, value, refusal, node, term, down))
                if self.is_json else self.as_text(meaning, key, value, refusal))
        apart = self.errors_apart and (status != 0 or meaning == "refused")
        return (status, "", text) if apart else (status, text, "")

    def proto(self):
        def message(name, example):
            inner, fields = "", ""
            for number, (field, value) in enumerate(example.items(), 1):
                label = "repeated " * isinstance(value, list)
                value = value[0] if label else value
                kind = {str: "string", bool: "bool", int: "int32", dict: f"M{number}"}[type(value)]
                inner += message(kind, value) if isinstance(value, dict) else ""
                fields += f"{label}{kind} {field} = {number}; "
            return f"message {name} {{ {inner}{fields}}} "

        def reply(name, meaning):
            rest = (meaning == "value", "k", "1", 0, 0, 1, [0])
            return message(name, self.as_json("refused", *rest) | self.as_json(meaning, *rest))
        return ('syntax = "proto3"; message None {} ' + reply("Done", "stored")
                + reply("Got", "value")
                + "service S { rpc write(None) returns (Done); rpc read(None) returns (Got); }")

    def experiment(self):
        """What `init` does: n1 leads, is cut off, and then n2 leads."""
        calls, serial = [], iter(range(1, 10_000))
        for leader, term, down, rounds in (0, 1, [], 6), (1, 2, [0], 1), (1, 2, [], 6):
            def ask(node, meaning, key, value, written=""):
                serves = node not in down and (self.forwards or node == leader)
                response = self.respond(meaning if serves else "refused", not written, key, value,
                                        int(node in down), node, term, down)
                calls.append([f"n{node + 1}", key, written, not down, *response])
            for turn in range(rounds):
                key, value = f"k{next(serial) ** 2}", None
                for step in range(2):
                    for node in range(3) if turn == 0 else [(leader + turn * self.forwards) % 3]:
                        ask(node, "value" if value else "absent", key, value)
                    value = str(7 * 10 ** (4 + turn % 5) + next(serial))
                    ask(leader, "stored", key, None, value)
                ask(leader, "value", key, value)
            for node in down or [2] * (not self.forwards):
                ask(node, "stored", f"k{next(serial) ** 2}", None, str(80_000 + next(serial)))
        return calls

    def fresh(self):
        """These have other keys, values, nodes and terms, and one refusal is new."""
        cases = []
        for key, value, refusal in [("k0", "7", 0), ("k503", "404", 1),
                                    ("k10000031", "v12.abcdefgh234567abcdefgh234567", 2)]:
            for meaning, reads in [("value", True), ("absent", True), ("refused", True),
                                   ("stored", False), ("refused", False)]:
                down = self.draw.sample(range(3), refusal)
                response = self.respond(meaning, reads, key, value, refusal, 2 - refusal, 9, down)
                seen = refusal == 1 or (refusal == 0 and not self.forwards)
                cases.append({"meaning": meaning, "reads": reads, "key": key, "value": value,
                              "new": meaning == "refused" and not seen, "response": response})
        return cases


if __name__ == "__main__":
    for seed in range(int(sys.argv[1]), int(sys.argv[1]) + int(sys.argv[2])):
        one = Dialect(seed)
        print(json.dumps({"seed": seed, "transport": one.transport, "calls": one.experiment(),
                          "fresh": one.fresh(), "proto": one.transport == "grpc" and one.proto()}))
