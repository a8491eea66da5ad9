#!/usr/bin/python3
"""client.py IP PORT: keeps each order in the key order:ID, and its payment in payment:ID."""
import json
import sys

from cleave_resp import Server, ServerError

READ_TABLES = """
local function rows(name)
  local list = {}
  for i, key in ipairs(redis.call('KEYS', name .. ':*')) do
    list[i] = key:sub(#name + 2) .. ',' .. redis.call('GET', key)
  end
  return '[' .. table.concat(list, ',') .. ']'
end
return '{"orders":' .. rows('order') .. ',"payments":' .. rows('payment') .. '}'"""


def command(f, key, version):
    if f != "write":
        return "EVAL", READ_TABLES, 0
    if version is None:
        return "DEL", f"order:{key}", f"payment:{key}"
    return "MSET", f"order:{key}", version, f"payment:{key}", version


server = Server(sys.argv[1], int(sys.argv[2]))
for line in sys.stdin:
    request = json.loads(line)
    [reply] = server.send([command(request["f"], request["key"], request["value"])])
    answer = {"id": request["id"], "type": "ok"}
    if isinstance(reply, ServerError):  # The server is loading its data, or only a replica.
        answer |= {"type": "fail", "error": "temporarily-unavailable", "text": str(reply)}
    elif request["f"] != "write":
        answer["value"] = json.loads(reply)
    print(json.dumps(answer), flush=True)
