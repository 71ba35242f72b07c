"""The service and the subscribers on which the viewers' routes are timed, in any size."""

import email
import email.policy
import re
import uuid
from collections.abc import Generator
from dataclasses import dataclass
from typing import Any
from urllib.parse import unquote

import library
from account_client import PASSWORD
from api_client import Answer, Call, Client
from cluster import expect, request, wait_until
from sample_service import History, Service

# Each call is timed, and its answer is sent back.
Journey = Generator[Call, Answer, None]
MAX_PROFILES = 5
# A title without a video.
COMING = "coming"


@dataclass(frozen=True)
class Size:
    films: int
    episodes: int
    minutes: int
    history: History
    devices: int
    profiles: int
    downloads: int
    invoices: int

    @classmethod
    def of(cls, films: int, factor: int) -> "Size":
        """The other numbers of a usual input are fixed, except that a history fits into its catalogue."""
        viewings = min(100, films // 2)
        return cls(
            films=films * factor,
            episodes=50 * factor,
            minutes=2 * factor,
            history=History(viewings * factor, listed=viewings // 5 * factor, ratings=viewings // 3 * factor),
            devices=3 * factor,
            profiles=min(factor, MAX_PROFILES),
            downloads=2 * factor,
            invoices=2 * factor,
        )

    @property
    def watched_episodes(self) -> int:
        return self.episodes * 4 // 5


class Subscriber(Client):
    def __init__(self, number: int, service: Service, size: Size) -> None:
        super().__init__(number, service.hosts[number % len(service.hosts)])
        self.service = service
        self.size = size
        self.email = f"viewer{number}@example.org"
        self.user_id = ""
        self.session_id = ""
        self.refresh_token = ""

    def sign_up(self, path: str = "accounts") -> Call:
        return Call("POST", path, self.credentials | {"country": "GB", "accepted": {"terms": 1}})

    @property
    def credentials(self) -> dict[str, Any]:
        return {"email": self.email, "password": PASSWORD}

    def use(self, session: Answer) -> None:
        self.user_id = session["user_id"]
        self.session_id = session["session_id"]
        self.refresh_token = session["refresh_token"]
        self.token = self.service.token(self.user_id, self.session_id)

    def give_card(self, card: str) -> None:
        page = self.send(Call("POST", "billing/card-setups", {}))["url"]
        self.send(Call("POST", f"{page}/{card}"))
        self.send(Call("POST", "billing/refresh"))

    def move_calendar(self, days_ahead: int, staff_token: str) -> None:
        url = f"http://{self.connection.host}:10000/billing/accounts/{self.user_id}/clock"
        status, _, text = request("PUT", url, {"days_ahead": days_ahead}, staff_token)
        expect(status == 200, text)
        self.send(Call("POST", "billing/refresh"))

    def download(self, video_id: str) -> Call:
        return self.call("POST", "downloads", {"video_id": video_id, "device": {"type": "web"}})

    def emailed_code(self, page: str, recipient: str) -> str:
        """The code in a link to that page."""

        def find() -> str | None:
            for file in (self.service.cluster.directory / "mail").glob("*.eml"):
                content = file.read_bytes()
                if f"To: {recipient}".encode() not in content:
                    continue
                body = email.message_from_bytes(content, policy=email.policy.default).get_body(["plain"])
                if found := re.search(rf"/{page}[#/](\S+)", body.get_content() if body else ""):
                    return unquote(found[1])
            return None

        return str(wait_until(find, 60, f"an email to {recipient} links to /{page}"))


def open_storefront(service: Service) -> None:
    directory = service.cluster.directory
    service.operate("storefront", "on", "--default-country", "GB")
    library.ffmpeg("-f", "lavfi", "-i", "testsrc2=s=512x128", "-frames:v", 1, directory / "logo.png")
    service.operate("brand", "set", "--logo", directory / "logo.png")
    (directory / "terms.md").write_text("# Terms of use\n\n" + "You may watch what your plan includes.\n\n" * 200)
    service.operate("legal", "publish", "terms", directory / "terms.md")


def subscribe(subscriber: Subscriber, staff_token: str) -> None:
    subscriber.use(subscriber.send(subscriber.sign_up()))
    subscriber.profile_id = uuid.UUID(subscriber.send(Call("GET", "profiles"))["profiles"][0]["profile_id"])
    subscriber.give_card("good")
    subscriber.send(Call("PUT", "billing/subscription", {"plan": "premium"}))
    size = subscriber.size
    for month in range(1, size.invoices):
        subscriber.move_calendar(31 * month, staff_token)
    # One place stays free, for the route that adds a profile.
    for number in range(1, min(size.profiles, MAX_PROFILES - 1)):
        subscriber.send(Call("POST", "profiles", {"name": f"Profile {number}"}))
    for number in range(size.downloads):
        subscriber.send(subscriber.download(f"f{number}"))


def prepare(service: Service, size: Size, count: int) -> list[Subscriber]:
    service.publish(size.films, size.episodes, size.minutes)
    coming = service.cluster.directory / "coming.csv"
    coming.write_text(f"video_id,title\n{COMING},Coming\n")
    service.operate("import", coming)
    open_storefront(service)
    service.restart(size.films)
    subscribers = [Subscriber(number, service, size) for number in range(count)]
    staff_token = service.staff_token("support")
    for subscriber in subscribers:
        subscribe(subscriber, staff_token)
    # One place stays free here too, so that a sign-in ends no other session.
    service.add_devices((uuid.UUID(one.user_id), uuid.uuid4()) for one in subscribers for _ in range(size.devices - 2))
    service.add_histories(subscribers, size.history, size.films)
    service.add_watched_episodes(subscribers, size.watched_episodes)
    service.operate("recommend", "train")
    return subscribers
