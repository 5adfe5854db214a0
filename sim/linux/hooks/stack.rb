# SPDX-License-Identifier: Apache-2.0
# frozen_string_literal: true

# Writes the stack of the fiber that has just sent.
frames = caller_locations.select(&:absolute_path)
# A function in C has the place of its caller.
frames = frames.chunk { |one| [one.absolute_path, one.lineno] }
text = frames.map { |place, same| "#{place.join("\t")}\t#{same.last.base_label}\n" }
IO.new(2, autoclose: false).syswrite(text.join)
