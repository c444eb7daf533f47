# SPDX-License-Identifier: Apache-2.0
"""Requests that can be signed (RFC 9421), altered and sent again."""

import base64
import hashlib
import hmac
import json
import time
import typing
import uuid

AUDIENCE = "tests"


def encoded(data):
    return base64.b64encode(data).decode()


def secret_of(actor):
    return hashlib.sha256(f"secret-{actor}".encode()).digest()


def identities(**actors):
    """An identity file in which each actor has the token "token-ACTOR" and the key "ACTOR"."""
    return {
        "audience": AUDIENCE, "clock_skew_seconds": 1800,
        "tokens": [{"sha256": hashlib.sha256(f"token-{actor}".encode()).hexdigest(),
                    "actor": actor, **more} for actor, more in actors.items()],
        "keys": [{"id": actor, "secret": encoded(secret_of(actor)), "actor": actor, **more}
                 for actor, more in actors.items()]}


class Request(typing.NamedTuple):
    method: str
    target: str
    body: bytes
    headers: dict

    @classmethod
    def of(cls, method, target, body=b""):
        if isinstance(body, bytes):
            return cls(method, target, body, {})
        return cls(method, target, json.dumps(body).encode(), {"content-type": "application/json"})

    def plus(self, headers):
        return self._replace(headers=self.headers | headers)

    def with_token(self, actor):
        return self.plus({"authorization": f"Bearer token-{actor}"})

    def with_digest(self):
        digest = encoded(hashlib.sha256(self.body).digest())
        return self.plus({"content-digest": f"sha-256=:{digest}:"})

    def signed(self, actor, omit=None, **parameters):
        """`omit` names a component or parameter to leave out."""
        request = self.with_digest() if self.body else self
        path, _, query = self.target.partition("?")
        covered = {"@method": self.method, "@path": path, "@query": f"?{query}", **request.headers}
        covered.pop(omit, None)
        parameters = {"created": int(time.time()), "keyid": actor, "nonce": uuid.uuid4().hex,
                      "tag": AUDIENCE, **parameters}
        listed = f"({' '.join(map(json.dumps, covered))})" + "".join(
            f";{name}={json.dumps(value)}" for name, value in parameters.items() if name != omit)
        covered["@signature-params"] = listed
        lines = "\n".join(f'"{name}": {value}' for name, value in covered.items())
        mac = hmac.digest(secret_of(actor), lines.encode(), "sha256")
        return request.plus({"signature-input": f"s={listed}", "signature": f"s=:{encoded(mac)}:"})
