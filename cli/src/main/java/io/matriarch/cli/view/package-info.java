/** Formats members, topology, history and explanations for output. */
package io.matriarch.cli.view;
