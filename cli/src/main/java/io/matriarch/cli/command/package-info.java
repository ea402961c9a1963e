/** One picocli class for each command. */
package io.matriarch.cli.command;
