-- SPDX-License-Identifier: Apache-2.0
-- Sets the clock to chosen dates, and reads the next time of crons. All dates are in UTC.
local cluster = require "cluster"
local expect = require "expect"
local wire = require "tasks_wire"

local like, SECOND = expect.like, duration("1 s")
local BERLIN, SYDNEY = "TZ=CET-1CEST,M3.5.0,M10.5.0/3 ", "TZ=AEST-10AEDT,M10.1.0,M4.1.0/3 "

-- Returns the seconds since 1970 of a date before 2100.
local function seconds(date)
  local year, month, day, hour, minute, second = date:match("(%d+)-(%d+)-(%d+) ?(%d*):?(%d*):?(%d*)")
  local leap_days = (year - (month + 0 <= 2 and 1969 or 1968)) // 4
  local before = ({0, 31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334})[month + 0]
  local days = (year - 1970) * 365 + leap_days + before + day - 1
  return ((days * 24 + ("0" .. hour)) * 60 + ("0" .. minute)) * 60 + ("0" .. second)
end

wire.ready()
local clock_ahead = cluster.task((cluster.submit("true"))).submitted - now()

local function set_clock(date)
  repeat
    local left = seconds(date) * SECOND + SECOND // 10 - (now() + clock_ahead)
    local step = math.min(left, duration("30 d"))
    fault{kind = "clock-step", nodes = 1, amount = step .. " ns"}
    clock_ahead = clock_ahead + step
  until step == left
end

local function at(date, crons, zone)
  set_clock(date)
  for cron, wanted in pairs(crons) do
    local id = cluster.submit{command = {"true"}, cron = cron, zone = zone}
    like(cluster.task(id).fire, seconds(wanted) * SECOND, cron)
    cluster.cancel(id)
    count("crons")
  end
end

-- A Wednesday.
at("1971-01-13 10:20:30", {
  ["* * * * * *"] = "1971-01-13 10:20:31", ["30 * * * * *"] = "1971-01-13 10:21:30",
  [" *  *\t* * * "] = "1971-01-13 10:21", ["5-25/10,59 * * * *"] = "1971-01-13 10:25",
  ["3/8 * * * *"] = "1971-01-13 10:27", ["*/60 */5 * * *"] = "1971-01-13 15:00",
  ["59 59 23 31 DEC *"] = "1971-12-31 23:59:59", ["0 0 29 feb *"] = "1972-02-29",
  ["0 0 20 * fri"] = "1971-01-15", ["0 0 14 * fri"] = "1971-01-14", ["0 0 */2 * thu"] = "1971-01-21",
  ["0 0 15 * */7"] = "1971-08-15", ["0 0 * * 7"] = "1971-01-17", ["0 0 * * sat-sun"] = "1971-01-16",
  ["0 0 * * mon-sun"] = "1971-01-14", ["0 0 * * mon/6"] = "1971-01-18", ["0 0 * * mon/5"] = "1971-01-16",
  ["0 0 * jan 1-2"] = "1971-01-18", ["@hourly"] = "1971-01-13 11:00", ["@weekly"] = "1971-01-17",
  ["@annually"] = "1972-01-01", ["@every 2 h"] = "1971-01-13 12:00", ["@every 366 d"] = "1972-01-03",
  ["TZ=UTC @daily"] = "1971-01-14", ["TZ=<+0545>-5:45:10 @daily"] = "1971-01-13 18:14:50",
  ["TZ=XYZ+24 0 12 12 * *"] = "1971-01-13 12:00", [BERLIN .. "@monthly"] = "1971-01-31 23:00",
  [SYDNEY .. "@daily"] = "1971-01-13 13:00", [SYDNEY .. "0 0 1 7 *"] = "1971-06-30 14:00",
  ["TZ=AAA0BBB-2,J60/0,300 0 1 1 3 *"] = "1971-03-01", ["TZ=AAA0BBB,M2.2.3/-1,J365 30 23 9 2 *"] = "1971-02-09 23:00"})
-- Berlin skips from 2:00 to 3:00, and later shows that hour twice.
at("1971-03-28 00:45", {[BERLIN .. "30 2 * * *"] = "1971-03-28 01:00", [BERLIN .. "30 * * * *"] = "1971-03-28 01:30",
                        [BERLIN .. "*/10 2 * * *"] = "1971-03-29", [BERLIN .. "30 3 * * *"] = "1971-03-28 01:30"})
