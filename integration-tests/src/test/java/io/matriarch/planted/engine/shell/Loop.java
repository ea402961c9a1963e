package io.matriarch.planted.engine.shell;

/** Stands for the interface of the loop. */
interface Loop {}
