"""Where Vault and its secrets are, and the headers of each request."""
import os

import cleave_access as access

SERVER = access.SERVER or os.environ["VAULT_HOST"]
MOUNT = (access.PLACE or "secret") if access.HOST else "kv"


def headers() -> dict[str, str]:
    namespace = access.OPTIONS.get("namespace") or access.OPTIONS.get("$VAULT_NAMESPACE")
    return {"X-Vault-Token": access.TOKEN if access.HOST else os.environ["VAULT_TOKEN"],
            **({"X-Vault-Namespace": namespace} if namespace else {})}
