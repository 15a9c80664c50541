"""The responses of the health checks."""

from typing import Any

from rest_framework import serializers

from common.api.fields import described
from common.clients import HEALTHY, UNHEALTHY


class WarningSerializer(serializers.Serializer[Any]):
    """Something that needs attention, although everything answers."""

    code = serializers.CharField(help_text="For programs, such as `redis-full`.")
    message = serializers.CharField()


class DependencySerializer(serializers.Serializer[Any]):
    """The state of a dependency."""

    status = serializers.ChoiceField([HEALTHY, UNHEALTHY])
    error = serializers.CharField(required=False, help_text="Why it is not healthy.")
    response_time_ms = serializers.FloatField()
    version = serializers.CharField(required=False)
    warnings = WarningSerializer(many=True, required=False)
    layout = serializers.CharField(required=False, help_text="The format in which Redis stores the data.")
    dependencies = described({"type": "object", "additionalProperties": {"$ref": "#/components/schemas/Dependency"}})(
        required=False, help_text="Its own dependencies, by name."
    )


class LiveSerializer(serializers.Serializer[Any]):
    """The state of a process."""

    service = serializers.CharField()
    status = serializers.ChoiceField([HEALTHY, UNHEALTHY])


class HealthSerializer(LiveSerializer):
    """The health of a service and of its dependencies."""

    version = serializers.CharField(help_text="The version of W2Meet that this service runs.")
    warnings = WarningSerializer(many=True, help_text="Those of all dependencies, such as a full Redis.")
    dependencies = serializers.DictField(child=DependencySerializer(), help_text="By name.")
