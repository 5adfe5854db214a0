# Needs: gunicorn curl
title: Two workers of Gunicorn keep a list through a power loss
duration: 80 s
nodes:
  count: 1
  user: www-data
  command: |
    exec gunicorn -w 2 -b 0.0.0.0 app:app
  texts:
    app.py: |
      import os
      def app(request, start):
          with open("list", "ab", 0) as file:
              file.write(request["wsgi.input"].read())
              os.fsync(file)
          start("200 OK", [])
          return [open("list", "rb").read()]
clients:
  - start: 5 s
    command: |
      set -e
      test "$(curl -fsS n1:8000 -d a)" = a
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      test "$(curl -fsS n1:8000 -d b)" = ab
