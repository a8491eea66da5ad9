"""Finds the keys and the region where AWS's own tools look for them, but only in this machine's
variables and files. botocore's search for credentials is not used, because it would ask an
instance's metadata service, STS or a program."""
from __future__ import annotations

import difflib
import functools
import os
from typing import NamedTuple

import cleave_access as access
from botocore import configloader
from cleave_data import Refusal

EXPORT = 'eval "$(aws configure export-credentials --format env)"'
KEYS = ("aws_access_key_id", "aws_secret_access_key")
# With these, AWS's tools would get other keys than those in the profile.
OTHER_IDENTITY = ("role_arn", "web_identity_token_file", "sso_session", "sso_start_url")
SETTINGS = (*KEYS, *OTHER_IDENTITY, "aws_session_token", "aws_security_token",
            "credential_process", "region", "ca_bundle")


class Login(NamedTuple):
    """botocore signs with these members."""
    access_key: str
    secret_key: str
    token: str | None
    source: str  # for the plan


def _variable(name: str) -> str:
    """A running store gets the user's variables, and a local cluster those of its target file."""
    return access.OPTIONS.get(f"${name}", "") if access.HOST else os.environ.get(name, "")


def _one_of(name: str, older: str) -> str:
    """AWS's tools do not agree on which of the two wins."""
    if len({_variable(name), _variable(older)} - {""}) > 1:
        raise Refusal(f"{name} and {older} differ: unset one")
    return _variable(name) or _variable(older)


def _profile_name() -> str:
    return access.OPTIONS.get("profile") or _one_of("AWS_PROFILE", "AWS_DEFAULT_PROFILE")


@functools.cache
def _section(file: str) -> dict[str, str] | None:
    """Other tools keep their own settings there too, so only a near miss counts as misspelt."""
    try:
        ini = access.ini_file(file)
    except ValueError as error:
        raise Refusal(str(error)) from None
    sections = {name: dict(ini[name]) for name in ini.sections()}
    if file == "profiles":
        sections = configloader.build_profile_map(sections)["profiles"]
    section = sections.get(_profile_name() or "default")
    for key, value in (section or {}).items():
        if key in SETTINGS and not value and not key.endswith("_token"):
            raise Refusal(f"{access.file_path(file)}: {key} is empty")
        if key not in SETTINGS and (meant := difflib.get_close_matches(key, SETTINGS, 1, 0.8)):
            raise Refusal(f"{access.file_path(file)}: there is no {key}; is it {meant[0]}?")
    return section


def _profile() -> dict[str, str]:
    config, keys = _section("profiles"), _section("credentials")
    if access.HOST and _profile_name() and config is None and keys is None:
        raise Refusal(f"neither {access.file_path('profiles')} nor "
                      f"{access.file_path('credentials')} has the profile {_profile_name()}")
    return {**(config or {}), **(keys or {})}


def _login_of_profile() -> Login:
    if "profile" not in access.OPTIONS:
        for name in "AWS_PROFILE", "AWS_DEFAULT_PROFILE":
            if access.OPTIONS.get(f"${name}") == "" and not _profile_name():
                raise Refusal(f"{name} is empty: unset it, or name a profile")
        if _variable("AWS_WEB_IDENTITY_TOKEN_FILE"):
            raise Refusal("AWS_WEB_IDENTITY_TOKEN_FILE asks for a role, and Cleave asks no service "
                          f"for its keys. Export them with: {EXPORT}")
    profile, source = _profile(), f"the profile {_profile_name() or 'default'}"
    keys = _section("credentials") or {}
    if KEYS[0] not in keys and "credential_process" not in profile:
        keys = _section("profiles") or {}
    if set(KEYS) <= set(keys) and not set(OTHER_IDENTITY) & set(profile):
        token = keys.get("aws_security_token") or keys.get("aws_session_token")
        return Login(keys[KEYS[0]], keys[KEYS[1]], token or None, source)
    raise Refusal(f"{source} has no keys of its own, and Cleave asks no other service for them. "
                  f"Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, for example with: {EXPORT}")


@functools.cache
def login() -> Login:
    """All parts come from one source, so that no token goes to another store than its key."""
    key, secret = _variable("AWS_ACCESS_KEY_ID"), _variable("AWS_SECRET_ACCESS_KEY")
    if access.USER and (access.PASSWORD or access.USER != key):
        if not access.PASSWORD:
            raise Refusal("the access key in the URL needs its secret key in CLEAVE_PASSWORD")
        return Login(access.USER, access.PASSWORD, None, "the URL")
    if (key or secret) and (access.USER or "profile" not in access.OPTIONS):
        if not key or not secret:
            raise Refusal("only one of AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY is set")
        token = _one_of("AWS_SESSION_TOKEN", "AWS_SECURITY_TOKEN")
        return Login(key, secret, token or None, "AWS_ACCESS_KEY_ID")
    return _login_of_profile()


@functools.cache
def region() -> str:
    return (access.OPTIONS.get("region") or _variable("AWS_REGION")
            or _variable("AWS_DEFAULT_REGION") or _profile().get("region") or "us-east-1")


def authority() -> str:
    """The file of the authorities that TLS trusts; "" for the system's."""
    return access.CACERT or access.path_of(_profile().get("ca_bundle", ""))
