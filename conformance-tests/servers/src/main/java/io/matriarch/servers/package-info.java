/**
 * Fixtures that run real DCS servers for the tests of any module. This package is not shipped.
 *
 * <p>Each server is a process that a test can kill, freeze and restart. Servers are numbered from
 * 0. Closing a fixture kills its servers and deletes their temporary directory. A test is skipped
 * if a program is not installed.
 */
package io.matriarch.servers;
