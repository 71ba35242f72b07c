"""What each kind of request costs when it arrives at an even pace, in the form of a costs file's `paced` section.

All requests go to the first node. So the others' CPU is that of replicas, which tells the two parts of a cost apart.
"""

import time
from collections.abc import Callable, Sequence
from urllib.parse import urlsplit

from api_client import Call, Client, media_playlist
from cluster import expect
from node_work import Work, WorkMeter, statements_by_table
from paced_client import PacedClient, Request, Results
from players import Player, expect_no_failures
from sample_service import FEATURE, WORDS

# So many players fill the caches and show how fast to send. The others are measured.
TRIAL_PLAYERS = 100
TRIAL_PER_SECOND = 100
# `marquee size` plans nodes that are half busy.
CPU_US_PER_SECOND = 500_000
# The load generator's limit.
MAX_PER_SECOND = 3000
REPEATED_SECONDS = 3
BURST = 128
# With several datacenters, a heartbeat's writes to these tables are sparse quorum writes.
QUORUM_TABLES = {"stream_leases", "heartbeats"}
# Of a stream's heartbeats, at most one in eight sends its bookmark to the other datacenters.
MAX_GLOBAL_BOOKMARKS = 1 / 8
Cost = dict[str, float]
# Gets the host, and when the request is due.
Maker = Callable[[Player, str, float], Request]


def reach(work: Work, is_heartbeat: bool) -> Cost:
    """Splits the replica operations by where they would go among several datacenters. The rest stays local."""
    total = 0.0
    shares = {"quorum_share": 0.0, "global_share": 0.0}
    for name, count in statements_by_table(work).items():
        keyspace, table, operation = name.replace(".", " ").split()
        replicas = 2 if operation == "read" else 3
        operations = replicas * max(0, count)
        total += operations
        if operation == "read":
            shares["global_share"] += operations if keyspace == "marquee_strong" else 0
        elif is_heartbeat and table in QUORUM_TABLES:
            shares["quorum_share"] += operations
        elif is_heartbeat and table == "bookmarks":
            shares["global_share"] += min(operations, replicas * MAX_GLOBAL_BOOKMARKS)
        else:
            shares["global_share"] += operations
    return {name: share / total if total else 0 for name, share in shares.items()}


def cost_of(work: Work, results: Results, nodes: int, is_heartbeat: bool = False) -> Cost:
    # The first node is a replica as often as any other.
    replica_cpu = (work["cpu_us"] - work["first_node_cpu_us"]) * nodes / (nodes - 1)
    cost = {name: work[name] for name in ("cpu_us", "internode_bytes", "internode_requests", "internode_packets")}
    cost["replica_cpu_us"] = min(replica_cpu, work["cpu_us"])
    cost["client_bytes"] = results.bytes / len(results.latencies)
    return {name: round(max(0, value), 2) for name, value in (cost | reach(work, is_heartbeat)).items()}


def get(target: Callable[[Player], str], token: Callable[[Player], str] = lambda _: "") -> Maker:
    """The bytes are made once for each player, since the generator shares its cores with the nodes."""
    made: dict[int, bytes] = {}

    def make(player: Player, host: str, due: float) -> Request:
        if player.number not in made:
            made[player.number] = Call("GET", target(player)).raw(token(player))
        return Request(host, made[player.number], due)

    return make


def get_for_profile(path: Callable[[Player], str]) -> Maker:
    return get(lambda player: f"{path(player)}profile_id={player.id}", lambda player: player.token(300))


def list_profiles() -> Maker:
    return get(lambda _: "profiles", lambda player: player.token(300))


def refresh(player: Player, host: str, due: float) -> Request:
    body = {"refresh_token": player.token(86_400, "marquee-refresh", jti="1")}
    return Request(host, Call("POST", "sessions/refresh", body).raw(), due)


class RequestCosts:
    """Each player watches the feature once."""

    def __init__(self, meter: WorkMeter, client: PacedClient, players: list[Player]) -> None:
        self.meter = meter
        self.client = client
        self.players = players
        self.hosts = meter.service.hosts

    def send(self, make: Maker, players: Sequence[Player], per_second: float, burst: int = 1) -> tuple[Work, Results]:
        before = self.meter.begin()
        began = time.monotonic()
        for number, player in enumerate(players):
            due = began + number // burst * burst / per_second
            self.client.wait(due)
            self.client.send(make(player, self.hosts[0], due))
        self.client.finish()
        results = self.client.take_results()
        expect_no_failures("a paced request", results)
        return self.meter.since(before, len(players)), results

    def cost(self, make: Maker, is_repeatable: bool = False) -> Cost:
        trial, _ = self.send(make, self.players[:TRIAL_PLAYERS], TRIAL_PER_SECOND)
        per_second = min(MAX_PER_SECOND, CPU_US_PER_SECOND / max(1, trial["cpu_us"]))
        players = self.players[TRIAL_PLAYERS:]
        if is_repeatable:
            # A request costs less among many than it did in the trial.
            trial, _ = self.send(make, players, per_second)
            per_second = min(MAX_PER_SECOND, CPU_US_PER_SECOND / max(1, trial["cpu_us"]))
            players = [players[number % len(players)] for number in range(int(per_second * REPEATED_SECONDS))]
        return cost_of(*self.send(make, players, per_second), len(self.hosts))

    def packet_cpu_us(self) -> float:
        """What is saved when two messages share a packet: the same reads are sent singly and in bursts.

        It errs on the high side, since a single packet has to wake a replica that a busy cluster would keep awake.
        """
        make = list_profiles()
        players = self.players * 4
        self.send(make, self.players, 1000, BURST)
        single, shared = (cost_of(*self.send(make, players, 1000, burst), len(self.hosts)) for burst in (1, BURST))
        saved = single["internode_packets"] - shared["internode_packets"]
        expect(saved > 0.2 * single["internode_packets"], f"reads in bursts share too few packets: {single}, {shared}")
        return round(max(0, (single["cpu_us"] - shared["cpu_us"]) / saved), 1)

    def viewing(self) -> dict[str, Cost]:
        costs = {"manifest": self.cost(Player.manifest)}
        first, second = (self.cost(Player.heartbeat) for _ in range(2))
        costs["first_heartbeats"] = {name: round((first[name] + second[name]) / 2, 2) for name in first}
        costs["last_heartbeat"] = self.cost(lambda player, host, due: player.heartbeat(host, due, is_last=True))
        return costs

    def playlist(self) -> Cost:
        """A media playlist, whose URLs are signed for each request."""
        player = self.players[0]
        device = Client(0, self.hosts[0], player.id, player.token(300))
        master = urlsplit(device.send(device.manifest(FEATURE))["manifests"]["hls"])._replace(scheme="", netloc="")
        url = media_playlist(device, master.geturl())
        return self.cost(get(lambda _: url), is_repeatable=True)

    def all(self) -> dict[str, Cost]:
        def search(player: Player) -> str:
            return f"titles?q={WORDS[player.number % len(WORDS)]}+{player.number}&"

        home = get_for_profile(lambda _: "home?")
        repeatable = {
            "home": home,
            "search": get_for_profile(search),
            "profiles": list_profiles(),
            "artwork": get(lambda _: f"titles/{FEATURE}/poster?width=320"),
            "steering": get(lambda _: "steering?edges=a,b,c"),
        }
        costs = {"home_cold": self.cost(home)}
        costs |= {name: self.cost(make, is_repeatable=True) for name, make in repeatable.items()}
        return costs | self.viewing() | {"playlist": self.playlist(), "refresh": self.cost(refresh)}
