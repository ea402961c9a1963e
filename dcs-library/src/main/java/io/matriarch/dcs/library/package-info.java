/**
 * A library for DCS plug-ins. Implement {@link io.matriarch.dcs.library.CasStore}, and {@link
 * io.matriarch.dcs.library.CasDcs} makes a complete backend of it.
 *
 * <p>A plug-in bundles this jar in its own directory. Later releases only add to the public API,
 * and keep the stored format. Ids such as L2 cite the rules in {@code spi/CONTRACT.md}.
 */
package io.matriarch.dcs.library;
