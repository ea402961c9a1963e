package io.matriarch.container;

import java.io.IOException;

/** A bridge that joins the control plane and the Pods. Each new Pod gets a new address. */
final class PodNetwork implements AutoCloseable {
    private static final String PREFIX = "10.99.8.";
    static final String CONTROL_PLANE_ADDRESS = PREFIX + 1;

    private final NetworkNamespace controlPlane;
    private int lastHost = 10;

    /** A Pod's namespace, and the name of its link on the bridge. */
    record Attachment(NetworkNamespace namespace, String address, String link) {}

    PodNetwork() throws IOException, InterruptedException {
        controlPlane = new NetworkNamespace();
        // Without its own MAC address, a bridge changes its address when links come and go.
        controlPlane.ip("link add br0 address 02:00:00:00:08:01 type bridge");
        controlPlane.ip("address add " + CONTROL_PLANE_ADDRESS + "/24 dev br0");
        controlPlane.ip("link set br0 up");
    }

    NetworkNamespace controlPlane() {
        return controlPlane;
    }

    /** The caller closes the namespace. */
    Attachment attach() throws IOException, InterruptedException {
        lastHost++;
        Attachment pod =
                new Attachment(new NetworkNamespace(), PREFIX + lastHost, "pod" + lastHost);
        controlPlane.ip(
                "link add %s type veth peer name eth0 netns %d"
                        .formatted(pod.link(), pod.namespace().pid()));
        controlPlane.ip("link set " + pod.link() + " up");
        pod.namespace().ip("address add " + pod.address() + "/24 dev eth0");
        pod.namespace().ip("link set eth0 up");
        connect(pod);
        return pod;
    }

    void connect(Attachment pod) throws IOException, InterruptedException {
        controlPlane.ip("link set " + pod.link() + " master br0");
    }

    /** All packets from and to the Pod are dropped. */
    void disconnect(Attachment pod) throws IOException, InterruptedException {
        controlPlane.ip("link set " + pod.link() + " nomaster");
    }

    @Override
    public void close() throws IOException {
        controlPlane.close();
    }
}
