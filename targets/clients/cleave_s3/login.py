"""Finds the keys and the region where AWS's own tools look for them, but only in this machine's
variables and files. botocore's search for credentials is not used, because it would ask an
instance's metadata service, STS or a program."""
from __future__ import annotations

import functools
import os
from typing import NamedTuple

import cleave_access as access
from botocore import configloader
from botocore.exceptions import BotoCoreError
from cleave_data import Refusal

EXPORT = 'eval "$(aws configure export-credentials --format env)"'


class Login(NamedTuple):
    """botocore signs with these members."""
    access_key: str
    secret_key: str
    token: str | None
    source: str  # for the plan


def _variable(name: str) -> str:
    """A running store gets the user's variables, and a local cluster those of its target file."""
    return access.OPTIONS.get(f"${name}", "") if access.HOST else os.environ.get(name, "")


def _profile_name() -> str:
    return access.OPTIONS.get("profile") or _variable("AWS_PROFILE")


@functools.cache
def _profile() -> dict[str, str]:
    if not access.HOST:
        return {}
    name = _profile_name() or "default"
    config = access.path_of(_variable("AWS_CONFIG_FILE") or "~/.aws/config")
    keys = access.path_of(_variable("AWS_SHARED_CREDENTIALS_FILE") or "~/.aws/credentials")
    found = []
    try:
        if os.path.exists(config):
            found.append(configloader.load_config(config)["profiles"].get(name))
        if os.path.exists(keys):
            found.append(configloader.raw_config_parse(keys).get(name))
    except BotoCoreError as error:
        raise Refusal(str(error)) from None
    if _profile_name() and all(part is None for part in found):
        raise Refusal(f"neither {config} nor {keys} has the profile {name}")
    return {key: value for part in found for key, value in (part or {}).items()}


@functools.cache
def login() -> Login:
    """All parts come from one source, so that no token goes to another store than its key."""
    key = _variable("AWS_ACCESS_KEY_ID")
    if access.USER and (access.PASSWORD or access.USER != key):
        if not access.PASSWORD:
            raise Refusal("the access key in the URL needs its secret key in CLEAVE_PASSWORD")
        return Login(access.USER, access.PASSWORD, None, "the URL")
    if key and (access.USER or "profile" not in access.OPTIONS):
        if not (secret := _variable("AWS_SECRET_ACCESS_KEY")):
            raise Refusal("AWS_ACCESS_KEY_ID is set, and AWS_SECRET_ACCESS_KEY is not")
        return Login(key, secret, _variable("AWS_SESSION_TOKEN") or None, "AWS_ACCESS_KEY_ID")
    profile, source = _profile(), f"the profile {_profile_name() or 'default'}"
    # AWS's tools would take on the role, so the profile's own keys are another identity.
    if "role_arn" not in profile and {"aws_access_key_id", "aws_secret_access_key"} <= set(profile):
        return Login(profile["aws_access_key_id"], profile["aws_secret_access_key"],
                     profile.get("aws_session_token"), source)
    raise Refusal(f"{source} has no keys of its own, and Cleave asks no other service for them. "
                  f"Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, for example with: {EXPORT}")


@functools.cache
def region() -> str:
    return (access.OPTIONS.get("region") or _variable("AWS_REGION")
            or _variable("AWS_DEFAULT_REGION") or _profile().get("region") or "us-east-1")


def authority() -> str:
    """The file of the authorities that TLS trusts; "" for the system's."""
    return access.CACERT or access.path_of(_profile().get("ca_bundle", ""))
