/**
 * The rules of the REST API, without a server: health checks, the validation of requests, and the
 * probes of other members. Only the probes do I/O.
 */
package io.matriarch.engine.rest;
