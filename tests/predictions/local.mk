# SPDX-License-Identifier: Apache-2.0
SLOW_TESTS += %D%/test_predictions.sh
EXTRA_DIST += %D%/README.md %D%/cases.txt %D%/client.lua %D%/live.sh %D%/live.txt \
	%D%/predict.py %D%/predictions.gp %D%/rates.py
check_PROGRAMS += %D%/load %D%/wire
%C%_load_LDADD =
%C%_wire_LDADD =

.PHONY: predictions
predictions: all %D%/wire
	$(srcdir)/%D%/predict.py --live 3 --out out/predictions $(PREDICT)
