"""Email through a real mail server whose certificate no system trusts."""

import exim
import harness
from certificates import Authority
from cluster import load_schemas, wait_until
from command_line import private_file
from test_accounts import sign_up


def test_a_relay_with_a_private_certificate(directory):
    authority = Authority(directory / "authority", "relay")
    certificate, key = authority.issue("relay", ["127.0.0.1"])
    directory.chmod(0o755)
    key.chmod(0o644)
    password = private_file(directory / "password", exim.PASSWORD)
    with exim.running(directory / "exim", certificate, key) as relay:
        usual = f"mail: {{url: 'smtp://127.0.0.1:{relay.port}/node1.example.org', from: marquee@example.org}}\n"
        with harness.running_cluster(directory, 1, usual) as cluster:
            file = cluster.directory / "node-1" / "marquee.yaml"
            configuration = file.read_text()

            def restart(settings):
                cluster.stop(1)
                file.write_text(configuration.replace("from:", f"{settings} from:"))
                cluster.start(1)

            def logged(words):
                def lines():
                    return [line for line in cluster.log_tail(1, 1000).splitlines() if words in line]

                return wait_until(lines, 60, f"the log has {words!r}")[0]

            def queued(name):
                return wait_until(lambda: relay.headers(f"{name}@example.org"), 60, f"{name}'s email is queued")

            load_schemas()
            assert all(sign_up(1, f"{name}@example.org")[0] == 201 for name in ("ada", "unknown", "busy"))
            headers = queued("ada")
            assert "with esmtps " in headers and "helo=node1.example.org" in headers
            assert "was dropped" in logged("550 5.1.1")
            assert "could not be sent" in logged("451 4.2.0")
            assert "unknown@" not in cluster.log_tail(1, 1000)

            restart("tls: required,")
            assert sign_up(1, "grace@example.org")[0] == 201
            assert "certificate" in logged("mail.ca_file")
            assert not relay.headers("grace@example.org")

            restart(f"user: {exim.USER}, password_file: {password}, ca_file: {authority.certificate},")
            assert sign_up(1, "mary@example.org")[0] == 201
            assert "with esmtpsa " in queued("mary")
