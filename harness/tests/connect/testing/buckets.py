"""The object store of the contract test. Unlike a bucket in memory, it verifies signatures."""
import json
import os

from scripted_test import ROOT, run

from testing.staging import PASSWORD, Staging, serve, until, write

AS_ADMIN = """
import sys
from cleave_s3.bucket import Bucket, text_at
bucket = Bucket(lambda: 30, "http://127.0.0.1:8333/" + sys.argv[1])
print(eval(sys.argv[2]))
"""


class S3(Staging):
    """The bucket keeps versions, so each run must remove its own."""
    target, server, port, bad_login = "s3", "seaweedfs", 8443, "SignatureDoesNotMatch"
    pattern = "https://me:{secret}@{at}/scratch?cacert={ca}&prefix=team/"
    # This release ends a listing early at a page with several delete markers.
    workloads, one_run = ["register", "folder --set page=1000"], ("--workload", "register")

    def as_admin(self, bucket, code):
        done = run("python3", "-Bc", AS_ADMIN, bucket, code, env={
            **os.environ, "PYTHONPATH": f"{ROOT}/targets/clients", "AWS_ACCESS_KEY_ID": "admin",
            "AWS_SECRET_ACCESS_KEY": "root"})
        assert done.returncode == 0, done.stderr
        return done.stdout

    def set_up(self):
        accounts = {"admin": ("root", ["Admin", "Read", "Write", "List"]),
                    "me": (PASSWORD, ["Read:scratch", "Write:scratch", "List:scratch"])}
        write("s3.json", json.dumps({"identities": [
            {"name": name, "actions": actions,
             "credentials": [{"accessKey": name, "secretKey": secret}]}
            for name, (secret, actions) in accounts.items()]}))
        os.mkdir("data")
        serve(self.port, "weed -logtostderr server -dir=data -ip=127.0.0.1 -ip.bind=0.0.0.0 "
              "-master.telemetry=false -master.volumeSizeLimitMB=16 -volume.max=40 -s3 "
              "-s3.config=s3.json -s3.port.iceberg=0 -s3.domainName=s3.test -s3.port.https=8443 "
              "-s3.cert.file=server.pem -s3.key.file=server.key")
        for name in "shop", "scratch":
            until(lambda name=name: self.as_admin(name, "bucket.ask('PUT')"))
        self.as_admin("scratch", "bucket.ask('PUT', '', {'versioning': ''}, b'<Versioning"
                      "Configuration><Status>Enabled</Status></VersioningConfiguration>')")
        until(lambda: self.as_admin("scratch", "bucket.ask('PUT', 'team/cleave_77', body=b'77')"))

    def contents(self):
        return self.as_admin("scratch", """[
            text_at(entry, 'Key') for query, root in [
                ('versions', 'ListVersionsResult'), ('uploads', 'ListMultipartUploadsResult')]
            for entry in bucket.ask('GET', query={query: ''}).xml(root)
            if text_at(entry, 'Key')[-1:] not in '/']""")

    def usual_settings(self):
        keys = {"AWS_ACCESS_KEY_ID": "me", "AWS_SECRET_ACCESS_KEY": PASSWORD}
        yield "https://localhost:8443/scratch", {**keys, "AWS_CA_BUNDLE": "ca.pem"}
        yield "http://scratch.s3.test:8333?prefix=team/", keys
        write(".aws/config", f"""
            [profile team]
            ca_bundle = ca.pem
            aws_access_key_id = me
            aws_secret_access_key = {PASSWORD}
            """)
        yield "https://localhost:8443/scratch", {"AWS_PROFILE": "team"}
