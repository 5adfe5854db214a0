# SPDX-License-Identifier: Apache-2.0
from django.db import models


class Order(models.Model):
    name = models.CharField(max_length=40, unique=True)
    extra = models.JSONField(null=True)


class Line(models.Model):
    order = models.ForeignKey(Order, models.CASCADE)
