"""`run_programs.py FUNCTIONS.py`. Each line of the input is a program in JSON, and gets its variable `result` as a line."""
import json, sys, traceback

with open(sys.argv[1]) as functions:
    exec(compile(functions.read(), sys.argv[1], "exec"))

for request in sys.stdin:
    program, variables = json.loads(request)
    globals().update(variables, result=None)
    try:
        exec(program, globals())
        print(json.dumps({"result": result}, default=str), flush=True)
    except BaseException:
        print(json.dumps({"error": traceback.format_exc()}), flush=True)
