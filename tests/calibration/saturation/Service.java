// SPDX-License-Identifier: GPL-3.0-or-later
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Each request replaces one of many live sessions. Every connection has a thread. */
public class Service {
    static final byte[] RESPONSE = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes();
    static final Object[] sessions = new Object[500];
    static final AtomicInteger requests = new AtomicInteger();

    static void serve(Socket connection) {
        try (connection) {
            final byte[] request = new byte[1024];
            while (connection.getInputStream().read(request) > 0) {
                final int number = requests.incrementAndGet();
                final TreeMap<String, Integer> session = new TreeMap<>();
                for (int i = 0; i < 500; i++) {
                    session.put(Integer.toString(number + i), number + i);
                }
                sessions[number % sessions.length] = session;
                connection.getOutputStream().write(RESPONSE);
            }
        } catch (IOException error) {
            System.err.println(error);
        }
    }

    public static void main(String[] arguments) throws IOException {
        try (ServerSocket listener = new ServerSocket(8080)) {
            System.out.println("listening");
            while (true) {
                final Socket connection = listener.accept();
                new Thread(() -> serve(connection)).start();
            }
        }
    }
}
