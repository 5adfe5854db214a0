# States, deployments, quotas and the statistics of experiments.
# The expected answers and events are those of the manual and the .proto files.

title: "A tour of the platform: experiments"
duration: 2 h
end_when: [finished >= 1]

nodes:
  count: 1
  program: platform
  config:
    snapshot_threshold: 500
    snapshot_trailing: 0
    experiments_delay: 200 ms
    experiments_deploy_timeout: 1 s
    experiments_active_max: 1
    experiments_tenant_experiments: 2
    experiments_tenant_pipelines: 4
    experiments_tenant_collectors: 6

network: {links: delay 20us}
disk: {sync: 20 us}

clients:
  - {script_file: experiments-tour.lua, timeout: 30 s}

expect:
  safety: true
  criteria: [finished >= 1]
