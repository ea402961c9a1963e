/** Options and arguments that several commands share. */
package io.matriarch.cli.option;
