/** What the major upgrade and the restore share. */
package io.matriarch.postgres.procedure;
