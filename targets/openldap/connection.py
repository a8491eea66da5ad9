"""Binds to a server, with the access of --connect if there is one."""
import cleave_access as access
import directory
import ldap
from ldap.ldapobject import LDAPObject

ROOT = f"ou={access.RUN_PREFIX},{access.PLACE}" if access.HOST else directory.ROOT


def bind(server: str, connect_seconds: float, seconds: float) -> LDAPObject:
    provider = ldap.initialize(f"{'ldaps' if access.TLS else 'ldap'}://{server}")
    provider.set_option(ldap.OPT_NETWORK_TIMEOUT, connect_seconds)
    provider.set_option(ldap.OPT_REFERRALS, 0)
    if access.TLS:
        files = {ldap.OPT_X_TLS_CACERTFILE: access.CACERT, ldap.OPT_X_TLS_CERTFILE: access.CERT,
                 ldap.OPT_X_TLS_KEYFILE: access.KEY or access.CERT}
        for option, given in files.items():
            if path := given or ldap.get_option(option):
                provider.set_option(option, path)
        provider.set_option(ldap.OPT_X_TLS_REQUIRE_CERT, ldap.OPT_X_TLS_DEMAND)
        provider.set_option(ldap.OPT_X_TLS_NEWCTX, 0)
    provider.timeout = seconds
    provider.simple_bind_s(access.USER, access.PASSWORD)
    return provider
