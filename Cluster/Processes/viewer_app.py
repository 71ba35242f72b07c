"""A viewer's app that calls every operation of the viewer's OpenAPI document, through a generated client."""

import email
import email.policy
import json
import re
import time
import urllib.parse
import uuid
from collections.abc import Callable
from pathlib import Path
from types import ModuleType
from typing import Any

from account_client import PASSWORD
from cluster import request, wait_until
from titles import ffmpeg

EMAIL = "ada@example.org"
DEVICE = {"type": "web", "max_levels": {"h264": 5.1}}
DEVICE_GRANT = "urn:ietf:params:oauth:grant-type:device_code"


class Operations:
    """The methods of all the client's API classes. `succeeded` has the names of those that returned."""

    def __init__(self, package: ModuleType, origin: str) -> None:
        self.configuration = package.Configuration(host=origin)
        client = package.ApiClient(self.configuration)
        self.groups = [getattr(package, name)(client) for name in package.__all__ if name.endswith("Api")]
        self.succeeded: set[str] = set()

    def __getattr__(self, name: str) -> Callable[..., Any]:
        (method,) = (getattr(group, name) for group in self.groups if hasattr(group, name))

        def call(*arguments: Any, **options: Any) -> Any:
            # The client validates a dictionary as the request's model, and raises for a status other than 2xx.
            result = method(*arguments, **options)
            self.succeeded.add(name)
            return result

        return call

    def use(self, tokens: Any) -> Any:
        self.configuration.access_token = tokens.access_token
        return tokens


