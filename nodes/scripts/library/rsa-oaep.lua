-- SPDX-License-Identifier: Apache-2.0
-- Encrypts a password for MySQL 8: RSAES-OAEP with SHA-1 (RFC 8017, section 7.1.1).
-- Its random numbers come from the seed, so it keeps nothing secret.
local bytes = require "seedbed.bytes"

local function masked(text, seed)
  local mask = ""
  for i = 0, #text // 20 do mask = mask .. bytes.hash("sha1", seed .. (">I4"):pack(i)) end
  return bytes.xor(text, mask)
end

-- Returns a * b modulo n. A number is a list of 16-bit digits, the highest first.
-- Each quotient is estimated from the highest digits, and the next round makes up for its error.
local function multiply(a, b, n)
  local function top(x) return x[1] + (x[2] + (x[3] + (x[4] + x[5] / 65536) / 65536) / 65536) / 65536 end
  local sum = {0, 0, 0, 0, 0}
  for _, digit in ipairs(a) do
    local quotient, carry, lower = math.floor((top(sum) * 65536 + digit * top(b)) / top(n)), 0, 0
    for i = #n, 1, -1 do
      carry = carry + lower + digit * b[i] - quotient * n[i]
      lower, sum[i], carry = sum[i] or 0, carry % 65536, carry // 65536
    end
    sum[1] = sum[1] + (lower + carry) * 65536
  end
  return sum
end

return function(pem, text)
  local modulus = bytes.from_base64(pem:match("KEY%-+([^-]+)")):match("\2\130..\0(.*)\2\3\1\0\1$")
  assert(modulus, "expected an RSA key of at least 2048 bits, with the exponent 65537")
  assert(#text <= #modulus - 42, "the password is too long for the server's RSA key")
  local seed, format = bytes.hash("sha1", math.random(0)), ">" .. ("I2"):rep(#modulus // 2)
  local block = masked(bytes.hash("sha1", "") .. ("\0"):rep(#modulus - 42 - #text) .. "\1" .. text, seed)
  local function digits(number) return table.move({format:unpack(number)}, 1, #number // 2, 1, {}) end
  local n, message = digits(modulus), digits("\0" .. masked(seed, block) .. block)
  local power = message
  for _ = 1, 16 do power = multiply(power, power, n) end
  return format:pack(table.unpack(multiply(power, message, n)))
end
