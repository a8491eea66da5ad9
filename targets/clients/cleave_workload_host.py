"""cleave_workload_host.py FILE ROLE: loads a workload, and speaks its protocol for it.

See workloads/own/protocol.md.
Whatever goes wrong in the file becomes an answer that names its line.
"""
from __future__ import annotations

import ast
import collections
import copy
import functools
import json
import linecache
import math
import os
import pickle
import random
import signal
import sys
import time
import traceback
import types
from typing import Any, Callable, Iterator, TextIO

import cleave_client
import cleave_workload
import cleave_workload_settings
from cleave_workload import (ILLEGAL, Anomaly, History, Mistake, Operation, Request, Store, Thread,
                             Workload, plain)

Message = dict[str, Any]

FILE = os.path.abspath(sys.argv[1])
FOLDER = os.path.dirname(FILE) + os.sep
OURS = {os.path.abspath(name) for name in (__file__, cleave_client.__file__,
                                           cleave_workload.__file__,
                                           cleave_workload_settings.__file__)}
DECLARED: dict[str, Any] = {}  # the workload's settings
MOST_ANOMALIES = 1000  # of one key
# If the user's own line raises one of these, the store is not the cause.
MISTAKES = (ArithmeticError, AssertionError, AttributeError, ImportError, LookupError, NameError,
            NotImplementedError, RecursionError, TypeError, ValueError)
SCALARS = {type(None), bool, int, float, str, bytes}


def is_users(file: str) -> bool:
    return file == FILE or (file.startswith(FOLDER) and file not in OURS
                            and "-packages" + os.sep not in file)


def places(error: BaseException) -> list[tuple[str, int]]:
    """The user's lines that led to the error, the innermost first."""
    if isinstance(error, SyntaxError) and error.filename and is_users(error.filename):
        return [(error.filename, error.lineno or 1)]
    frames = [(frame.f_code.co_filename, line)
              for frame, line in traceback.walk_tb(error.__traceback__)]
    return [frame for frame in reversed(frames) if is_users(frame[0])][:4]


def in_words(error: BaseException) -> str:
    what = error.msg if isinstance(error, SyntaxError) else str(error).strip()
    if not isinstance(error, Mistake):
        what = f"{type(error).__name__}: {what}".rstrip(": ")
    found = places(error)
    if len(error.args) == 2 and isinstance(error, Mistake):
        what, (file, line) = error.args[0], error.args[1].rsplit(":", 1)
        found = [(file, int(line))]
    if not found:
        return f"{FILE}: {what}"
    lines = [f"{found[0][0]}:{found[0][1]}: {what}", "    " + linecache.getline(*found[0]).strip()]
    lines += [f"  called at {file}:{line}" for file, line in found[1:]]
    if isinstance(error, ModuleNotFoundError):
        lines.append(f"  Install it for {sys.executable}, or activate the environment that has it.")
    return "\n".join(lines)


def place_of(function: Any) -> str:
    """For Mistake's second argument: where a function begins, or where a generator stands."""
    while isinstance(getattr(function, "gi_yieldfrom", None), types.GeneratorType):
        function = function.gi_yieldfrom
    if frame := getattr(function, "gi_frame", None):
        return f"{frame.f_code.co_filename}:{frame.f_lineno}"
    code = getattr(function, "__code__", None)
    return f"{code.co_filename}:{code.co_firstlineno}" if code else f"{FILE}:1"


def guard_step(tree: ast.AST) -> None:
    """None is a good state. So only the source tells whether `step` has forgotten a function."""
    owners = [tree, *(node for node in ast.walk(tree) if isinstance(node, ast.ClassDef))]
    for node in (child for owner in owners for child in ast.iter_child_nodes(owner)):
        if not isinstance(node, ast.FunctionDef) or node.name != "step":
            continue
        names = [a.arg for a in node.args.args if a.arg != "self"]
        if len(names) != 2 or any(isinstance(n, (ast.Yield, ast.YieldFrom))
                                  for n in ast.walk(node)):
            continue
        guard = ast.parse(f"__step_ended__({names[1]})").body[0]
        ast.increment_lineno(guard, node.lineno - 1)
        node.body.append(guard)