class ViewerApp:
    """The cluster has the title `film`, with a cast, a poster and a trailer, the episode `pilot`, and `sequel`,
    which has no video. It writes its emails into the folder `mail`."""

    def __init__(self, api: Operations, operate: Callable[..., str], mail: Path) -> None:
        self.api = api
        self.operate = operate
        self.mail = mail
        self.session = api.use(api.sign_up({"email": EMAIL, "password": PASSWORD, "country": "GB"}))
        self.profile = api.profiles().profiles[0].profile_id
        self.film = {"profile_id": self.profile, "video_id": "film"}

    def emailed_code(self, page: str, recipient: str = EMAIL) -> str:
        def find() -> str | None:
            for file in self.mail.glob("*.eml"):
                message = email.message_from_bytes(file.read_bytes(), policy=email.policy.default)
                body = message.get_body(["plain"])
                found = re.search(rf"/{page}#(\S+)", body.get_content() if body else "")
                if found and message["To"] == recipient:
                    return urllib.parse.unquote(found[1])
            return None

        return str(wait_until(find, 60, f"an email links to /{page}"))

    def give_card(self, card: str) -> None:
        page = self.api.begin_card_setup({}).url
        request("POST", f"{page}/{card}")
        assert self.api.refresh_billing().card

    def subscribe(self) -> None:
        api = self.api
        assert api.billing().offers
        api.set_billing_details({"name": "Ada Lovelace"})
        assert api.billing_details().name == "Ada Lovelace"
        self.give_card("guarded")
        assert api.choose_plan({"plan": "premium"}).payment.action_url
        api.abandon_payment()
        self.give_card("lapsing")
        assert api.choose_plan({"plan": "premium"}).state == "active"
        wait_until(lambda: api.billing_documents().documents, 30, "the invoice is listed")

    def browse(self) -> None:
        api = self.api
        assert api.brand().name
        found = wait_until(lambda: api.search_titles(self.profile, q="night", facets=True).titles, 30, "it is found")
        assert found[0].video_id == "film"
        api.suggestions(self.profile, "ni")
        wait_until(lambda: api.title(**self.film).trailer_id, 30, "the title has its trailer")
        title = api.title(**self.film)
        assert title.cast == ["Ann Lee", "Bo Chen"]
        assert title.artwork["poster"]
        assert api.poster("film").startswith(b"\xff\xd8")
        assert api.artwork("film", "poster", width=320).startswith(b"\xff\xd8")
        version = title.artwork["poster"].rsplit("/", 1)[1]
        assert api.versioned_artwork("film", "poster", version).startswith(b"\xff\xd8")
        api.title_preview(**self.film)
        assert api.trailer(**self.film).manifests.hls
        assert api.public_trailer("film").manifests.hls
        row = api.home(self.profile).rows[0]
        assert api.why_offered(api.home_row(row.id, self.profile).videos[0].id, self.profile).reasons
        card = {"video_id": "film", "row": row.id, "position": 1}
        api.report_impressions({"profile_id": self.profile, "shown": [card], "opened": ["film"]})
        api.first_picks(self.profile)
        api.similar_titles(**self.film)

    def keep_lists(self) -> None:
        api = self.api
        api.add_to_my_list(**self.film)
        assert api.my_list(self.profile).videos[0].added_at_ms
        api.remove_from_my_list(**self.film)
        api.rate("film", {"profile_id": self.profile, "thumb": "up"})
        assert api.ratings(self.profile).videos[0].thumb == "up"
        api.remove_rating(**self.film)
        api.mark_watched("pilot", self.profile)
        api.mark_unwatched("pilot", self.profile)
        api.set_news({"wants_news": True})
        assert api.news().wants_news
        api.add_reminder("sequel", self.profile)
        assert api.reminders(self.profile).video_ids == ["sequel"]
        api.remove_reminder("sequel", self.profile)

    def play(self) -> None:
        api = self.api
        api.change_preferences({"profile_id": self.profile, "subtitle_size": "large"})
        assert api.preferences(self.profile).subtitle_size == "large"
        manifest = api.playback_manifest({**self.film, "device": DEVICE, "keep_alive": "heartbeat"})
        frames = ffmpeg("-i", manifest.manifests.hls, "-map", "0:v:0", "-f", "framecrc", "-")[0]
        assert frames.count(b"\n0,") == 50
        now = int(time.time() * 1000)
        stream = {**self.film, "playback_session_id": manifest.playback_session_id}
        assert api.playback_heartbeat(stream).held_until_ms > now
        api.playback_events(
            {**stream, "device_type": "web", "events": [{"sequence": 0, "kind": "start", "at_ms": now}]}
        )
        api.playback_position({**stream, "position_ms": 1000})
        (playing,) = api.streams().streams
        api.renew_stream(playing.stream_id)
        api.end_stream(playing.stream_id)
        wait_until(lambda: api.history(self.profile).viewings, 30, "the history has the title")
        api.remove_from_continue_watching(**self.film)
        api.remove_from_history(**self.film)
        episode = {"profile_id": self.profile, "video_id": "pilot", "device": DEVICE}
        wait_until(lambda: api.playback_manifest({**episode, "start": {}}).start, 30, "a manifest has its start")
        assert api.prepare_episode(episode).start.tracks[0].index.sizes

    def download(self) -> None:
        api = self.api
        download = api.download({**self.film, "device": DEVICE}).download_id
        assert api.downloads().downloads[0].download_id == download
        api.renew_download(download, {"profile_id": self.profile})
        viewing = {"viewing_id": uuid.uuid4(), "started_at_ms": int(time.time() * 1000) - 2000, "played_ms": 1000}
        api.offline_viewing({**self.film, **viewing})
        api.end_download(download)

    def manage_profiles(self) -> None:
        api = self.api
        profile = api.add_profile({"name": "Byron", "maturity_level": "teen"}).profile_id
        api.change_profile(profile, {"name": "Annabella"})
        api.lock_profile(profile, {"pin": "1234", "password": PASSWORD})
        api.use(api.unlock_profile(profile, {"pin": "1234"}))
        api.use(api.close_profile(profile))
        api.lock_profile(profile, {"password": PASSWORD})
        api.remove_profile(profile, profile_removal_request={"password": PASSWORD})

    def manage_devices(self) -> None:
        api = self.api
        codes = api.authorize_device(device="Television")
        assert api.device_code(codes.user_code).device == "Television"
        api.answer_device_code(codes.user_code, {"is_approved": True})
        television = api.oauth_token(DEVICE_GRANT, device_code=codes.device_code)
        api.name_device(television.session_id, {"device": "Living room"})
        assert "Living room" in [session.device for session in api.sessions().sessions]
        api.sign_out(television.session_id)
        api.use(api.refresh_session({"refresh_token": self.session.refresh_token}))

    def manage_subscription(self) -> None:
        api = self.api
        assert api.pause_subscription({"months": 1}).pause_months == 1
        api.choose_plan({"plan": "premium"})
        assert api.cancel_subscription({"when": "period_end"}).is_ending
        api.give_cancellation_reason({"reason": "price"})
        api.cancel_subscription({"when": "never"})
        api.send_cancellation_link({"email": EMAIL})
        self.operate("billing", "skip", EMAIL, 32)
        wait_until(lambda: api.billing().is_unpaid, 60, "the renewal is declined")
        self.give_card("good")
        api.pay_invoice({})
        assert api.redeem_gift({"code": self.operate("billing", "gift", "5.00", "GBP").strip()}).credit

    def manage_account(self) -> None:
        api = self.api
        api.resend_confirmation()
        api.confirm_address({"code": self.emailed_code("address")})
        api.set_country({"country": "GB"})
        api.set_account_language({"language": "en"})
        assert api.own_account().email == EMAIL
        assert EMAIL in json.dumps(api.personal_data())
        self.operate("account", "email", EMAIL, "eve@example.org")
        api.refuse_email_change({"code": self.emailed_code("keep-email")})
        api.change_email({"email": "augusta@example.org", "password": PASSWORD})
        api.cancel_email_change()
        api.change_password({"password": PASSWORD, "new_password": "another long phrase"})
        api.forgot_password({"email": EMAIL})
        api.reset_password({"code": self.emailed_code("password"), "new_password": PASSWORD})
        api.use(api.sign_in({"email": EMAIL, "password": PASSWORD}))
        api.sign_out_everywhere()

    def join_and_leave(self) -> None:
        """A second viewer, who is still within the withdrawal period."""
        api = self.api
        api.use(api.sign_up({"email": "grace@example.org", "password": PASSWORD, "country": "GB"}))
        self.give_card("good")
        api.choose_plan({"plan": "basic"})
        api.withdraw_from_subscription()
        api.change_email({"email": "hopper@example.org", "password": PASSWORD})
        api.confirm_email_change({"code": self.emailed_code("new-email", "hopper@example.org")})
        api.erase_account({"password": PASSWORD})
