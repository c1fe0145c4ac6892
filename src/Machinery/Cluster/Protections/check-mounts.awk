# Checks that a container, which has been created but not started, cannot write to its read-only volumes.
# Arguments: its OCI configuration, the mountinfo of the node, and its own mountinfo. Lines are cut off after 32,768 bytes.
# The exit code is 1 if the check fails, and 3 if the mount table is too large to check.
#
# Runtimes mount a volume, look up its path again, and make what they find read-only. With links, a pod can make that another mount.
# So mounts are compared by what they show, a device and a path on it, and not by where they are.

BEGIN { FS = "[ ]" }

FILENAME == ARGV[1] { read_config($0); next }

# A pod can make the paths of its mounts arbitrarily long. Such a mount is not kept in memory, and its container is refused.
FILENAME == ARGV[2] && length($4) > 20000 { next }
FILENAME == ARGV[3] && (length($0) >= 32768 || (size += length($0)) > 8000000) { is_too_large = 1; exit }

{
  shows = $3 ($4 == "/" ? "" : $4)
  sub(/\/\/deleted$/, "", shows)
}

FILENAME == ARGV[2] {
  if ($5 == "/" && top == "") top = $1
  mounted_on[$2, $5] = $1
  shown_by[$1] = shows
  place_of[$1] = $5
  next
}

{
  found[shows]++
  if ($6 !~ /^ro/) writable[shows] = 1
  if ($5 ~ /^\/(proc|sys)(\/|$)/) misplaced[shows] = 1
}

END {
  if (can_remount) exit 0
  for (i in sources) {
    if (!(content(sources[i]) in found)) sources[i] = real_path(sources[i])
    # The container sees the files of all pods, and copies of its own mounts.
    if (is_inside(ARGV[1], sources[i])) exit 0
    shows = content(sources[i])
    wanted[shows]++
    if (!is_read_only[i]) may_write[shows] = 1
  }
  if (is_too_large) exit 3
  # A pod can hide a mount from the list by moving the folder around it.
  # Runtimes make copies of mounts in /proc and /sys, which could be counted instead.
  for (shows in wanted) {
    if (found[shows] < wanted[shows] || shows in misplaced) exit 1
    if (shows in writable && !(shows in may_write) && !is_in_a_source(shows)) exit 1
  }
}

# Quotes in JSON strings are escaped, so no string can contain these patterns.
function read_config(json,    parts, count, i, source) {
  can_remount = json ~ /"bounding":\[[^]]*"CAP_SYS_ADMIN"/ && json !~ /"uidMappings":\[/
  count = split(json, parts, /"type":"bind","source":"/)
  for (i = 2; i <= count; i++) {
    source = substr(parts[i], 1, index(parts[i], "\"") - 1)
    # Only a hostPath can have such a path. The runtime may mount or mask these paths itself.
    if (source ~ /^\/((proc|sys|var\/lib\/lxcfs)(\/|$)|dev(\/[^\/]*)?$)|['\\]/) continue
    sources[i] = source
    is_read_only[i] = parts[i] ~ /^[^"]*","options":\[[^]]*"r?ro"/
  }
}

# What a mount of a path of the node shows.
function content(path,    steps, count, i, mount, place, below) {
  count = split(escaped(path), steps, "/")
  mount = top
  for (i = 1; i <= count; i++) {
    if (steps[i] == "") continue
    place = place "/" steps[i]
    below = below "/" steps[i]
    for (; (mount, place) in mounted_on; below = "") mount = mounted_on[mount, place]
  }
  return shown_by[mount] below
}

# The mounts of the node that are inside a volume remain writable, as in Kubernetes.
function is_in_a_source(shows,    mount, i) {
  for (mount in shown_by) {
    if (shown_by[mount] == shows) for (i in sources) if (is_inside(place_of[mount], escaped(sources[i]))) return 1
  }
  return 0
}

function is_inside(path, folder) {
  folder = folder "/"
  gsub(/\/+/, "/", folder)
  return index(path, folder) == 1
}

function real_path(path,    command) {
  command = "readlink -f '" path "'"
  command | getline path
  close(command)
  return path
}

# As in mountinfo.
function escaped(path,    words, count, i) {
  count = split(path, words, "[ ]")
  path = words[1]
  for (i = 2; i <= count; i++) path = path "\\040" words[i]
  return path
}
