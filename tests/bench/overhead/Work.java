// SPDX-License-Identifier: Apache-2.0
// Counts random keys with streams.
import java.util.*;
import java.util.stream.*;

public class Work {
    public static void main(String[] none) {
        Random dice = new Random(1);
        long sum = 0;
        for (int round = 0; round < 10; round++) {
            Map<String, Long> counts = dice.ints(50000, 0, 9999).mapToObj(n -> "key" + n)
                .collect(Collectors.groupingBy(k -> k, TreeMap::new, Collectors.counting()));
            for (long n : counts.values()) sum += n;
        }
        System.out.println("RESULT " + sum);
    }
}
