package io.matriarch.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Map;

/** Keeps the clients of the REST API on the records of {@code engine.api}. */
final class RestApiRules {
    /** They read /config, which has no fixed fields, or pass a document on unchanged. */
    private static final String MAP_READERS =
            "AppliedConfig|RetainedConfig|DocumentPrinter|OverviewDocument";

    /** They read replies in plain text. Overview only passes the text on to the codec. */
    private static final String TEXT_READERS =
            "ClusterConnections|FailoverFlow|PeerProbe|ProcedureApi|ReinitCommand|Overview";

    /**
     * They parse a request body, a DCS key, a query result, the output of pgBackRest, or a response
     * to mask.
     */
    private static final String OTHER_JSON =
            "RequestBody|MaskedEndpoint|PublicView|RestoreService|ClusterPicture|SilentStore|QueryResult|DocumentPrinter|RepositoryListing";

    private RestApiRules() {}

    static Map<String, ArchRule> forRoot(String root) {
        return Map.of(
                "a REST document is not read as a map",
                        onlyIn(root, MAP_READERS, "RestResponse.json|DocumentCodec.write"),
                "a REST document is not read as text",
                        onlyIn(root, TEXT_READERS, "RestResponse.body"),
                "REST clients parse no JSON themselves",
                        onlyIn(
                                root,
                                OTHER_JSON,
                                "Json.(value|object|objects|limitedObject)|Fields..*"));
    }

    private static ArchRule onlyIn(String root, String classes, String methods) {
        return noClasses()
                .that()
                .resideInAnyPackage(
                        root + ".cli..",
                        root + ".daemon..",
                        root + ".engine.rest",
                        root + ".engine.shell")
                .and()
                .haveNameNotMatching(".*\\.(" + classes + ")")
                .should()
                .accessTargetWhere(describe(methods, access -> target(access).matches(methods)));
    }

    private static String target(JavaAccess<?> access) {
        return access.getTargetOwner().getName().replaceFirst(".*\\.", "") + "." + access.getName();
    }
}
