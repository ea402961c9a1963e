/** The starting point of a DCS plug-in. */
package com.example.matriarch.store;
