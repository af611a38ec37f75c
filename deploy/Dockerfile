# By default, the image sets up the database and runs all processes. Its files belong to root; it runs unprivileged.
FROM python:3.15-slim-trixie AS python
# GnuPG encrypts to partners' legacy PGP keys, and needs its agent to sign. libpq5 and libreadline bring the
# libraries that the PostgreSQL programs need.
RUN apt-get update \
    && apt-get install -y --no-install-recommends gpg gpg-agent libpq5 libreadline8t64 liblz4-1 \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/*
# The base image has no bytecode, and an unprivileged process cannot write it.
RUN python3 -m compileall -q -x site-packages /usr/local/lib/python3.15

# Backups need the programs of the server's major version, which compose.yml sets. Debian has only an older one.
FROM postgres:18-trixie AS postgres
RUN mkdir -p /client/bin /client/lib && cd /usr/lib/postgresql/18/bin && cp pg_dump pg_restore psql /client/bin/ \
    && cp -L /usr/lib/*/libpq.so.5 /client/lib/

FROM python AS build
COPY requirements/base.txt requirements/build.txt /tmp/
RUN python3 -m venv --without-pip /opt/venv \
    && pip --python /opt/venv install --no-cache-dir --only-binary :all: --require-hashes -r /tmp/base.txt \
    # Translation sources and phone geolocation data are unused, and a fifth of the packages' size.
    && find /opt/venv -name '*.po' -delete \
    && rm -r /opt/venv/lib/python3*/site-packages/phonenumbers/geodata \
    && python3 -m venv --without-pip /opt/builder \
    && pip --python /opt/builder install --no-cache-dir --only-binary :all: --require-hashes -r /tmp/build.txt
WORKDIR /source
COPY . .
# pip also compiles the bytecode, which halves the startup time, and which processes cannot write at run time.
RUN /opt/builder/bin/hatchling build --target wheel \
    && pip --python /opt/venv install --no-index --no-deps dist/*.whl

FROM python
COPY --from=postgres /client /usr/local
RUN ldconfig && pg_dump --version && pg_restore --version && psql --version \
    && echo 'exports:*:10001:10001::/nonexistent:/usr/sbin/nologin' >>/etc/passwd \
    && echo 'exports:*:10001:' >>/etc/group \
    && install -d -m 0700 -o exports -g exports /spool /scratch /backups
COPY --from=build /opt/venv /opt/venv
# /app is the place for modules of your own, such as a policy. `python manage.py` works there as in a clone.
COPY manage.py /app/
RUN chmod -R a+rX /app
WORKDIR /app
ENV PATH=/opt/venv/bin:$PATH PYTHONPATH=/app PYTHONUNBUFFERED=1 PYTHONDONTWRITEBYTECODE=1 \
    WEB_BIND=0.0.0.0:8000 EXPORT_SPOOL_DIR=/spool TMPDIR=/scratch BACKUP_DIR=/backups
USER 10001
VOLUME /spool /scratch /backups
EXPOSE 8000
HEALTHCHECK --interval=10s --timeout=5s --start-period=120s \
    CMD ["python", "-c", "from urllib.request import urlopen; urlopen('http://127.0.0.1:8000/healthz/live', timeout=4)"]
# A killed process can leave an upload in /scratch.
CMD ["sh", "-c", "find /scratch -mindepth 1 -delete; contact-exports setup && exec contact-exports serve"]
