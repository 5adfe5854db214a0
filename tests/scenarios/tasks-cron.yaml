# The checks take the times of crons from the scheduler's own code, so this scenario counts
# them. The run lasts from 13:46:40 to 13:46:48.5 UTC on Monday, 12 January 1970. The first
# six crons fire 3, 2, 1, 3, 1 and 1 times, and the others never.

title: Crons fire at their times, and at no others
duration: "8500 ms"

nodes:
  count: 1
  program: cluster

clients:
  - program: cluster-steps
    input: |
      ready
      submit range --cron '42-46/2 46 13 12 jan *' true
      submit list --cron '43,45 * * * * mon' true
      submit either --cron '44 46 13 1 * 1' true
      submit every --cron '@every 3 s' true
      submit winter --cron 'TZ=CET-1CEST,M3.5.0,M10.5.0/3 47 46 14 * * *' true
      submit summer --cron 'TZ=AEST-10AEDT,M10.1.0,M4.1.0/3 47 46 0 13 * *' true
      submit minute --cron '* 45,47 * * * *' true
      submit hour --cron '* * */2 * * *' true
      submit day --cron '* * * 1-11,13 * *' true
      submit month --cron '* * * * feb-dec *' true
      submit weekday --cron '* * * * * tue-sun' true
      submit five --cron '45 * * * *' true
      submit daily --cron @daily true

expect:
  safety: true
  criteria:
    - tasks-completed >= 11
    - tasks-submitted <= 24
