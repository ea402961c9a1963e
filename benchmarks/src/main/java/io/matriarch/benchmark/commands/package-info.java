/** The run time of everyday commands on a generated cluster. */
package io.matriarch.benchmark.commands;
