package io.matriarch.dcs.library;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** The protocol of {@link CasServer}: each message is a list of ASCII texts. */
final class CasConnection {
    final Socket socket;
    private final DataInputStream in;

    CasConnection(Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        this.socket = socket;
        this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    void send(List<String> message) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(message.size());
        for (String text : message) {
            out.writeInt(text.length());
            out.write(text.getBytes(US_ASCII));
        }
        bytes.writeTo(socket.getOutputStream());
    }

    List<String> receive() throws IOException {
        List<String> message = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            byte[] text = new byte[in.readInt()];
            in.readFully(text);
            message.add(new String(text, US_ASCII));
        }
        return message;
    }
}
