# SPDX-License-Identifier: Apache-2.0
"""How graph.tar.gz was made. Do not run it again: the stored graph is frozen."""

import http.server
import json
import os
import pathlib
import subprocess
import threading


class Endpoint(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        texts = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["input"]
        data = [{"index": i, "embedding": [len(text), 1]} for i, text in enumerate(texts)]
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"data": data}).encode())


def braid(*words):
    subprocess.run(["braid", *words, "--as", "ada"], check=True)


def main():
    server = http.server.HTTPServer(("127.0.0.1", 0), Endpoint)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    os.environ["BRAID_EMBED_URL"] = f"http://127.0.0.1:{server.server_port}/v1"
    os.environ["BRAID_EMBED_MODEL"] = "small"
    pathlib.Path("tools.csv").write_text(
        "id,name,price,since\n1,saw,$9.50,1/31/55\n2,axe,$12.00,2/28/05\n")
    pathlib.Path("fits.csv").write_text("source,target\n1,2\n")
    braid("init", "g", "--schemaless")
    braid("load", "g", "--infer", "--data", "tools.csv", "--years-from", "1930")
    braid("load", "g", "--infer", "--data", "fits.csv", "--type", "FITS", "--from-type", "Tool",
          "--to-type", "Tool", "--undirected", "yes")
    braid("mutate", "g", "-e", "CREATE VECTOR INDEX meaning FOR (n:Note) ON n.embedding OPTIONS "
          "{indexConfig: {`vector.dimensions`: 2, `embed.source`: 'text', `embed.given`: true}}")
    braid("mutate", "g", "-e", "CREATE (:Note {text: 'tea'})")
    subprocess.run(["tar", "czf", "graph.tar.gz", "g/FORMAT", "g/log", "g/names"], check=True)


if __name__ == "__main__":
    main()
