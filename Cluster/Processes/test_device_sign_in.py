"""Signing in by code on three nodes, with oauthlib as the device and ZBar as the phone's camera."""

import json
import subprocess
from concurrent.futures import ThreadPoolExecutor

import harness
import pytest
from cluster import address, load_schemas, request
from oauthlib.oauth2 import DeviceClient, InvalidGrantError, OAuth2Error
from test_accounts import ask, sign_up

pytestmark = pytest.mark.peers


def post(node, endpoint, form):
    url = f"http://{address(node)}:8080/api/v1/oauth/{endpoint}"
    headers = {"Content-Type": "application/x-www-form-urlencoded"}
    return request("POST", url, form.encode(), headers=headers, seconds=30)[2].decode()


def scan(qr_code, directory):
    (directory / "code.svg").write_text(
        '<svg xmlns="http://www.w3.org/2000/svg" width="400" height="400" viewBox="0 0 {size} {size}">'
        '<rect width="{size}" height="{size}" fill="white"/><path d="{path}"/></svg>'.format(**qr_code)
    )
    # Debian's ffmpeg renders SVG.
    subprocess.run(["/usr/bin/ffmpeg", "-v", "error", "-i", "code.svg", "code.png"], cwd=directory, check=True)
    return subprocess.check_output(["zbarimg", "--quiet", "--raw", "--nodbus", "code.png"], cwd=directory, text=True)


def test_a_stock_client_signs_in_by_code_and_a_race_has_one_winner(directory):
    client = DeviceClient("Kitchen")

    def begin():
        codes = json.loads(post(1, "device_authorization", f"client_id={client.client_id}"))
        form = client.prepare_request_body(codes["device_code"], include_client_id=True)
        return codes, f"/device-codes/{codes['user_code']}", form

    with harness.running_cluster(directory, 3):
        load_schemas()
        phones = [sign_up(1, f"{name}@example.org")[1] for name in ("ada", "bob")]

        def approve(node, path, phone):
            return ask(node, "PUT", path, {"is_approved": True}, token=phone["access_token"])[0]

        def count_sessions():
            return sum(len(ask(1, "GET", "/sessions", token=one["access_token"])[1]["sessions"]) for one in phones)

        codes, path, form = begin()
        assert scan(codes["qr_code"], directory).strip() == codes["verification_uri_complete"]
        with pytest.raises(OAuth2Error, match="authorization_pending"):
            client.parse_request_body_response(post(2, "token", form))
        assert ask(3, "GET", path, token=phones[0]["access_token"])[1]["device"] == "Kitchen"
        assert approve(2, path, phones[0]) == 204
        first = client.parse_request_body_response(post(3, "token", form))
        second = client.parse_request_body_response(post(1, "token", client.prepare_refresh_body()))
        assert second["refresh_token"] != first["refresh_token"]
        assert ask(2, "GET", "/account", token=client.access_token)[1]["email"] == "ada@example.org"
        with pytest.raises(InvalidGrantError):
            client.parse_request_body_response(post(1, "token", form))

        with ThreadPoolExecutor(6) as pool:
            for _ in range(3):
                before = count_sessions()
                _, path, form = begin()
                statuses = list(pool.map(approve, (2, 3), [path] * 2, phones))
                assert statuses.count(204) == 1, statuses
                answers = list(map(json.loads, pool.map(post, [1, 2, 3] * 2, ["token"] * 6, [form] * 6)))
                winners = [answer["user_id"] for answer in answers if "access_token" in answer]
                assert winners == [phones[statuses.index(204)]["user_id"]], answers
                assert count_sessions() == before + 1
