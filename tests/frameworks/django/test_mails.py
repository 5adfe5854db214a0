# SPDX-License-Identifier: Apache-2.0
"""The only mistake is that /remind can send its mail twice."""
from secrets import token_urlsafe
import celery
from django import db, http, test, urls
from django.core.mail import send_mail
from shop.models import Order

jobs = celery.Celery(task_always_eager=True, task_eager_propagates=True)


@jobs.task(autoretry_for=[db.Error])
def job() -> None:
    Order.objects.filter(name="migrated").update(name="paid")


def view(request: http.HttpRequest, route: str) -> http.HttpResponse:
    if route == "eager" or Order.objects.filter(name="paid").exists():
        send_mail("Hello", token_urlsafe(), None, ["a@example.com"])
        job.delay() if route == "eager" else Order.objects.update(name="reminded")
    return http.JsonResponse({})


urlpatterns = [urls.path("<route>", view)]


@test.override_settings(ROOT_URLCONF=__name__, ADMINS=[("", "admin@example.com")])
class Mails(test.TestCase):
    def test_routes(self) -> None:
        for route, name in ("/eager", "paid"), ("/remind", "reminded"):
            self.client.post(route)
            self.assertEqual(Order.objects.get().name, name)
