/** Code for building, installing and starting the packages. */
package io.matriarch.packages;