def step_ended(operation: Any) -> None:
    if isinstance(operation, Operation):
        raise Mistake(f"step has no return for '{operation}': return the next state, or ILLEGAL")


def load() -> tuple[Any, Any]:
    """Returns the workload and its class Client, if it has one."""
    # At the end, so that a workload named queue.py or redis.py does not hide that module.
    sys.path.append(FOLDER)
    module = types.ModuleType("workload")
    vars(module).update(__file__=FILE, __step_ended__=step_ended)
    sys.modules["workload"] = module
    with open(FILE, "rb") as source:
        tree = ast.parse(source.read(), FILE)
    guard_step(tree)
    exec(compile(tree, FILE, "exec", dont_inherit=True), vars(module))
    kinds = [kind for kind in vars(module).values() if isinstance(kind, type)
             and issubclass(kind, Workload) and kind is not Workload]
    kinds = [kind for kind in kinds if kind.__module__ == "workload"] or kinds
    kinds = [kind for kind in kinds if not any(kind in other.__mro__[1:] for other in kinds)]
    if len(kinds) > 1:
        raise Mistake(f"it has several workloads ({', '.join(kind.__name__ for kind in kinds)}): "
                      "put each into a file of its own")
    if not kinds and not {"ops", "check", "step"} & vars(module).keys():
        raise Mistake("it has no class that derives from cleave_workload.Workload. A program that "
                      "speaks the protocol itself needs a line #! and chmod +x")
    Store.settings = getattr(kinds[0] if kinds else module, "settings", {})
    DECLARED.update(cleave_workload_settings.choose_settings(Store.settings))
    workload = kinds[0]() if kinds else Workload()
    if not kinds:
        vars(workload).update(vars(module))
    return workload, getattr(workload, "Client", getattr(module, "Client", None))


def frozen(state: Any) -> Any:
    """A hashable value that is equal for equal states."""
    if type(state) in SCALARS:
        return state
    if isinstance(state, collections.OrderedDict):
        return dict, frozen(list(state.items()))
    if isinstance(state, dict):
        return dict, frozenset([(key, frozen(item)) for key, item in state.items()])
    if isinstance(state, (list, tuple, collections.deque)):
        return type(state), tuple([frozen(item) for item in state])
    if isinstance(state, (set, frozenset)):
        return frozenset(state)
    kind: Any = type(state)
    if kind.__hash__ not in (None, object.__hash__):
        return state
    slots = {name: getattr(state, name, None) for name in getattr(state, "__slots__", ())}
    if slots or hasattr(state, "__dict__"):
        return type(state), frozen({**getattr(state, "__dict__", {}), **slots})
    raise Mistake(f"{state!r:.80} cannot be compared, so it is no state: use numbers, strings, "
                  "tuples, lists, sets, dicts or classes of these")


class StepOperation(Operation):
    """A model gets only what the search tells apart."""

    def __getattr__(self, name: str) -> Any:
        if name == "result":
            raise Mistake(f"nobody knows the result of '{self}', but it may have happened: write "
                          "op.returned(value), which is then true, or ask op.ok first")
        if name == "process":
            raise Mistake("op.process needs `by_process = True` in the workload")
        raise AttributeError(f"step gets f, value, result, ok, type, error and key, not {name}")


