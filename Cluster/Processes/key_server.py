"""Stands where a vendor's key and licence servers would: none can be had without a contract. It speaks CPIX, makes up
what is opaque in it, and answers a challenge with all that it was told."""
import base64
import http.server
import os
import struct
import threading
import uuid
import xml.etree.ElementTree as XML
from contextlib import contextmanager

WIDEVINE, PLAYREADY = "edef8ba9-79d6-4ace-a3c8-27dcd51d21ed", "9a04f079-9840-4286-ab92-e65be0885f95"
CPIX, PSKC = "{urn:dashif:org:cpix}", "{urn:ietf:params:xml:ns:keyprov:pskc}"
VECTOR = b"one vector, 16 B"
CREDENTIALS = "Bearer of the test"


def box(system, key_id):
    return struct.pack(">I4sI16sI16s", 48, b"pssh", 0, uuid.UUID(system).bytes, 16, uuid.UUID(key_id).bytes)


def filled(document, keys):
    root = XML.fromstring(document)
    for entry in root.iter(f"{CPIX}ContentKey"):
        value = XML.SubElement(XML.SubElement(XML.SubElement(entry, f"{CPIX}Data"), f"{PSKC}Secret"), f"{PSKC}PlainValue")
        value.text = base64.b64encode(keys.setdefault(entry.get("kid"), os.urandom(16))).decode()
        entry.set("explicitIV", base64.b64encode(VECTOR).decode())
    for entry in root.iter(f"{CPIX}DRMSystem"):
        tag = f'#EXT-X-KEY:METHOD=SAMPLE-AES,URI="skd://{entry.get("kid")}",KEYFORMAT="urn:uuid:{entry.get("systemId")}"'
        for part in entry:
            part.text = base64.b64encode(box(entry.get("systemId"), entry.get("kid")) if part.tag.endswith("PSSH") else tag.encode()).decode()
    return XML.tostring(root)


class Handler(http.server.BaseHTTPRequestHandler):
    def answer(self, status, body):
        self.send_response(status if self.headers["Authorization"] == CREDENTIALS else 401)
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        self.answer(200, b"certificate")

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if self.path == "/keys":
            return self.answer(200, filled(body, self.server.keys))
        told = f"{self.path} {self.headers['X-Content-Id']} {self.headers['X-Key-Id']} ".encode()
        self.answer({b"refuse": 400, b"fail": 500}.get(body, 200), told + body)

    def log_message(self, *_):
        pass


@contextmanager
def running(directory):
    """Its `configuration` is for nodes; its `keys` are by their ids."""
    credentials = directory / "drm-credentials"
    credentials.touch(0o600)
    credentials.write_text(CREDENTIALS)
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        paths = {"key_server": "keys", "fairplay_certificate": "certificate", **{name: name for name in ("widevine", "playready", "fairplay")}}
        urls = "".join(f"  {name}_url: http://127.0.0.1:{server.server_port}/{path}\n" for name, path in paths.items())
        server.configuration, server.keys = f"drm:\n  credentials_file: {credentials}\n{urls}", {}
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()
