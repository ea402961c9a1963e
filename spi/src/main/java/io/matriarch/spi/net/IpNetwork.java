package io.matriarch.spi.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/**
 * Addresses that share their first bits.
 *
 * @param address 4 or 16 bytes; an IPv4 address mapped into IPv6 counts as IPv4
 */
public record IpNetwork(InetAddress address, int bits) {
    /**
     * Reads an address, a network in CIDR notation or a host name, which may stand for several
     * addresses. Blocks while a name is looked up.
     *
     * @throws UnknownHostException if the name is not known
     * @throws IllegalArgumentException if the number of bits is unusable
     */
    public static List<IpNetwork> parse(String text) throws UnknownHostException {
        int slash = text.indexOf('/');
        if (slash < 0) {
            return HostResolver.system().addresses(text).stream()
                    .map(found -> new IpNetwork(found, found.getAddress().length * 8))
                    .toList();
        }
        String host = text.substring(0, slash);
        InetAddress address = InetAddress.getByName(host);
        int size = address.getAddress().length * 8;
        int bits = Integer.parseInt(text.substring(slash + 1));
        // ::ffff:10.0.0.0/104 is 10.0.0.0/8 in another spelling.
        int own = size == 32 && host.contains(":") ? bits - 96 : bits;
        if (own < 0 || own > size) {
            throw new IllegalArgumentException(text + " has an invalid prefix length");
        }
        return List.of(new IpNetwork(address, own));
    }

    /** Whether the address is in this network. */
    public boolean contains(InetAddress other) {
        byte[] mine = address.getAddress();
        byte[] theirs = other.getAddress();
        if (mine.length != theirs.length) {
            return false;
        }
        for (int bit = 0; bit < bits; bit++) {
            int mask = 0x80 >> (bit & 7);
            if (((mine[bit >> 3] ^ theirs[bit >> 3]) & mask) != 0) {
                return false;
            }
        }
        return true;
    }
}
