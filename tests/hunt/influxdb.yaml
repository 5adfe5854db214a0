# Needs: influxdb
title: InfluxDB keeps the points that it has acknowledged, and not those that it has deleted
duration: 100 s
nodes:
  count: 1
  command: |
    [ -d data ] || [ $AGE = new ] || (sleep 1.8; sync) &
    exec influxd -config /dev/null
  variables:
    AGE: {choose: [new, old]} # On an old server, Linux has written back the files of the first start.
    INFLUXDB_META_DIR: meta
    INFLUXDB_DATA_DIR: data
    INFLUXDB_DATA_WAL_DIR: wal
    INFLUXDB_REPORTING_DISABLED: true
    INFLUXDB_HTTP_LOG_ENABLED: false
    INFLUXDB_DATA_QUERY_LOG_ENABLED: false
    INFLUXDB_MONITOR_STORE_ENABLED: false
    INFLUXDB_DATA_INDEX_VERSION: {choose: [inmem, tsi1]}
    INFLUXDB_DATA_WAL_FSYNC_DELAY: {choose: [0s, 20ms]}
    INFLUXDB_DATA_CACHE_SNAPSHOT_MEMORY_SIZE: {choose: [100, 2000, 26214400]}
    INFLUXDB_DATA_CACHE_SNAPSHOT_WRITE_COLD_DURATION: {choose: [1s, 10m]}
    INFLUXDB_DATA_COMPACT_FULL_WRITE_COLD_DURATION: {choose: [2s, 4h]}
    INFLUXDB_DATA_MAX_INDEX_LOG_FILE_SIZE: {choose: [100, 1048576]}
  restart: 300 ms
  log: {ready: Listening for signals}
network: {links: delay 1ms 500us loss 0.1%}
clients:
  - count: 3 # Each has a measurement of its own.
    start: 1 s
    timeout: 10 s
    config:
      finish: 22 s
      think: {choose: [10..100 ms, 50..400 ms]}
      series: {choose: [2, 20]}
      weeks: {choose: [1, 2]} # A shard holds a week.
      deletions: {choose: [0%, 5%, 20%]}
    script: |
      local http, owned, name = require "http", require "owned" (), "m" .. me.id
      local function post(path, body)
        local answer = http.post("n1:8086", path .. "?db=test&epoch=h&precision=h", body,
                                 {headers = {["Content-Type"] = "application/x-www-form-urlencoded"}})
        local result = answer.json and answer.json.results and answer.json.results[1] or {}
        if answer.status >= 300 or result.error then error("timeout: " .. answer.body:gsub("failed:", ""), 0) end
        return result
      end
      local function query(text) return post("/query", "q=" .. text:gsub("[ =]", {[" "] = "+", ["="] = "%3D"})) end
      local function points()
        local found = {}
        for _, series in ipairs(query("SELECT value FROM " .. name .. " GROUP BY *").series or {}) do
          for _, point in ipairs(series.values) do found[series.tags.host .. "/" .. point[1]] = point[2] end
        end
        return found
      end
      local hours = {1, 2, 3, config.weeks * 168 - 160}
      local function keys(first, last, some)
        local list = {}
        for host = first, last do
          for _, hour in ipairs(some) do table.insert(list, host .. "/" .. hour) end
        end
        return list
      end
      local function write(host, hour) post("/write", ("%s,host=%d value=%di %d"):format(name, host, now(), hour)) end
      eventually("10 s", function() query("CREATE DATABASE test") end, "200 ms")
      while now() < duration(config.finish) do
        local host, hour = math.random(config.series), choose(hours)
        if chance(config.deletions) then
          local deletion = choose{
            {keys(host, host, {hour}), ("DELETE FROM %s WHERE host = '%d' AND time = %dh"):format(name, host, hour)},
            {keys(host, host, hours), ("DROP SERIES FROM %s WHERE host = '%d'"):format(name, host)},
            {keys(1, config.series, hours), "DROP MEASUREMENT " .. name}}
          owned.change(deletion[1], false, query, deletion[2])
        else
          owned.change(keys(host, host, {hour}), now(), write, host, hour)
        end
        local good, found = pcall(chance("30%") and points or error)
        if good then owned.check(found) end
        sleep(config.think)
      end
      owned.check(eventually("30 s", points, "500 ms"))
      eventually("30 s", function() write(1, 1) end, "500 ms")
faults: {start: 2 s, stop: 18 s, nemesis: [all]}
end_when: [clients]
