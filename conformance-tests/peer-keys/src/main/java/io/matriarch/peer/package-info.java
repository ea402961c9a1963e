/** What a store that members of both kinds share has to hold, byte by byte: tests for backends. */
package io.matriarch.peer;
