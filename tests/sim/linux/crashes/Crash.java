// SPDX-License-Identifier: Apache-2.0
// Logs one exception, and dies of another.
public class Crash {
    static void parse() { Integer.parseInt("order-" + System.nanoTime()); }

    public static void main(String[] words) {
        new IllegalStateException("only logged").printStackTrace();
        try {
            parse();
        } catch (Exception cause) {
            throw new RuntimeException("cannot start", cause);
        }
    }
}
