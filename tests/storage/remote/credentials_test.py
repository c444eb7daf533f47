# SPDX-License-Identifier: Apache-2.0
"""The sources of AWS credentials. One mock on loopback plays S3, STS, the container endpoint and
the metadata service, and every client that connects has all of their addresses set to it."""

import datetime
import http.server
import json
import pathlib
import re
import tempfile
import threading
import time
import unittest
from urllib.parse import parse_qsl

from store_client import Client, StoreCase

ROLE = "arn:aws:iam::1:role/braid"
ROLES = "/metadata/latest/meta-data/iam/security-credentials/"
KEYS = {"AWS_ACCESS_KEY_ID": "variable", "AWS_SECRET_ACCESS_KEY": "x"}
STORED = "aws_access_key_id = stored\naws_secret_access_key = x\n"


def sts_error(code, message=""):
    return 400, (f"<ErrorResponse><Error><Code>{code}</Code><Message>{message}</Message>"
                 "</Error></ErrorResponse>")


def signer(headers):
    return re.search("Credential=([^/]*)", headers["authorization"])[1]


class Handler(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def reply(self):
        body = self.rfile.read(int(self.headers.get("content-length", 0))).decode()
        status, text = self.server.answer(self, body)
        self.send_response(status)
        self.send_header("content-length", len(text))
        self.end_headers()
        self.wfile.write(text.encode())

    do_GET = do_PUT = do_POST = reply


class Aws(http.server.ThreadingHTTPServer):
    """An object's content is the access key and the session token that fetched it."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.asked = []  # the requests other than those of S3
        self.faults = []
        self.revoked = set()
        self.lifetime = 3600
        self.issued_count = 0

    def issue(self, source):
        self.issued_count += 1
        end = datetime.datetime.now(datetime.UTC) + datetime.timedelta(seconds=self.lifetime)
        return {"AccessKeyId": f"{source}{self.issued_count}", "SecretAccessKey": "secret",
                "Token": "session", "Expiration": end.isoformat()}

    def answer(self, request, body):
        if request.path.startswith("/bucket/"):
            key = signer(request.headers)
            if key in self.revoked:
                return 400, "<Error><Code>ExpiredToken</Code></Error>"
            return 200, f"{key} {request.headers['x-amz-security-token']}"
        self.asked.append((request.headers, dict(parse_qsl(body))))
        if self.faults:
            return self.faults.pop(0)
        if request.path == "/sts":
            fields = self.issue("sts") | {"SessionToken": "session"}
            return 200, ("<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult>"
                         f"<Credentials>{''.join(f'<{k}>{v}</{k}>' for k, v in fields.items())}"
                         "</Credentials></AssumeRoleWithWebIdentityResult>"
                         "</AssumeRoleWithWebIdentityResponse>")
        if request.path == "/container":
            return 200, json.dumps(self.issue("container"))
        if (request.command, request.path) == ("PUT", "/metadata/latest/api/token"):
            return 200, "ticket"
        if request.headers["x-aws-ec2-metadata-token"] != "ticket":
            return 401, ""
        return 200, "role\n" if request.path == ROLES else json.dumps(self.issue("instance"))


class Credentials(StoreCase):
    def setUp(self):
        self.aws = self.enterContext(Aws())
        threading.Thread(target=self.aws.serve_forever, args=[0.05], daemon=True).start()
        self.addCleanup(self.aws.shutdown)
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.token = self.folder / "token"
        self.token.write_text("hunter2+/=\n")
        self.web = {"AWS_WEB_IDENTITY_TOKEN_FILE": self.token, "AWS_ROLE_ARN": ROLE}
        self.container = {"AWS_CONTAINER_CREDENTIALS_FULL_URI": f"{self.aws.url}/container"}
        self.instance = {"BRAID_AWS_INSTANCE_METADATA": "1"}

    def driver(self, profile="", **env):
        (self.folder / "config").write_text(f"[default]\n{profile}\n")
        client = Client({
            "AWS_ENDPOINT_URL": self.aws.url, "AWS_ENDPOINT_URL_STS": f"{self.aws.url}/sts",
            "AWS_EC2_METADATA_SERVICE_ENDPOINT": f"{self.aws.url}/metadata/",
            "AWS_CONFIG_FILE": self.folder / "config",
            "AWS_SHARED_CREDENTIALS_FILE": self.folder / "absent", **env})
        self.addCleanup(client.close)
        return client

    def store(self, **options):
        return self.connect("s3://bucket/g", create=False, **options)

    def used(self, **options):
        return self.store(**options)("get", "a")[0]

    def process(self, **changes):
        output = {"Version": 1, "AccessKeyId": "process", "SecretAccessKey": "hunter2",
                  "SessionToken": "session"} | changes
        (self.folder / "the output").write_text(json.dumps(output))
        return f'credential_process = cat "{self.folder}/the output"\n'

    def test_first_configured_source_is_used(self):
        role = f"role_arn = {ROLE}\nweb_identity_token_file = {self.token}"
        machine = self.container | self.instance
        for expected, profile, env in [
                ("variable None", STORED + self.process(), KEYS | self.web | machine),
                ("stored None", STORED + self.process(), self.web | machine),
                ("sts1 session", self.process(), self.web | machine),
                ("sts2 session", role, machine),
                ("process session", self.process(), machine),
                ("container3 session", "", machine),
                ("instance4 session", "", self.instance)]:
            self.assertEqual(self.used(profile=profile, **env), expected)

    def test_instance_metadata_is_off_unless_asked_for(self):
        for env in [{}, {"AWS_EC2_METADATA_DISABLED": "false"},
                    {"BRAID_AWS_INSTANCE_METADATA": "0"},
                    self.instance | {"AWS_EC2_METADATA_DISABLED": "TRUE"}]:
            self.fails("permission(?s:.*)BRAID_AWS_INSTANCE_METADATA", self.used, **env)
        self.assertEqual(self.aws.asked, [])

    def test_refused_credentials_are_replaced_with_the_rotated_token(self):
        store = self.store(AWS_ROLE_SESSION_NAME="a b", **self.web)
        self.assertEqual(set(store.parallel([("get", "a", "")] * 16)), {"sts1 session"})
        self.token.write_text("rotated")
        self.aws.revoked.add("sts1")
        self.assertEqual(store("get", "a"), ["sts2 session"])
        form = {"Action": "AssumeRoleWithWebIdentity", "Version": "2011-06-15", "RoleArn": ROLE,
                "RoleSessionName": "a b"}
        self.assertEqual([sent for _, sent in self.aws.asked],
                         [form | {"WebIdentityToken": text} for text in ["hunter2+/=", "rotated"]])

    def test_credentials_are_renewed_without_a_refusal(self):
        self.aws.lifetime = 3
        store = self.store(**self.container)
        self.assertEqual(store("get", "a"), ["container1 session"])
        self.aws.lifetime = 3600
        deadline = time.monotonic() + 60
        while store("get", "a") != ["container2 session"]:
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.05)
        self.assertEqual(len(self.aws.asked), 2)

    def test_container_token_is_sent_past_any_proxy(self):
        env = self.container | {"AWS_CONTAINER_AUTHORIZATION_TOKEN": "plain"}
        self.used(**env)
        # Through the proxy the mock would see a whole URL, and refuse it.
        store = self.store(AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE=self.token, AWS_MAX_ATTEMPTS="1",
                           http_proxy=self.aws.url, **env)
        self.fails("permission.*s3://bucket/g/a: the server returned", store, "get", "a")
        self.assertEqual([headers["authorization"] for headers, _ in self.aws.asked[:2]],
                         ["plain", "hunter2+/="])
        self.assertEqual(self.aws.issued_count, 2)

    def test_transient_failure_of_a_source_is_retried(self):
        for fault in [(500, ""), (408, ""), *map(sts_error, [
                "IDPCommunicationError", "InvalidIdentityToken", "ThrottlingException",
                "RequestLimitExceeded"])]:
            self.aws.faults = [fault] * 2
            self.assertRegex(self.used(**self.web), "^sts")
        self.aws.faults = [(200, "expired ticket")]
        self.assertRegex(self.used(**self.instance), "^instance")

    def test_token_that_stays_invalid_is_a_permission_error(self):
        for attempts_max, count in [("", 8), ("2", 2)]:
            self.aws.faults = [sts_error("InvalidIdentityToken")] * count
            self.fails("permission", self.used, AWS_MAX_ATTEMPTS=attempts_max, **self.web)
            self.assertEqual(self.aws.faults, [])

    def assumed(self):
        """Each role that STS was asked for, with the token or the key that asked."""
        return [(form["RoleArn"], form.get("WebIdentityToken") or signer(headers))
                for headers, form in self.aws.asked if form]

    def test_role_of_the_profile_is_used_in_a_pod(self):
        (self.folder / "own").write_text("own")
        token = f"web_identity_token_file = {self.folder}/own"
        via = "source_profile = b\n[profile b]\n"
        for profile, env, expected in [
                ("", {}, [("a", "hunter2+/=")]),
                (token, {}, [("a", "own")]),
                (via + STORED, {}, [("a", "stored")]),
                (STORED + "source_profile = default", {}, [("a", "stored")]),
                (via + self.process(), {}, [("a", "process")]),
                (f"{via}role_arn = b\n{token}", {}, [("b", "own"), ("a", "sts1")]),
                (f"{via}role_arn = b\nsource_profile = c\n[profile c]\n{STORED}", {},
                 [("b", "stored"), ("a", "sts1")]),
                ("credential_source = Environment", KEYS, [("a", "variable")]),
                ("credential_source = EcsContainer", {}, [("a", "container1")]),
                ("credential_source = Ec2InstanceMetadata", self.instance, [("a", "instance1")]),
                ("[profile b]\nrole_arn = b", {"AWS_DEFAULT_PROFILE": "b"}, [("b", "hunter2+/=")])]:
            self.aws.asked, self.aws.issued_count = [], 0
            used = self.used(profile=f"role_arn = a\n{profile}", **self.web | self.container | env)
            self.assertEqual(self.assumed(), expected)
            self.assertEqual(used, f"sts{self.aws.issued_count} session")
        self.assertEqual(self.used(profile=f"role_arn = a\n{via}{STORED}", **KEYS), "variable None")

    def test_unusable_role_is_refused_in_a_pod(self):
        for profile in ["source_profile = absent", "source_profile = default",
                        "source_profile = b\n[profile b]\nregion = r",
                        "source_profile = b\n[profile b]\nsso_session = s",
                        STORED + "source_profile = default\nmfa_serial = 1",
                        STORED + "source_profile = default\ncredential_source = Environment",
                        *(f"credential_source = {name}" for name in [
                            "Environment", "EcsContainer", "Ec2InstanceMetadata", "Other"])]:
            self.fails("permission.*profile", self.used, profile=f"role_arn = a\n{profile}",
                       **self.web)
        self.fails("permission.*SSO", self.used, profile="sso_session = s", **self.web)
        self.assertEqual(self.aws.asked, [])

    def test_role_is_renewed_with_rotated_keys(self):
        store = self.store(profile=f"{STORED}role_arn = a\nsource_profile = default\n"
                           "external_id = x&y\nduration_seconds = 900\nrole_session_name = s")
        self.aws.faults = [sts_error("AccessDenied")]
        self.fails("permission.*role_arn", store, "get", "a")
        self.assertEqual(store("get", "a"), ["sts1 session"])
        config = self.folder / "config"
        config.write_text(config.read_text().replace("stored", "rotated"))
        self.aws.revoked.add("sts1")
        self.assertEqual(store("get", "a"), ["sts2 session"])
        self.assertEqual(self.assumed()[1:], [("a", "stored"), ("a", "rotated")])
        self.assertEqual(self.aws.asked[-1][1], {
            "Action": "AssumeRole", "Version": "2011-06-15", "RoleArn": "a", "RoleSessionName": "s",
            "ExternalId": "x&y", "DurationSeconds": "900"})

    def test_failing_source_is_named_and_no_other_is_tried(self):
        def refused(pattern, **options):
            error = self.fails(f"permission(?s:.*){pattern}", self.used, **options, **self.instance)
            self.assertNotIn("hunter2", error)

        self.aws.faults = [sts_error("AccessDenied", "hunter2+/= is too old"), (200, "hunter2")]
        refused("web identity(?s:.*)is too old", **self.web)
        refused("container endpoint.*JSON", **self.container)
        refused("AWS_ROLE_ARN", AWS_WEB_IDENTITY_TOKEN_FILE=self.token)
        self.token.unlink()
        refused("token", **self.web)
        refused("credential_process(?s:.*)exit_status.*3",
                profile="credential_process = echo hunter2;exit 3")
        refused("printed too much", profile="credential_process = yes hunter2")
        refused("Version", profile=self.process(Version=2))
        refused("Expiration", profile=self.process(Expiration="soon"))
        refused("AccessKeyId", profile=self.process(AccessKeyId=None))
        refused("SSO", profile="sso_session = x")
        refused("role_arn", profile=f"role_arn = {ROLE}\nsource_profile = x")
        self.assertEqual(len(self.aws.asked), 2)

    def addresses(self, bucket="b", **options):
        """Of the bucket and of STS. The driver computes them without a lookup or a connection."""
        unset = {"AWS_ENDPOINT_URL": "", "AWS_ENDPOINT_URL_STS": ""}
        urls = self.driver(**KEYS | unset | options)("addresses", bucket)
        return [url.removeprefix("https://") for url in urls]

    def test_host_names(self):
        fips, dual = {"AWS_USE_FIPS_ENDPOINT": "true"}, {"AWS_USE_DUALSTACK_ENDPOINT": "TRUE"}
        both = {"profile": "use_fips_endpoint = true\nuse_dualstack_endpoint = true"}
        for region, options, s3, sts in [
                ("eu-west-1", {}, "s3.*.amazonaws.com", "sts.*.amazonaws.com"),
                ("us-east-1", fips, "s3-fips.*.amazonaws.com", "sts-fips.*.amazonaws.com"),
                ("us-east-1", both | {"AWS_USE_FIPS_ENDPOINT": "false"},
                 "s3.dualstack.*.amazonaws.com", "sts.*.api.aws"),
                ("us-east-1", {"profile": "s3 =\n  use_dualstack_endpoint = true"},
                 "s3.dualstack.*.amazonaws.com", "sts.*.amazonaws.com"),
                ("us-gov-east-1", fips, "s3-fips.*.amazonaws.com", "sts.*.amazonaws.com"),
                ("us-gov-east-1", both, "s3-fips.dualstack.*.amazonaws.com", "sts-fips.*.api.aws"),
                ("cn-north-1", dual, "s3.dualstack.*.amazonaws.com.cn",
                 "sts.*.api.amazonwebservices.com.cn"),
                ("eusc-de-east-1", {}, "s3.*.amazonaws.eu", "sts.*.amazonaws.eu"),
                ("us-isob-east-1", fips, "s3-fips.*.sc2s.sgov.gov", "sts-fips.*.sc2s.sgov.gov")]:
            self.assertEqual(self.addresses(AWS_REGION=region, **options),
                             [host.replace("*", region) for host in (f"b.{s3}", sts)])
        self.assertEqual(self.addresses("b.1")[0], "s3.us-east-1.amazonaws.com/b.1")
        self.assertEqual(self.addresses(AWS_ENDPOINT_URL_S3="http://h:9/base/", **both),
                         ["http://h:9/base/b", "sts-fips.us-east-1.api.aws"])
        for options in [{"AWS_ENDPOINT_URL": "h:9"}, {"AWS_USE_FIPS_ENDPOINT": "yes"},
                        fips | {"AWS_REGION": "cn-north-1"}]:
            self.fails("bad_request", self.addresses, **options)

    def test_container_address(self):
        driver = self.driver()  # checks the text and sends nothing
        for url in ["https://example.org/c", "http://127.0.0.2:80/c", "http://[::1]/c"]:
            self.assertEqual(driver("container", "", url), [url])
        for url in ["http://example.org/c", "http://127.0.0.1.example.org", "file:///c",
                    "http://localhost:1@example.org/"]:
            self.fails("bad_request", driver, "container", "", url)
        self.fails("bad_request", driver, "container", "@example.org", "")
        self.assertRegex(driver("container", "/c", "https://x")[0], r"^http://[0-9.]+/c$")

    def test_expiration(self):
        driver = self.driver()
        for text in ["2024-02-29T23:59:58Z", "2030-01-31T12:00:00.999+05:30",
                     "2030-01-31 12:00:00-0800"]:
            seconds = int(datetime.datetime.fromisoformat(text).timestamp())
            self.assertEqual(driver("expiration", text), [str(seconds * 1000)])
        for text in ["", "2023-02-29T00:00:00Z", "2030-01-31T24:00:00Z", "2030-01-31T12:00:00+1"]:
            self.assertEqual(driver("expiration", text), [])


if __name__ == "__main__":
    unittest.main()
