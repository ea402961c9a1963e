package io.matriarch.daemon.http;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The routes that the code handles, named like {@code GET /cluster}. */
final class RouteList {
    /** Health checks are not in the route table, so their paths are read from the source. */
    private static final Path HEALTH_CHECKS =
            Path.of("../engine/src/main/java/io/matriarch/engine/rest/HealthChecks.java");

    /** A literal path, or a substring of the path that selects a check. */
    private static final Pattern HEALTH_PATH =
            Pattern.compile("(?:\"/|(?<!!)path\\.contains\\(\")([\\w-]*)\"");

    private RouteList() {}

    static Set<String> of(Api api) throws IOException {
        Set<String> routes = new TreeSet<>();
        api.server.routes().names().forEach(name -> routes.add(name.replace(" ", " /")));
        Matcher path = HEALTH_PATH.matcher(Files.readString(HEALTH_CHECKS));
        while (path.find()) {
            for (String method : List.of("GET", "HEAD", "OPTIONS")) {
                routes.add(method + " /" + path.group(1));
            }
        }
        return routes;
    }
}
