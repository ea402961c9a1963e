/** A DCS plug-in on a PostgreSQL database: one row for each cluster, changed by compare-and-set. */
package com.example.matriarch.sql;
