package io.matriarch.benchmark.commands;

import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabPlan.Product;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A generated cluster of one member on this machine, which {@code apply} has installed. The daemon,
 * PostgreSQL, Raft and TLS are real. {@code ssh} is a local shell, and {@code systemctl} a script.
 */
record StubbedHost(Lab lab) {
    private static final String SETUP =
            """
            mkdir stubs
            mkfifo start
            echo 0 >pid
            printf '#!/bin/sh\\nexec sh\\n' >stubs/ssh
            cat >stubs/systemctl <<END
            #!/bin/sh
            cd $PWD
            case \\$* in
                *MainPID*) cat pid ;;
                *UnitFileState*) echo enabled ;;
                *Exec*) echo "matriarch $PWD/etc/matriarch.yml" ;;
                restart*) echo >start ;;
            esac
            END
            chmod +x stubs/*
            echo "raft: {data_dir: $PWD/raft}" >more.yml
            echo "postgresql: {pgpass: $PWD/pgpass, parameters: {unix_socket_directories: ''}}" >>more.yml
            matriarchctl generate cluster demo node1=127.0.0.1 --settings more.yml --config-dir "$PWD/etc" \\
                --data-dir "$PWD/node1" --bin-dir '%s' --postgres-port %d --rest-port %d --raft-port %d
            """;

    void install() throws LabException, IOException, InterruptedException {
        List<Integer> ports = LoopbackPorts.free(3);
        run(SETUP.formatted(lab.binaries().postgres(), ports.get(0), ports.get(1), ports.get(2)));
        start("read -r _ <start; echo $$ >pid; exec matriarch etc/matriarch.yml", "daemon.log");
        run("matriarchctl apply demo --force");
    }

    /** Fails unless there is nothing to do. */
    void apply() throws LabException, IOException, InterruptedException {
        String output = run("exec matriarchctl apply demo --force");
        if (!output.startsWith("Nothing to do")) {
            throw new LabException("apply has found something to do: " + output);
        }
    }

    private String run(String script) throws LabException, IOException, InterruptedException {
        Path log = lab.directory().resolve("command.log");
        Files.deleteIfExists(log);
        int code = start(script, log.getFileName().toString()).waitFor();
        String output = Files.readString(log).strip();
        if (code != 0) {
            throw new LabException("a command failed with exit code " + code + ": " + output);
        }
        return output;
    }

    private Process start(String script, String log) throws LabException {
        Path programs = Path.of(lab.toolOf(Product.MATRIARCH).get(0)).getParent();
        String withStubs = "cd \"$0\"; PATH=$0/stubs:$1:$PATH; " + script;
        return lab.startBeside(
                List.of("bash", "-ec", withStubs, lab.directory().toString(), programs.toString()),
                log);
    }
}
