/**
 * The JSON documents of the REST API. Each is one record, which the server writes and all clients
 * read. The names and the order of its components are the wire format: see {@link
 * io.matriarch.engine.api.DocumentCodec}.
 */
package io.matriarch.engine.api;
