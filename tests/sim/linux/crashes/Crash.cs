// SPDX-License-Identifier: Apache-2.0
// Dies of an exception in a library.
namespace Shop;

class Crash {
    static int Parse() => int.Parse("order-" + System.Environment.ProcessId);
    static int Main() => Parse();
}
