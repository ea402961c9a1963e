/** The command lines of DCS servers, for the demo and the tests. Uses only the JDK. */
package io.matriarch.servercommands;
