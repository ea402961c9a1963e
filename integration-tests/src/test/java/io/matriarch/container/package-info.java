/**
 * Tests of the container image and the Kubernetes manifests. Buildah builds the image, runc runs
 * it, and the API server and the controllers are real. {@code SimulatedKubelet} replaces the
 * scheduler and the kubelets.
 */
package io.matriarch.container;
