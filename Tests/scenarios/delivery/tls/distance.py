"""Passes connections on to a port on loopback, as if it were far away. Usage: PORT TARGET_PORT ROUND_TRIP

It is a process of its own, so that it does not share the interpreter lock of the webhook.
"""

import asyncio
import sys
from contextlib import suppress


async def copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter, delay: float) -> None:
    loop = asyncio.get_running_loop()
    with suppress(OSError):
        while data := await reader.read(65536):
            loop.call_later(delay, writer.write, data)
    loop.call_later(delay, writer.close)


async def main(port: int, target: int, round_trip: float) -> None:
    async def relay(near_reader: asyncio.StreamReader, near_writer: asyncio.StreamWriter) -> None:
        # The kernel has accepted the connection at once. A real one takes a round trip.
        await asyncio.sleep(round_trip)
        far_reader, far_writer = await asyncio.open_connection("127.0.0.1", target)
        await asyncio.gather(
            copy(near_reader, far_writer, round_trip / 2), copy(far_reader, near_writer, round_trip / 2)
        )

    server = await asyncio.start_server(relay, "127.0.0.1", port, backlog=4096)
    await server.serve_forever()


if __name__ == "__main__":
    asyncio.run(main(int(sys.argv[1]), int(sys.argv[2]), float(sys.argv[3])))
