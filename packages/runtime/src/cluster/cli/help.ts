export const help: string = `usage: tutti COMMAND [OPTIONS]

Commands:
  master [--listen host:port] [--event-log FILE] [--web host:port]
              Start a master. It leads the cluster, or waits as a standby.
  worker [--master host:port] [--slots N] [--memory SIZE] [--directory DIR]
              Start a worker, which runs tasks.
  jobs        List running and recently finished jobs.
  job ID      Show the stages of a job, and its error with the stack.
  workers     List the workers.
  kill ID     Cancel a job.
  result ID   Wait for a detached job, and print its rows as JSON, one per line.
  forget ID   Delete the result of a detached job, or the receipt of a write.
  history FILE [--web host:port]
              Serve the web page with every job of an event log.

Options:
  --coord host:port,host:port/path
              The coordination servers and the cluster's path on them.
              Default: TUTTI_COORD, or else 127.0.0.1:2181/tutti.
  --coord-auth-file FILE
              A file with user:password for the coordination servers.
              Default: the value of TUTTI_COORD_AUTH. For servers that require
              SASL, put user:password into TUTTI_COORD_SASL.
  --master host:port
              Worker only: a program that runs startClusterExecutor, instead of
              --coord. Default: TUTTI_MASTER.
  --secret-file FILE
              The secret that all processes of the cluster share. The file must
              have at least 32 bytes and mode 600 or 640. Default: the file
              TUTTI_SECRET_FILE, or else the value of TUTTI_SECRET. Without
              those, processes of one user and machine share ~/.tutti/secret.
  --previous-secret-file FILE
              Master only: the secret under which the jobs were stored. The
              master stores them again under the new secret when it leads.
  --adopt-unprotected-log
              Master only: take over the unencrypted log of release 0.1.10 or
              earlier. Pass it only for that one upgrade.
  --listen host:port
              The address for other members. Default: a free port on 127.0.0.1.
              With a secret, a worker uses the address that reaches its master,
              and a master the one that reaches the coordination servers.
  --metrics host:port
              Serve /health and /metrics. They have no data of users.
  --memory SIZE, --heap SIZE
              Worker only: the limit of the process, and of one task's heap,
              such as 512m or 4Gi.
  --master-wait-ms N
              Worker only: exit with status 3 after this long without a master.
              Default: TUTTI_MASTER_WAIT_MS, or else it waits forever.
  --tls-cert FILE, --tls-key FILE, --tls-ca FILE
              PEM files for mutual TLS on every connection. Launchers set TUTTI_TLS instead.
  --advertise host:port
              The address at which others reach this process, if it differs from
              the address that it listens on. Port 0: the port it listens on.
  --blob-directory DIR
              Master only: a directory that all masters share. It stores large
              jobs and the results of detached jobs.
  --compression zstd|none
              Worker only: the compression of rows between stages.
              Default: zstd if the worker accepts connections from other machines.
  --no-closures
              Worker only: run only functions that installed modules export, and
              reject functions that drivers send.
  --session-timeout-ms N
              How long a process may be unreachable before others take over its
              work. Default: 10000.
  --json      Print the result as JSON.
  --version   Print the version. Use it without a command.

Masters and workers run until they receive SIGTERM or SIGINT. A worker then stops
accepting tasks, and exits when its data is not needed any more, or after one
minute. A second signal stops it immediately.

Anyone who knows the secret and reaches a master or a worker can run code on it.

Exit status: 0 success, 1 failure, 2 invalid command line, 3 no master.
`;
