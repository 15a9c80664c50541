"""The responses of the health checks."""

from typing import Any

from drf_spectacular.utils import extend_schema_field
from rest_framework import serializers

from common.api.serializers import ServiceSerializer
from common.monitoring.health import HEALTHY, UNHEALTHY, HealthReport


class WarningSerializer(ServiceSerializer):
    """A condition that needs attention, although the service is healthy."""

    code = serializers.CharField(help_text="Machine-readable, such as `redis-full`.")
    message = serializers.CharField()


@extend_schema_field({"type": "object", "additionalProperties": {"$ref": "#/components/schemas/Dependency"}})
class NestedDependenciesField(serializers.JSONField):
    """The dependencies of a dependency. A serializer cannot nest itself, so the schema is written by hand."""


class DependencySerializer(ServiceSerializer):
    """The health of a dependency."""

    status = serializers.ChoiceField([HEALTHY, UNHEALTHY])
    code = serializers.CharField(required=False, help_text="The kind of `error`, such as `unavailable`.")
    error = serializers.CharField(required=False, help_text="Why it is not healthy.")
    response_time_ms = serializers.FloatField()
    version = serializers.CharField(required=False)
    warnings = WarningSerializer(many=True, required=False)
    layout = serializers.CharField(required=False, help_text="The format in which Redis stores the data.")
    dependencies = NestedDependenciesField(required=False, help_text="Its own dependencies, by name.")


class LiveSerializer(ServiceSerializer):
    """The state of a process."""

    service = serializers.CharField()
    status = serializers.ChoiceField([HEALTHY, UNHEALTHY])


class HealthSerializer(LiveSerializer):
    """The health of a service and of its dependencies."""

    version = serializers.CharField(help_text="The version of W2Meet that this service runs.")
    warnings = WarningSerializer(many=True, help_text="The warnings of all dependencies, such as a full Redis.")
    dependencies = serializers.DictField(child=DependencySerializer(), help_text="By name.")

    def to_representation(self, instance: HealthReport) -> dict[str, Any]:
        """Pass on what other services have reported unchanged: they may run another release, with other fields."""
        return {
            "service": instance.service,
            "version": instance.version,
            "status": instance.status,
            "warnings": instance.warnings,
            "dependencies": instance.dependencies,
        }
