#!/usr/bin/env python3
"""Clients that add one to a register, each where it still holds what the client saw last; prints what became of that.

  increments.py ADDRESS,... [--clients N] [--seconds S]
"""
import argparse
import json
import struct
import threading
import time

import counts

TABLE = "increments.register"
SERIAL = 8


class Client(counts.Client):
    """Answers errors as their codes."""

    def answer(self):
        while len(self.received) < 9 or len(self.received) < 9 + struct.unpack_from(">I", self.received, 5)[0]:
            piece = self.socket.recv(1 << 18)
            if not piece:
                raise ConnectionError("the node closed the connection")
            self.received += piece
        size = 9 + struct.unpack_from(">I", self.received, 5)[0]
        frame, self.received = self.received[:size], self.received[size:]
        if frame[4] == counts.ERROR:
            raise Refused(struct.unpack_from(">I", frame, 9)[0], frame[15:].decode(errors="replace"))
        return frame

    def value(self, level=None):
        """The register's; at SERIAL unless told."""
        text = f"SELECT value FROM {TABLE} WHERE id = 0"
        body = struct.pack(">I", len(text)) + text.encode() + struct.pack(">HB", level or SERIAL, 0)
        return struct.unpack(">i", self.ask(counts.QUERY, body)[-4:])[0]


class Refused(Exception):
    """An error of the native protocol."""

    def __init__(self, code, text):
        super().__init__(f"{code:#06x} {text}")
        self.code = code


def make(address, replication):
    client = Client(address, "QUORUM")
    client.query(f"CREATE KEYSPACE IF NOT EXISTS increments WITH replication = {replication}")
    client.query(f"CREATE TABLE IF NOT EXISTS {TABLE} (id int PRIMARY KEY, value int)")
    client.query(f"INSERT INTO {TABLE} (id, value) VALUES (0, 0) IF NOT EXISTS")


def increment(address, deadline, tally, lock):
    outcomes = {"applied": 0, "refused": 0, "errors": {}}
    client, known = None, None
    while time.monotonic() < deadline:
        try:
            if client is None:
                client = Client(address, "QUORUM")
                statement = client.prepare(f"UPDATE {TABLE} SET value = ? WHERE id = 0 IF value = ?")
            if known is None:
                known = client.value()
            body = struct.pack(">H", len(statement)) + statement + struct.pack(">HBH", client.consistency, 1, 2)
            frame = client.ask(counts.EXECUTE, body + struct.pack(">IiIi", 4, known + 1, 4, known))
            # [applied] alone, or with the value that stood against it behind it.
            if frame[-5:] == b"\0\0\0\1\1":
                outcomes["applied"] += 1
                known += 1
            else:
                outcomes["refused"] += 1
                known = struct.unpack(">i", frame[-4:])[0]
        except Refused as failure:
            outcomes["errors"][str(failure)[:80]] = outcomes["errors"].get(str(failure)[:80], 0) + 1
            known = None
        except OSError as failure:
            outcomes["errors"]["connection"] = outcomes["errors"].get("connection", 0) + 1
            client = known = None
            time.sleep(0.1)
    with lock:
        tally["shares"].append(outcomes["applied"])
        for name in ("applied", "refused"):
            tally[name] += outcomes[name]
        for name, count in outcomes["errors"].items():
            tally["errors"][name] = tally["errors"].get(name, 0) + count


def run(addresses, clients, seconds):
    """{applied, refused, errors: {text: count}, shares: applied by each client}"""
    tally, lock = {"applied": 0, "refused": 0, "errors": {}, "shares": []}, threading.Lock()
    deadline = time.monotonic() + seconds
    threads = [
        threading.Thread(target=increment, args=(addresses[number % len(addresses)], deadline, tally, lock))
        for number in range(clients)
    ]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    return tally


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("addresses", type=lambda text: text.split(","))
    parser.add_argument("--clients", type=int, default=8)
    parser.add_argument("--seconds", type=float, default=5)
    parser.add_argument("--make", help="a replication in CQL: makes the table first")
    parser.add_argument("--value", action="store_true", help="prints the register's value alone")
    options = parser.parse_args()
    if options.make:
        make(options.addresses[0], options.make)
    elif options.value:
        print(Client(options.addresses[0], "QUORUM").value())
    else:
        print(json.dumps(run(options.addresses, options.clients, options.seconds)))
