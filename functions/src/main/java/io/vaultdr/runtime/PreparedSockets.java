package io.vaultdr.runtime;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;

import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** Creates TLS sockets and prepares each before its first use. A subclass may supply the socket below TLS. */
public class PreparedSockets extends SSLSocketFactory {
    private final SSLSocketFactory sockets;
    private final Preparation preparation;

    /** Prepares a socket, which may not be connected yet. */
    @FunctionalInterface
    public interface Preparation {
        /** Sets options of {@code socket}. */
        void prepare(SSLSocket socket) throws IOException;
    }

    /** Prepares the sockets that {@code sockets} creates. */
    public PreparedSockets(SSLSocketFactory sockets, Preparation preparation) {
        this.sockets = sockets;
        this.preparation = preparation;
    }

    private Socket prepared(Socket socket) throws IOException {
        if (socket instanceof SSLSocket tls) {
            preparation.prepare(tls);
        }
        return socket;
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return sockets.getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return sockets.getSupportedCipherSuites();
    }

    @Override
    public Socket createSocket() throws IOException {
        return prepared(sockets.createSocket());
    }

    @Override
    public Socket createSocket(Socket connected, String host, int port, boolean autoClose) throws IOException {
        return prepared(sockets.createSocket(connected, host, port, autoClose));
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return prepared(sockets.createSocket(host, port));
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress from, int fromPort) throws IOException {
        return prepared(sockets.createSocket(host, port, from, fromPort));
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return prepared(sockets.createSocket(host, port));
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress from, int fromPort) throws IOException {
        return prepared(sockets.createSocket(host, port, from, fromPort));
    }
}
