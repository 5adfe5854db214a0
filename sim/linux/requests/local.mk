# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/answer.c %D%/answer.h
libsim_a_SOURCES += %D%/body_coding.c %D%/body_coding.h
libsim_a_SOURCES += %D%/conversation.c %D%/conversation.h
libsim_a_SOURCES += %D%/http_operation.c %D%/http_operation.h
libsim_a_SOURCES += %D%/reader.c %D%/reader.h
libsim_a_SOURCES += %D%/reader_http.c %D%/reader_http.h %D%/reader_mysql.c
libsim_a_SOURCES += %D%/reader_amqp.c %D%/reader_http2.c %D%/reader_mongodb.c
libsim_a_SOURCES += %D%/reader_postgres.c %D%/reader_redis.c %D%/reader_smtp.c
libsim_a_SOURCES += %D%/sql_statement.c %D%/sql_statement.h

EXTRA_DIST += %D%/README.md
