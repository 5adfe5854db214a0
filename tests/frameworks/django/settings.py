# SPDX-License-Identifier: Apache-2.0
import os

SECRET_KEY, ROOT_URLCONF, INSTALLED_APPS = "test", "shop.views", ["shop"]
DEFAULT_AUTO_FIELD, USE_I18N = "django.db.models.AutoField", False
REST_FRAMEWORK = {"UNAUTHENTICATED_USER": None, "DEFAULT_AUTHENTICATION_CLASSES": []}
DATABASES = {"default": {"ENGINE": "django.db.backends." + os.environ.get("ENGINE", "postgresql"),
                         "HOST": "db", "NAME": "postgres", "USER": "postgres"}}
if os.environ.get("ENGINE") == "mysql":
    __import__("pymysql").install_as_MySQLdb()
