# The probe as a Docker container, whose image is built here from the verified files.

# Also the name of its volume and its images.
container=mailscout-probe
# The old container has this name until the new one has connected.
previous=mailscout-probe-previous

exists() { docker "$1" inspect "$2" >/dev/null 2>&1; }
quietly() { "$@" >/dev/null; }

build_image() {
  echo 'Building the image.'
  # The container trusts the same authorities as its host.
  cat /etc/ssl/certs/ca-certificates.crt /etc/pki/tls/certs/ca-bundle.crt /etc/ssl/ca-bundle.pem \
    >"$release/host-ca.crt" 2>/dev/null || true
  cat >"$release/Dockerfile" <<END
FROM $base_image
COPY . $prefix/current
RUN install -d -o 1000 -g 1000 -m 0700 /data && ln -s $prefix/current/bin/mailscout /usr/local/bin/
ENV DATA_DIR=/data NODE_EXTRA_CA_CERTS=$prefix/current/host-ca.crt
USER 1000:1000
HEALTHCHECK --timeout=10s --start-period=60s CMD ["mailscout", "health"]
CMD ["mailscout", "probe"]
END
  # A tag of its own, so that removing it never takes an image from another run.
  image=$container:$version-${stage##*.}
  quietly docker build --quiet --force-rm --tag "$image" "$release" ||
    fail "The image cannot be built. If this host cannot pull $base_image, add --base-image IMAGE."
}

# The old container's settings, then the new ones. The last value of a name counts.
write_settings() {
  old=$(docker container inspect --format '{{range .Config.Env}}{{println .}}{{end}}' $container 2>/dev/null) || true
  links=$(printf '%s\n' "$old" | grep '^MAILSCOUT_COORDINATORS=') || true
  case $links in
    *"$link"*) ;;
    *) [ -n "$links" ] && [ -z "$probe_id" ] || links=MAILSCOUT_COORDINATORS=$link ;;
  esac
  printf '%s\n' "$old" "$links" "$settings" |
    awk -F= 'NF > 1 { last[$1] = $0 } END { for (name in last) print last[name] }' >"$stage/settings"
}

run_container() {
  docker run --read-only --cap-drop ALL --security-opt no-new-privileges \
    --env-file "$stage/settings" --volume $container:/data "$@"
}
run_step() { run_container --rm --env MAILSCOUT_ENROLMENT_TOKEN "$image" mailscout "$@"; }

start_container() {
  # An inbox can be switched on centrally at any time, and Docker cannot publish a port later.
  if run_container --rm --publish 25:25 "$image" true 2>/dev/null; then
    set -- --publish 25:25
  else
    echo 'Port 25 of this host is not available, so this probe cannot have its own inbox.'
  fi
  quietly run_container --detach --name $container --restart unless-stopped --stop-timeout 25 \
    --log-driver local --sysctl net.ipv4.ip_unprivileged_port_start=0 "$@" "$image"
}

remove_container() {
  its_image=$(docker container inspect --format '{{.Config.Image}}' "$1" 2>/dev/null) || return 0
  quietly docker rm --force "$1"
  [ "$its_image" = "$image" ] || quietly docker rmi "$its_image" 2>/dev/null || true
}

return_to_previous() {
  remove_container $container
  run_step restore-data
  docker rename $previous $container
  quietly docker start $container
}

# After a killed run: a new container that has connected may hold results by now, and stays.
finish_interrupted_switch() {
  created=$(docker container inspect --format '{{.Created}}' $container 2>/dev/null) || true
  if [ -n "$created" ] && docker exec $container mailscout await-link "$created"; then
    remove_container $previous
  else
    return_to_previous
  fi
}

switch_container() {
  if exists container $container; then
    quietly docker stop $container
    if ! run_step save-data; then
      quietly docker start $container
      fail 'The data cannot be copied. The old version is running again.'
    fi
    docker rename $container $previous
  fi
  if start_container &&
    docker exec $container mailscout await-link "$(docker container inspect --format '{{.Created}}' $container)"; then
    remove_container $previous
    run_step forget-saved-data
    return
  fi
  docker logs --tail 10 $container || true
  exists container $previous || fail "The probe is enrolled, but did not connect. See: docker logs $container"
  return_to_previous
  fail 'The new version did not connect. The old version is running again.'
}

clean_up_container() {
  rm -rf "$stage"
  [ "$is_volume_needed" = yes ] || quietly docker volume rm --force $container
  docker ps --all --format '{{.Image}}' | grep -qxF "$image" || quietly docker rmi "$image"
}

set_up_container() {
  quietly docker info 2>/dev/null || fail 'Docker is not running.'
  # It reads no file outside the home folders, and cannot start a container with no-new-privileges.
  case $(docker info --format '{{.DockerRootDir}}' 2>/dev/null) in
    /var/snap/*) fail "Docker is a snap here, which cannot run the probe's sandbox." \
      'Remove --container from the command, or install Docker from apt instead of the snap.' ;;
  esac
  if is_root && has flock; then take_lock; fi
  if exists volume $container; then is_volume_needed=yes; else is_volume_needed=no; fi
  [ -n "$probe_id" ] || [ $is_volume_needed = yes ] ||
    fail "This host has no container $container to upgrade. Use the command from Add probe or Re-enroll."
  make_stage "${TMPDIR:-/var/tmp}"
  get_archive
  docker cp $container:$prefix/current/bin/node "$stage/node" >/dev/null 2>&1 || true
  get_node
  build_image
  trap clean_up_container EXIT
  : >"$stage/settings"
  if exists container $previous; then finish_interrupted_switch; fi
  write_settings
  run_step prepare "$probe_id"
  is_volume_needed=yes

  echo 'Starting the probe, and waiting until it connects.'
  # From here on, a closed terminal must neither end a command nor make it fail.
  trap '' HUP INT PIPE
  switch_container >"$stage/log" 2>&1 &
  wait $! || { cat "$stage/log" >&2 && exit 1; }
  cat "$stage/log"
  docker exec $container mailscout verdict
}
