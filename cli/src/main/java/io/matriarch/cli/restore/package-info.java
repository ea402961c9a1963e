/** {@code matriarchctl restore}: plans a restore, and gives the daemons the order. */
package io.matriarch.cli.restore;
