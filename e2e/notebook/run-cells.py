"""Runs the cells of a JSON file in Deno's Jupyter kernel, and prints the outputs of each as JSON."""
import json
import sys

from jupyter_client.manager import start_new_kernel

manager, client = start_new_kernel(kernel_name="deno", startup_timeout=120)
try:
    outputs = []
    for cell in json.load(open(sys.argv[1])):
        contents = []
        client.execute_interactive(cell, timeout=120, output_hook=lambda message: contents.append(message["content"]))
        outputs.append([one.get("data", one) for one in contents if "data" in one or "evalue" in one])
    print(json.dumps(outputs))
finally:
    client.stop_channels()
    manager.shutdown_kernel(now=True)
