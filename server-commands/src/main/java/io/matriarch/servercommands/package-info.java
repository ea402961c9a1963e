/** The command lines and settings of DCS servers, for the demo and the tests. Uses only the JDK. */
package io.matriarch.servercommands;