class Model:
    """Numbers the states of one key. Each step gets a copy of its state, which it may change."""

    def __init__(self, workload: Any, request: Message) -> None:
        self.workload = workload
        self.operations = [StepOperation({**o, "key": request["key"]}) for o in request["ops"]]
        self.observes = [o.f in workload.reads or o.type == "fail" for o in self.operations]
        self.numbers: dict[Any, int] = {}
        self.states: list[tuple[Any, Callable[[], Any] | None]] = []
        self.initial = workload.initial() if callable(workload.initial) else workload.initial
        self.number(self.initial)

    def number(self, state: Any) -> int:
        key, fixed = state, type(state) in SCALARS or isinstance(state, (tuple, frozenset))
        try:
            number = self.numbers.get(state) if fixed else None
        except TypeError:
            fixed = False
        if not fixed:
            try:
                number = self.numbers.get(key := frozen(state))
            except Mistake as mistake:
                raise Mistake(mistake.args[0], place_of(self.workload.step)) from None
        if number is None:
            number = self.numbers[key] = len(self.states)
            self.states.append((state, None) if fixed else (None, self.copier(state)))
        return number

    @staticmethod
    def copier(state: Any) -> Callable[[], Any]:
        try:
            return functools.partial(pickle.loads, pickle.dumps(state))  # faster than deepcopy
        except (AttributeError, TypeError, pickle.PicklingError):
            return functools.partial(copy.deepcopy, copy.deepcopy(state))

    def next_state(self, state: Any, before: int, index: int) -> int:
        number, habit = self.number(state), ""
        # Other tools' steps return whether the operation is possible. That must not be a state.
        if not isinstance(self.initial, type(state)) and (
                state is None or (self.initial is not None and isinstance(state, bool))
                or (isinstance(state, tuple) and len(state) == 2 and isinstance(state[0], bool))):
            habit = f"which is unlike the initial state {self.initial!r:.80}"
        elif number != before and self.observes[index]:
            habit = "but a read or a refusal must leave the state as it is"
        if habit:
            raise Mistake(f"for '{self.operations[index]}', step returned {state!r:.80}, {habit}: "
                          "return the next state alone, or ILLEGAL", place_of(self.workload.step))
        return number

    def step(self, request: Message) -> Message:
        before, step = request["state"], self.workload.step
        state, copied = self.states[before]
        answers: list[list[int] | None] = []
        for index in request["ops"]:
            try:
                after = step(state if copied is None else copied(), self.operations[index])
                if after is ILLEGAL:
                    answers.append([])
                elif after is state and copied is None:
                    answers.append([before])
                elif isinstance(after, types.GeneratorType):
                    answers.append([self.next_state(one, before, index)
                                    for one in after if one is not ILLEGAL])
                else:
                    answers.append([self.next_state(after, before, index)])
            except (Exception, Mistake) as error:
                if not answers or isinstance(error, Hang):
                    raise
                answers.append(None)  # Cleave has asked ahead, and may never need this one.
        return {"next": answers}

    def show(self, request: Message) -> Message:
        state, copied = self.states[request["state"]]
        state = state if copied is None else copied()
        if hasattr(self.workload, "show"):
            return {"text": str(self.workload.show(state))}
        try:
            return {"text": json.dumps(plain(state), separators=(",", ":"), ensure_ascii=False)}
        except Mistake:
            own = getattr(type(state), "__repr__") is not object.__repr__
            return {"text": repr(state if own else getattr(state, "__dict__", state))}


class Hang(Mistake):
    pass


