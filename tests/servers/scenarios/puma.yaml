# Needs: puma ruby-rack curl
title: Two workers of Puma keep a list through a power loss
duration: 80 s
nodes:
  count: 1
  user: www-data
  command: |
    exec puma -w 2 -e production
  texts:
    config.ru: |
      run ->(env) {
        File.open("list", "a") { |file| file.write(env["rack.input"].read); file.fsync }
        [200, {}, [File.read("list")]]
      }
clients:
  - start: 5 s
    command: |
      set -e
      test "$(curl -fsS n1:9292 -d a)" = a
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      test "$(curl -fsS n1:9292 -d b)" = ab
