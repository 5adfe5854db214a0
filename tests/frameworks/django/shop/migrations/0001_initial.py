# SPDX-License-Identifier: Apache-2.0
from django.db import migrations
from shop.models import Line, Order


def fill(apps, editor):
    Line.objects.create(order=Order.objects.create(name="migrated", extra={"a": "%s '\\"}))


class Migration(migrations.Migration):
    atomic = False
    operations = [migrations.CreateModel(model.__name__, [(one.name, one.clone()) for one in model._meta.fields])
                  for model in (Order, Line)] + [migrations.RunPython(fill)]
