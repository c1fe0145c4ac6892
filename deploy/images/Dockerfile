# One image for all containers of the cluster. `docker compose up` builds it.
# `--target simulated` builds another image, of a simulated cluster; see docs/test/ci.md.
# Without access to an image registry, create the base images with deploy/images/base.
ARG SDK=mcr.microsoft.com/dotnet/sdk:11.0
ARG DEBIAN=debian:bookworm-slim

# Separates the commit from the sources, so that a commit that changes none of them compiles nothing.
# This stage has the libraries of the final image, so it can tell whether this machine's executables will start there.
FROM ${DEBIAN} AS context
COPY . /src
RUN cd /src && deploy/images/drop-foreign-bundle artifacts/bundle \
  && mkdir -p artifacts/bundle && deploy/bundle/record-commit artifacts/bundle \
  && touch artifacts/bundle/mk.commit && mv artifacts/bundle/mk.commit / && rm -rf .git

# The executables. They are compiled here, unless this machine has done that since the last change.
FROM ${SDK} AS build
COPY --from=context /src /src
RUN /src/mk --version && rm -f /src/artifacts/bundle/*.pdb /src/artifacts/bundle/*.xml \
  && /src/deploy/images/runtime /src/artifacts/bundle /out \
  && find /src/artifacts/bundle /src/deploy/images/simulated /out ! -perm -o=r -exec chmod a+rX {} +

# A simulated cluster, for any user and without privileges. It writes only to the volume.
FROM ${DEBIAN} AS simulated
RUN dpkg --status ca-certificates libssl3 tzdata >/dev/null 2>&1 \
  || { apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates libssl3 tzdata && rm -rf /var/lib/apt/lists; }
RUN mkdir -m 1777 /var/lib/mk
COPY --from=build /out /usr/share/dotnet
COPY --from=build /src/artifacts/bundle /src/deploy/images/simulated /opt/mk/bin/
COPY --from=context /mk.commit /opt/mk/bin/
ENV DOTNET_ROOT=/usr/share/dotnet PATH=/opt/mk/bin:/usr/sbin:/usr/bin HOME=/var/lib/mk TMPDIR=/var/lib/mk \
  MK_STATE=/var/lib/mk/cluster KUBECONFIG=/var/lib/mk/kubeconfig MK_TESTING_PUBLISH_PORT=6443
USER 65532:65532
VOLUME /var/lib/mk
EXPOSE 6443
HEALTHCHECK --interval=5s --timeout=30s --start-period=5m CMD ["mk", "get", "--raw", "/readyz"]
ENTRYPOINT ["simulated"]

FROM ${DEBIAN} AS system
COPY deploy/images/system deploy/images/packages /mk/
RUN /mk/system /out

FROM scratch
COPY --from=system /out /
COPY --from=build /out /usr/share/dotnet
COPY --from=build /src/artifacts/bundle /opt/mk/bin
COPY --from=context /mk.commit /opt/mk/bin/
COPY deploy/compose /opt/mk/compose
ENV DOTNET_ROOT=/usr/share/dotnet PATH=/opt/mk/bin:/opt/mk/compose:/usr/sbin:/usr/bin