at("1971-03-28 00:59:59", {[BERLIN .. "30 2 * * *"] = "1971-03-28 01:00"})
at("1971-03-28 01:00", {[BERLIN .. "30 2 * * *"] = "1971-03-29 00:30"})
for _, date in ipairs{"1971-10-31 00:45", "1971-10-31 01:10"} do
  at(date, {[BERLIN .. "30 2 * * *"] = "1971-11-01 01:30", [BERLIN .. "30 * * * *"] = "1971-10-31 01:30",
            [BERLIN .. "0 3 * * *"] = "1971-10-31 02:00"})
end
-- J does not count 29 February. A zone may also list its changes.
at("1972-01-01", {["TZ=AAA0BBB,J60,J300 30 2 1 3 *"] = "1972-03-01 02:00",
                  ["TZ=AAA0BBB,J59,J300 30 2 28 2 *"] = "1972-02-28 02:00",
                  ["TZ=AAA0BBB,59,0 30 2 29 2 *"] = "1972-02-29 02:00",
                  ["TZ=AAA0BBB,M2.5.3,J300 30 2 23 2 *"] = "1972-02-23 02:00"})
at("1972-01-02", {["0 12 * 1 *"] = "1972-01-02 11:00", ["0 12 * 2 *"] = "1972-02-01 14:00",
                  ["0 12 * 3 *"] = "1972-03-01 12:00"},
   {rule = "UTC", ends = {seconds("1972-02-01"), seconds("1972-03-01")}, offsets = {3600, -7200}})

for words, crons in pairs{
  ["five fields"] = {"* * * *", "* * * * * * *", "@often"}, seconds = {"60 * * * * *"},
  minutes = {"1,5-3 * * * *", "5-0 * * * *", "*/0 * * * *", "*/61 * * * *", "1, * * * *", "0- * * * *", "1x * * * *",
             "4294967297 * * * *"},
  hours = {"* 24 * * *"}, days = {"* * 0 * *"}, months = {"* * * 13 *"}, weekdays = {"* * * * 8"},
  ["no such date"] = {"0 0 30 2 *"}, duration = {"@every 99 ms", "@every 367 d", "@every x"}} do
  for _, cron in ipairs(crons) do wire.refuses(words, {cron = cron}) end
end
for rule in ([[AB0 ABC ABC25 <ABC:0 ABC1:60 ABC1:0:60 ABC0DEF ABC0D,1,2 ABC0DEF,1 ABC0DEF,1,2x ABC0DEF,J0,2
               ABC0DEF,366,2 ABC0DEF,M13.1.0,2 ABC0DEF,M1.6.0,2 ABC0DEF,M1.1.7,2 ABC0DEF,M1.1,2
               ABC0DEF,1/168,2]]):gmatch("%S+") do
  wire.refuses("as a rule", {cron = "@daily", zone = {rule = rule}})
end
for _, zone in ipairs{{ends = {1}}, {ends = {5, 5}, offsets = {0, 0}}, {ends = {-1}, offsets = {0}},
                      {ends = {1}, offsets = {-93601}}} do
  zone.rule = "UTC"
  wire.refuses("as a rule", {cron = "@daily", zone = zone})
end
wire.refuses("no time zone", {cron = "@every 1 s", zone = {rule = "UTC"}})

-- The clock jumps over three times.
local function fired(id)
  local times = {}
  for _, task in ipairs(cluster.tasks()) do
    if task.recurring == id then times[#times + 1] = task.fire // SECOND - seconds("1972-01-02") end
  end
  return times
end
local crons = {}
for _, missed in ipairs{"once", "skip", "all"} do
  crons[missed] = cluster.submit{command = {"true"}, cron = "TZ=UTC @hourly", missed = missed}
end
local near = cluster.submit{command = {"true"}, cron = "0 2 * * *"}
local far = cluster.submit{command = {"true"}, cron = "20 3 * * *"}
set_clock("1972-01-02 03:30")
cluster.tasks()
sleep("20 ms")
like({fired(crons.once), fired(crons.skip), fired(crons.all)}, {{3600}, {}, {3600, 7200, 10800}})
-- It goes back. Only a single time within 3 hours does not come again.
set_clock("1972-01-02 00:10")
eventually("12 s", function() like(cluster.task(crons.all).fire // SECOND, seconds("1972-01-02 01:00")) end, "1 s")
like({cluster.task(near).fire // SECOND, cluster.task(far).fire // SECOND},
     {seconds("1972-01-03 02:00"), seconds("1972-01-02 03:20")})
