import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.zip.CRC32;

/**
 * An HTTP service whose event loop reads all new orders, and then writes the oldest one's invoice.
 *
 * A waiting order keeps 64 kB of small objects alive, and an invoice leaves 384 kB of garbage. The
 * environment variable QUEUE_LIMIT is the number of orders that may wait. Further ones get a 503.
 */
class OrderService {
    record Price(int cents) {}
    record Item(int product, Price price) {}
    record Order(SocketChannel caller, List<Item> items) {}

    static final int ITEMS = 1500;
    static final int INVOICE_BYTES = 384 * 1024;
    static final int QUEUE_LIMIT = Integer.parseInt(System.getenv("QUEUE_LIMIT"));

    static final Queue<Order> queue = new ArrayDeque<>();
    static final ByteBuffer request = ByteBuffer.allocate(4096);

    static List<Item> readItems() {
        var items = new ArrayList<Item>(ITEMS);
        for (int product = 0; product < ITEMS; product++) {
            items.add(new Item(product, new Price(product % 100)));
        }
        return items;
    }

    /** Returns the invoice's checksum. */
    static long writeInvoice(List<Item> items) {
        var invoice = ByteBuffer.allocate(INVOICE_BYTES);
        for (Item item : items) {
            invoice.putInt(item.product()).putInt(item.price().cents());
        }
        var checksum = new CRC32();
        checksum.update(invoice.flip());
        return checksum.getValue();
    }

    static void respond(SocketChannel caller, String status, String body) {
        var response = "HTTP/1.1 " + status + "\r\nConnection: close\r\nContent-Length: " + body.length();
        try (caller) {
            caller.write(ByteBuffer.wrap((response + "\r\n\r\n" + body).getBytes()));
        } catch (IOException callerHasLeft) {
            // Nobody waits for the response.
        }
    }

    static void admit(SocketChannel caller) throws IOException {
        try {
            caller.read(request.clear());
        } catch (IOException callerHasLeft) {
            caller.close();
            return;
        }
        if (queue.size() < QUEUE_LIMIT) {
            queue.add(new Order(caller, readItems()));
        } else {
            respond(caller, "503 Service Unavailable", "");
        }
    }

    public static void main(String[] arguments) throws IOException {
        for (int round = 0; round < 100; round++) {
            writeInvoice(readItems()); // lets the JIT compiler run before the first request
        }
        var listener = ServerSocketChannel.open().bind(new InetSocketAddress(8080), 4096);
        System.out.println("listening");
        while (true) {
            listener.configureBlocking(queue.isEmpty());
            SocketChannel caller = listener.accept();
            if (caller != null) {
                admit(caller);
            } else {
                Order order = queue.remove();
                respond(order.caller(), "200 OK", Long.toString(writeInvoice(order.items())));
            }
        }
    }
}
