/** TLS contexts for the REST API and for connections to PostgreSQL, made from PEM files. */
package io.matriarch.engine.tls;
