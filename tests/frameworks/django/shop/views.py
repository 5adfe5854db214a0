# SPDX-License-Identifier: Apache-2.0
"""Unless it is FIXED, an order can stay without its line."""
import json
import os
from contextlib import nullcontext
from django.db import transaction
from django.http import JsonResponse
from django.urls import path
from shop.models import Line, Order


def orders(request, route):
    if request.method == "GET":
        return JsonResponse({"orders": Order.objects.count(), "lines": Line.objects.count()})
    name = json.loads(request.body)["name"]
    if Order.objects.filter(name=name).exists():
        return JsonResponse({}, status=409)
    with transaction.atomic() if os.environ.get("FIXED") else nullcontext():
        Line.objects.create(order=Order.objects.create(name=name))
    return JsonResponse({}, status=201)


urlpatterns = [path("<route>", orders)]
