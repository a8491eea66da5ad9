"""The hash tags that all keys have."""
import zlib

# Few slots hold all data, so that moving one of them matters. At first each primary has one.
TAGS = ("b", "c", "a")


def tag_of(key: object, interface: str) -> str:
    """The keys of a transaction must share a slot. Registers are spread over all primaries."""
    return TAGS[zlib.crc32(str(key).encode()) % len(TAGS) if interface == "register" else 0]
