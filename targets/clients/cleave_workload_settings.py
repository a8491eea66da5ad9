"""For cleave_workload_host.py: gives a workload its settings, and notices misspelt attributes."""
from __future__ import annotations

import json
import os
from typing import Any

from cleave_workload import Mistake, Settings, Workload


def text_of(value: Any) -> Any:
    """How --set spells a value. What cannot be a setting stays, and Cleave refuses it."""
    if isinstance(value, (list, tuple)):
        return [text_of(item) for item in value]
    return json.dumps(value) if isinstance(value, (bool, int, float)) else value


def value_of(name: str, declared: Any) -> Any:
    """The value that Cleave has chosen, with the type of the declared ones."""
    text = os.environ.get("CLEAVE_SETTING_" + str(name).upper())
    if isinstance(declared, (list, tuple)):
        return next((one for one in declared if text is None or text_of(one) == text), text)
    if isinstance(declared, dict):
        return declared.get("path") if text is None else text
    if text is None or isinstance(declared, str):
        return declared if text is None else text
    try:
        return type(declared)(text)
    except ValueError:
        kind = "a whole number" if isinstance(declared, int) else "a number"
        raise Mistake(f"the setting {name} must be {kind}, not {text!r}") from None


def choose_settings(settings: Any) -> dict[str, Any]:
    """Replaces each declaration by its value, in place. Returns the declarations for Cleave."""
    if not isinstance(settings, Settings):  # A plain dictionary is the workload's own.
        return {}
    declared = {name: [one, not one] if isinstance(one, bool) else one
                for name, one in settings.items()}
    settings.update({name: value_of(name, one) for name, one in declared.items()})
    return {name: text_of(one) for name, one in declared.items()}


def misspelt(workload: Any) -> list[str]:
    """Notes on attributes such as `read` for `reads`. They may also be the workload's own."""
    def stem(name: str) -> str:
        return name.lower().replace("_", "").removesuffix("s")

    known = {stem(name): name for name in [*vars(Workload), "permits"] if name[0] != "_"}
    own = [name for name in dir(workload)
           if name[0].islower() and known.get(stem(name), name) != name]
    return [f"`{name}` means nothing to Cleave: did you mean `{known[stem(name)]}`?" for name in own
            if not callable(getattr(workload, name)) and getattr(workload, known[stem(name)], None)
            is getattr(Workload, known[stem(name)], None)]
