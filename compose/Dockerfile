# The images of the three services and the gateway. SERVICE is the folder of a service; the context is the root folder.

# A base without pip, documentation and translations, as one layer that all images share.
FROM python:3.14-slim-trixie AS python
RUN rm -rf /usr/local/lib/python3*/site-packages /usr/lib/python3/dist-packages /usr/share/python-wheels \
    /usr/share/doc /usr/share/info /usr/share/locale /usr/share/man

FROM scratch AS base
COPY --from=python / /
ENV PATH=/venv/bin:/usr/local/bin:/usr/local/sbin:/usr/bin:/usr/sbin:/bin:/sbin LANG=C.UTF-8
WORKDIR /app
COPY compose/healthcheck.py compose/
HEALTHCHECK --interval=2s --timeout=3s --start-period=30s --retries=3 CMD ["python", "-IS", "compose/healthcheck.py"]

FROM python:3.14-slim-trixie AS build
ARG SERVICE
WORKDIR /app
COPY ${SERVICE}/requirements.lock ${SERVICE}/
RUN --mount=type=cache,target=/root/.cache/pip \
    python -m venv --without-pip /venv \
    && python -m pip --python /venv/bin/python install --no-deps --require-hashes \
        --requirement ${SERVICE}/requirements.lock
COPY common common
COPY ${SERVICE} ${SERVICE}
RUN python -m compileall -q . \
    && STATIC_ROOT=/app/static /venv/bin/python ${SERVICE}/manage.py collectstatic --no-input \
        --ignore redoc --ignore '*.map' \
    && /venv/bin/python -m whitenoise.compress --quiet static \
    && find /venv -type d \( -name static -o -name tests \) -prune -exec rm -r {} + \
    && find /venv \( -name '*.po' -or -path '*/contrib/*.mo' \) -delete

# The gateway balances requests across the replicas of each service.
FROM base AS gateway
RUN apt-get update \
    && apt-get install --yes --no-install-recommends haproxy \
    && rm -rf /var/lib/apt/lists /var/cache/apt /var/log/*
COPY compose/haproxy.cfg compose/
ENV PORT=8000
USER haproxy
STOPSIGNAL SIGUSR1
CMD ["haproxy", "-db", "-f", "compose/haproxy.cfg"]

FROM base AS service
ARG SERVICE
ENV SERVICE=${SERVICE} STATIC_ROOT=/app/static PRODUCTION=true PORT=8000 LOG_FORMAT=json \
    PYTHONUNBUFFERED=1 PYTHONDONTWRITEBYTECODE=1
COPY --from=build /venv /venv
COPY compose/gunicorn.conf.py compose/
COPY --from=build /app .
USER 10001:10001
CMD ["sh", "-c", "exec python -m gunicorn --config compose/gunicorn.conf.py $SERVICE.wsgi"]
