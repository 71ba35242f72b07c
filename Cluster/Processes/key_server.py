"""Stands where a vendor's key and licence servers would: none can be had without a contract. It speaks CPIX, makes up
what is opaque in it, and answers a challenge with all that it was told."""
import base64
import hashlib
import hmac
import http.server
import os
import re
import struct
import threading
import uuid
import xml.etree.ElementTree as XML
from contextlib import contextmanager

WIDEVINE, PLAYREADY = "edef8ba9-79d6-4ace-a3c8-27dcd51d21ed", "9a04f079-9840-4286-ab92-e65be0885f95"
CPIX, PSKC = "{urn:dashif:org:cpix}", "{urn:ietf:params:xml:ns:keyprov:pskc}"
CREDENTIALS = "Bearer of the test"
AWS_SECRET, AWS_TOKEN = "the/test+secret", "the/test+token=="
SOAP_ACTION = '"http://schemas.microsoft.com/DRM/2007/03/protocols/AcquireLicense"'


def box(system, key_id):
    return struct.pack(">I4sI16sI16s", 48, b"pssh", 0, uuid.UUID(system).bytes, 16, uuid.UUID(key_id).bytes)


def filled(document, keys, vectors, track_types):
    """Like many servers, it provides no IV, but keeps one that it is given."""
    root = XML.fromstring(document)
    for entry in root.iter(f"{CPIX}ContentKey"):
        value = XML.SubElement(XML.SubElement(XML.SubElement(entry, f"{CPIX}Data"), f"{PSKC}Secret"), f"{PSKC}PlainValue")
        vectors[entry.get("kid")] = base64.b64decode(entry.get("explicitIV", ""))
        value.text = base64.b64encode(keys.setdefault(entry.get("kid"), os.urandom(16))).decode()
    for entry in root.iter(f"{CPIX}ContentKeyUsageRule"):
        track_types[entry.get("kid")] = entry.get("intendedTrackType")
    for entry in root.iter(f"{CPIX}DRMSystem"):
        playlists = [part.get("playlist") for part in entry.iter(f"{CPIX}HLSSignalingData")]
        assert sorted(playlists) == ["master", "media"], "SPEKE 2.0 requires both"
        tag = f'#EXT-X-KEY:METHOD=SAMPLE-AES,URI="skd://{entry.get("kid")}",KEYFORMAT="urn:uuid:{entry.get("systemId")}"'
        for part in entry:
            part.text = base64.b64encode(box(entry.get("systemId"), entry.get("kid")) if part.tag.endswith("PSSH") else tag.encode()).decode()
    return XML.tostring(root)


def key_id(server, track_type):
    (found,) = (one for one, named in server.track_types.items() if named == track_type)
    return found


class Handler(http.server.BaseHTTPRequestHandler):
    def is_signed(self, body):
        """Checks AWS Signature Version 4, as API Gateway does."""
        pattern = r"AWS4-HMAC-SHA256 Credential=id/(\d+/eu-west-1/execute-api/aws4_request), SignedHeaders=(.*), Signature=(.*)"
        match = re.fullmatch(pattern, self.headers["Authorization"])
        if not match or self.headers["X-Amz-Security-Token"] != AWS_TOKEN:
            return False
        scope, names, signature = match.groups()
        headers = "".join(f"{name}:{self.headers[name]}\n" for name in names.split(";"))
        canonical = "\n".join(["POST", self.path, "", headers, names, hashlib.sha256(body).hexdigest()])
        text = ["AWS4-HMAC-SHA256", self.headers["X-Amz-Date"], scope, hashlib.sha256(canonical.encode()).hexdigest()]
        key = f"AWS4{AWS_SECRET}".encode()
        for part in [*scope.split("/"), "\n".join(text)]:
            key = hmac.digest(key, part.encode(), "sha256")
        return key.hex() == signature

    def answer(self, status, body, is_signed=None):
        is_allowed = self.headers["Authorization"] == CREDENTIALS if is_signed is None else is_signed
        self.send_response(status if is_allowed else 401)
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        self.answer(200, b"certificate")

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if self.path == "/keys":
            return self.answer(200, filled(body, self.server.keys, self.server.vectors, self.server.track_types), self.is_signed(body))
        if self.path == "/playready" and self.headers["SOAPAction"] != SOAP_ACTION:
            return self.answer(500, b"")
        self.server.licence_headers = self.headers
        told = f"{self.path} {self.headers['X-Content-Id']} {self.headers['X-Key-Id']} ".encode()
        self.answer({b"refuse": 400, b"fail": 500}.get(body, 200), told + body)

    def log_message(self, *_):
        pass


@contextmanager
def running(directory):
    """Its `configuration` is for nodes; its `keys`, `vectors` and `track_types` are by key ID."""
    credentials = directory / "drm-credentials"
    credentials.touch(0o600)
    credentials.write_text(CREDENTIALS)
    aws = directory / "aws-credentials"
    aws.touch(0o600)
    aws.write_text(f"[default]\naws_access_key_id=id\naws_secret_access_key={AWS_SECRET}\naws_session_token={AWS_TOKEN}\n")
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        paths = {"key_server": "keys", "fairplay_certificate": "certificate", **{name: name for name in ("widevine", "playready", "fairplay")}}
        urls = "".join(f"  {name}_url: http://127.0.0.1:{server.server_port}/{path}\n" for name, path in paths.items())
        signing = f"  aws_credentials_file: {aws}\n  aws_region: eu-west-1\n"
        server.configuration = f"drm:\n  credentials_file: {credentials}\n{signing}{urls}"
        server.keys = {}
        server.vectors = {}
        server.track_types = {}
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()
