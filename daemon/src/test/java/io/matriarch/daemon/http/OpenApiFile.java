package io.matriarch.daemon.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.matriarch.engine.rest.RequestTarget;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * Checks requests and responses against docs/openapi.yaml. An operation is named by its method and
 * path, such as {@code GET /cluster}.
 */
final class OpenApiFile {
    private static final String JSON = "application/json";
    private static final List<String> METHODS =
            List.of("GET", "HEAD", "OPTIONS", "POST", "PUT", "PATCH", "DELETE");

    private final SchemaRegistry registry =
            SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
    private final JsonNode document;

    OpenApiFile() {
        document = new YAMLMapper().readTree(Path.of("..", "docs", "openapi.yaml").toFile());
        // The file lets clients accept new fields. Here an undocumented field is an error.
        forbidUnknownFields(document);
    }

    private static void forbidUnknownFields(JsonNode node) {
        if (node instanceof ObjectNode schema
                && schema.has("properties")
                && !schema.has("additionalProperties")) {
            schema.put("additionalProperties", false);
        }
        node.forEach(OpenApiFile::forbidUnknownFields);
    }

    Set<String> operations() {
        Set<String> operations = new TreeSet<>();
        for (String path : keys(document.get("paths"))) {
            METHODS.stream()
                    .map(method -> method + " " + path)
                    .filter(name -> !operation(name).isMissingNode())
                    .forEach(operations::add);
        }
        return operations;
    }

    Set<String> statusCodes(String operation) {
        return keys(operation(operation).path("responses"));
    }

    /** The query parameters of an operation. All tag parameters are named {@code tag_}. */
    Set<String> parameters(String operation) {
        Set<String> names = new TreeSet<>();
        for (JsonNode owner : List.of(pathItem(operation), operation(operation))) {
            for (JsonNode parameter : owner.path("parameters")) {
                String name = resolve(parameter).get("name").asString();
                names.add(name.equals("tags") ? "tag_" : name);
            }
        }
        return names;
    }

    /** The fields of an operation's request body. */
    Set<String> requestFields(String operation) {
        return keys(resolve(requestSchema(operation)).path("properties"));
    }

    /** The names of the fields of all schemas. */
    Set<String> fields() {
        Set<String> names = new TreeSet<>();
        collectFields(document, names);
        return names;
    }

    private static void collectFields(JsonNode node, Set<String> names) {
        names.addAll(keys(node.path("properties")));
        node.forEach(child -> collectFields(child, names));
    }

    /** The allowed values of the schema at a JSON pointer below components/schemas. */
    Set<String> enumValues(String pointer) {
        Set<String> values = new TreeSet<>();
        document.at("/components/schemas/" + pointer + "/enum")
                .forEach(value -> values.add(value.asString()));
        return values;
    }

    /** Fails unless the query parameters and the body, which may be null, are documented. */
    void checkRequest(String operation, RequestTarget target, String body) {
        Set<String> used = new TreeSet<>(target.query().keySet());
        target.flags().stream().filter(flag -> !flag.isEmpty()).forEach(used::add);
        assertThat(used.stream().map(name -> name.startsWith("tag_") ? "tag_" : name))
                .as("query parameters of " + operation)
                .allMatch(parameters(operation)::contains);
        if (body != null) {
            validate("request of " + operation, requestSchema(operation), body);
        }
    }

    /**
     * Fails unless the status code, the content type and the body are documented.
     *
     * @param contentType empty if the response has none
     */
    void checkResponse(String operation, int status, String contentType, String body) {
        String code = Integer.toString(status);
        String what = "response " + code + " of " + operation;
        assertThat(statusCodes(operation)).as("status codes of " + operation).contains(code);
        JsonNode content = resolve(operation(operation).at("/responses/" + code)).path("content");
        if (content.isMissingNode()) {
            assertThat(contentType + body).as("content of " + what).isEmpty();
            return;
        }
        String type = contentType.split(";")[0];
        assertThat(keys(content)).as("content types of " + what).contains(type);
        String json = type.equals(JSON) ? body : new StringNode(body).toString();
        validate(what, content.get(type).path("schema"), json);
    }

    private void validate(String what, JsonNode schema, String json) {
        assertThat(schema.isObject()).as("there is a schema for the " + what).isTrue();
        // References begin with #/components, so each schema gets the components beside it.
        ObjectNode root = (ObjectNode) schema.deepCopy();
        root.set("components", document.get("components"));
        assertThat(registry.getSchema(root).validate(json, InputFormat.JSON))
                .as("schema violations in the %s: %s", what, json)
                .isEmpty();
    }

    private JsonNode requestSchema(String operation) {
        return operation(operation).at("/requestBody/content").path(JSON).path("schema");
    }

    private JsonNode pathItem(String operation) {
        return document.get("paths").path(operation.split(" ")[1]);
    }

    private JsonNode operation(String operation) {
        return pathItem(operation).path(operation.split(" ")[0].toLowerCase(Locale.ROOT));
    }

    private JsonNode resolve(JsonNode node) {
        if (!node.has("$ref")) {
            return node;
        }
        return document.requiredAt(node.get("$ref").asString().substring(1));
    }

    private static Set<String> keys(JsonNode node) {
        return new TreeSet<>(node.propertyNames());
    }
}
