/** Terminal input and output: prompts, tables, the editor, errors and exit codes. */
package io.matriarch.cli.terminal;