class Host:
    """Answers the requests of the role `workload`."""

    def __init__(self) -> None:
        self.generators: dict[Any, tuple[Any, Iterator[Any], Message]] = {}  # by slot and phase
        self.shared: dict[Any, list[Any]] = {}  # by key
        self.generating = False

    def describe(self, _: Message) -> Message:
        really_sleep = time.sleep

        def guarded_sleep(seconds: float) -> None:
            if self.generating:
                raise Mistake("time.sleep would stop all threads: write `yield sleep(seconds)`")
            really_sleep(seconds)

        setattr(time, "sleep", guarded_sleep)
        self.workload, self.client = load()
        workload, notes = self.workload, cleave_workload_settings.misspelt(self.workload)
        check = getattr(workload, "check", None)
        if hasattr(workload, "step") and check is not None:
            raise Mistake("it has both check and step: keep one", place_of(workload.step))
        if hasattr(workload, "step") and not hasattr(workload, "initial"):
            raise Mistake("step needs an initial state: `initial = ...`", place_of(workload.step))
        if hasattr(workload, "setup"):
            raise Mistake("setup(self) belongs into the class Client", place_of(workload.setup))
        for name in ("reads", "refusals"):
            names = getattr(workload, name)
            setattr(workload, name, [names] if isinstance(names, str) else list(names))
        files = [getattr(module, "__file__", None) for module in list(sys.modules.values())]
        answer = {
            "version": 1, "ops": hasattr(workload, "ops"), "final": hasattr(workload, "final"),
            "check": "model" if hasattr(workload, "step") else
                     "function" if callable(check) else check,
            "client": self.client is not None, "setup": hasattr(self.client, "setup"),
            "files": [file for file in files if isinstance(file, str) and is_users(file)],
            "interpreter": sys.executable, "settings": plain(DECLARED), "notes": notes}
        for name in ("threads", "keyed", "reads", "data_type", "refusals", "by_process", "permits"):
            answer[name] = plain(getattr(workload, name, None))
        if isinstance(check, str):
            answer["initial"] = plain(getattr(workload, "initial", None))
        return {name: value for name, value in answer.items() if value is not None}

    def begin(self, request: Message) -> Iterator[Any]:
        key = request["key"]
        if not self.generators:
            random.seed(request["seed"])
            cleave_workload.offered = request.get("functions") if self.client is None else [
                name for name in dir(self.client) if callable(getattr(self.client, name))
                and not name.startswith("_") and name not in ("setup", "close")]
        if len(self.shared) > 1000 and not hasattr(self.workload, "final"):
            self.shared = {k: self.shared[k] for k, _, _ in self.generators.values()}
        if key not in self.shared:
            self.shared[key] = [copy.deepcopy(self.workload.shared)]
        function = self.workload.final if request["final"] else self.workload.ops
        made = call(function, Thread(key, request["thread"], request["threads"], request["seed"],
                                     self.shared[key]))
        if isinstance(made, list):
            return (item for item in made)
        if isinstance(made, types.GeneratorType):
            return made
        raise Mistake(f"{function.__name__} must be a plain generator, without async: write "
                      '`yield op("read")`', place_of(function))

    def next(self, request: Message) -> Message:
        last, slot = None, (request["slot"], request["final"])
        if request["step"] == 0:
            generator: Any = self.begin(request)
        else:
            _, generator, asked = self.generators[slot]
            if request["last"] is not None:
                last = Operation({"result": None, **asked, **request["last"],
                                  "key": request["key"]})
        self.generating = True
        try:
            made = generator.send(last)
        except StopIteration:
            made = Request(done=True)
        finally:
            self.generating = False
        if not isinstance(made, Request):
            advice = ("write `yield from`" if isinstance(made, types.GeneratorType) else
                      'yield op("name", value), BARRIER or sleep(seconds)')
            raise Mistake(f"it yielded {made!r:.80}: {advice}", place_of(generator))
        self.generators[slot] = request["key"], generator, made.fields
        return made.fields

    def check(self, request: Message) -> Message:
        for fields in request["ops"]:
            fields.setdefault("result", None)
            fields.setdefault("ret", math.inf)
        history = History(request["key"], [Operation(fields) for fields in request["ops"]])
        function = self.workload.check
        found: list[Message] = []
        made = call(function, history)
        for one in made if isinstance(made, (list, tuple, types.GeneratorType)) else (
                [] if made is None else [made]):
            if not isinstance(one, Anomaly):
                raise Mistake(f"check gave {one!r:.80}: it must yield anomaly(name, sentence, "
                              "operations) for each violation, and nothing else",
                              place_of(made if getattr(made, "gi_frame", None) else function))
            cleave_workload.undelivered.pop(one, None)
            found.append(one.fields)
            if len(found) == MOST_ANOMALIES:
                cleave_workload.undelivered.clear()
                break
        for place in cleave_workload.undelivered.values():
            raise Mistake("this anomaly is never yielded: write `yield anomaly(...)`", place)
        return {"anomalies": found, "functions": sorted(history.asked)}

    def script(self, request: Message) -> Message:
        return {"text": self.workload.script(request["steps"]), "suffix": self.workload.suffix}

    def object(self, request: Message) -> Message:
        self.model = Model(self.workload, request)
        return {"state": 0}

    def step(self, request: Message) -> Message:
        return self.model.step(request)

    def show(self, request: Message) -> Message:
        return self.model.show(request)


def call(function: Any, *arguments: Any) -> Any:
    """If the parameters do not fit, no line of the user's is in the traceback."""
    try:
        return function(*arguments)
    except TypeError as error:
        if places(error):
            raise
        target = getattr(function, "__init__") if isinstance(function, type) else function
        raise Mistake(f"TypeError: {error}", place_of(target)) from None


