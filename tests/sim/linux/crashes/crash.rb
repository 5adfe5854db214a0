# SPDX-License-Identifier: Apache-2.0
# Dies of an exception in a library.
require 'time'

def parse
  Time.iso8601("order-#{rand(99)}")
end

parse
