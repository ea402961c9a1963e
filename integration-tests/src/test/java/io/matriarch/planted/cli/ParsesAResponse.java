package io.matriarch.planted.cli;

import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.codec.Json;

/** Reads REST documents without their records. */
final class ParsesAResponse {
    Object asMap(RestResponse response) {
        return response.json().get("state");
    }

    boolean asText(RestResponse response) {
        return response.body().startsWith("{\"possible\"");
    }

    Object byItself(RestResponse response) {
        return Json.object(response.text()).get("state");
    }
}