def serve_workload(requests: TextIO, answers: TextIO) -> None:
    def hang(*_: Any) -> None:
        raise Hang(f"no answer after {request['timeout_ms'] / 1000:g} s: it was still at this line")

    host, encode = Host(), json.JSONEncoder(separators=(",", ":")).encode
    signal.signal(signal.SIGALRM, hang)
    for line in requests:
        request = json.loads(line)
        try:
            signal.setitimer(signal.ITIMER_REAL, request["timeout_ms"] / 1000)
            answer = getattr(host, request["do"])(request)
        except BaseException as error:  # also sys.exit()
            answer = {"error": in_words(error), "missing": isinstance(error, ModuleNotFoundError)}
        signal.setitimer(signal.ITIMER_REAL, 0)
        answers.write(encode({"id": request["id"], **answer}) + "\n")
        answers.flush()


def is_mistake(error: BaseException) -> bool:
    # The second is what every SQL driver raises for a wrong statement.
    if isinstance(error, (Mistake, NameError, ImportError)) or any(
            kind.__name__ == "ProgrammingError" for kind in type(error).__mro__):
        return True
    files = [frame.f_code.co_filename for frame, _ in traceback.walk_tb(error.__traceback__)]
    own = is_users(files[-1]) or files[-1] == cleave_workload.__file__
    return own and isinstance(error, MISTAKES) and type(error).__module__ == "builtins"


def connect(kind: Any) -> Any:
    return call(kind) if kind.__init__ is object.__init__ else call(kind, Store())


def serve_client(requests: TextIO, answers: TextIO) -> None:
    workload, kind = load()
    named = isinstance(getattr(workload, "check", None), str)
    definite = getattr(kind, "definite", {})

    def invoke(client: Any, request: Message) -> Message:
        f = request["f"]
        function = getattr(client, f)
        try:
            value = cleave_client.awaited(call(function, request["key"], request["value"]))
            # Cleave's checkers expect that an update repeats its argument.
            if named and f == "cas" and value in (False, 0):
                raise cleave_client.Fail("mismatch")
            if named and f in cleave_client.WITHOUT_VALUE and request["value"] is not None:
                return {"type": "ok"}
            return {"type": "ok", "value": plain(value)}
        except cleave_client.Fail as failure:
            failure.answer = plain(failure.answer)
            raise
        except Mistake as mistake:
            if len(mistake.args) == 1 and not places(mistake):
                mistake.args += (place_of(function),)
            raise RuntimeError() from mistake

    def opened() -> Any:
        try:
            return connect(kind)
        except Mistake as mistake:
            raise RuntimeError() from mistake

    def outcome(error: BaseException, sent: bool) -> Message:
        if isinstance(error.__cause__, Mistake):
            error = error.__cause__
        if cleave_client.seconds_left() > 0 and not isinstance(error, tuple(definite)) and (
                is_mistake(error)):
            return {"type": "info", "error": "mistake", "text": in_words(error)}
        answer = cleave_client.outcome_of(error, sent, definite)
        for file, line in places(error)[:1]:
            answer["text"] = f"{os.path.relpath(file, FOLDER)}:{line}: {answer['text'].strip()}"
        return answer

    cleave_client.answer_requests(requests, answers, opened, invoke, outcome)


def set_up() -> None:
    def hang(*_: Any) -> None:
        raise Hang("setup has not ended in time: it was still at this line")

    signal.signal(signal.SIGALRM, hang)
    signal.alarm(int(os.environ["CLEAVE_SETUP_SECONDS"]))
    client = cleave_client.awaited(connect(load()[1]))
    cleave_client.awaited(call(client.setup))


def main() -> None:
    role = sys.argv[2]
    del sys.argv[0], sys.argv[1:]
    answers = cleave_client.reserve_output()
    # A forgotten input() or breakpoint() must not read the requests.
    requests = os.fdopen(os.dup(0), encoding="utf-8")
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    try:
        if role == "setup":
            set_up()
        else:
            (serve_client if role == "client" else serve_workload)(requests, answers)
    except BrokenPipeError:
        pass
    except (Exception, Mistake) as error:
        sys.exit(in_words(error))


if __name__ == "__main__":
    main()
