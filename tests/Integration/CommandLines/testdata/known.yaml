# Where mk may differ from kubectl. An entry has a reason, and the kinds that it excuses: write, exit code, output, error text.
#   before   it applies only to a kubectl with a lower minor version
#   line     a pattern that the command line must match
#   kubectl  a pattern for what kubectl did, as `./mk compare kubectl -- LINE` prints it; mk is the same for mk
#   remove   a pattern that is removed from both texts, whose rest must be equal. Without it, the texts are not compared.

# Writes and exit codes

- reason: mk refuses a word or an empty value that kubectl ignores, and a name of a node beside a selector.
  mk: '^\[exit code\] \d\n\[error text\] (See .*\n)?error: (unrecognized command or argument|[Uu]nexpected arg|must contain only|invalid env|must specify one of -f|a kubeconfig has no resource name|standard input cannot|unknown command|invalid (auth-provider-arg|exec-env) format)'
  kinds: [write, exit code, output, error text]
- reason: The same, for a choice of objects.
  line: '\btaint\b|poddisruptionbudget.*--selector(= ''| '' '')'
  mk: '^\[exit code\] 1\n\[error text\] error: (name cannot be provided|selectors and the all flag|there is no need to specify|.*selector)'
  kinds: [write, exit code, output, error text]

- reason: mk refuses a bad value before its first write. kubectl writes, and then fails.
  kubectl: '\[exit code\] 1'
  mk: '^\[exit code\] 1\n\[error text\] error: (.*value out of range|error parsing jsonpath|unable to match a printer|template format specified|the patch is empty|unable to parse)'
  kinds: [write, output, error text]

- reason: >-
    mk accepts clear lines that kubectl refuses or misreads, as its earlier releases did: a short name in capitals, taint without the type, -o wide and custom-columns
    for any verb, a folder without manifests beside other files, env files beside other sources, any variable name that the server takes, a list of service accounts,
    a comma at the end of a list, a type with its version in a role, a name after the type of can-i, and --merge=false with one kubeconfig.
  kubectl: '(?m)resource type "(CM|n\d)"|output format "(wide|custom-columns)|error reading \[conf\]'
  kinds: [write, exit code, output, error text]
- reason: The same, where kubectl's result does not show it.
  line: '--from-env-file.*--from-(file|literal)|--from-(file|literal).*--from-env-file|\brun\b.*1 A=b|1 A=b.*\brun\b|shop:a,shop:b|--resource[= ](pods,( |$)|deployments\.v1)|can-i.* get pods .*p1|--merge=(false|0)|whoami.*(-o|--output)( ''''|=( |$))|(-o|--output)( ''''|=) auth whoami'
  kinds: [write, exit code, output, error text]

- reason: >-
    mk also accepts taint with node/NAME or with only a selector, a request timeout with a fraction, a number out of range that a later flag replaces,
    and --sort-by for one object or for those of a file.
  kubectl: 'resource type "node/|must be specified as <resource> <name>|Invalid timeout value|value out of range|couldn''t find any field'
  mk: '^\[write\]|^\[exit code\] 0'
  kinds: [write, exit code, output, error text]

- reason: kubectl stores an empty path in a kubeconfig as ".".
  kubectl: 'kubeconfig gains .*"(certificate-authority|client-certificate|client-key)":"\."'
  kinds: [write]

- reason: For taint, mk takes a blank selector for an empty one, and changes only the named nodes.
  line: '\btaint\b.*(-l|--selector)(= ?| '')? '''
  kubectl: 'no name was specified'
  kinds: [write, exit code, output, error text]

- reason: With -f, kubectl's get and edit read the whole object in spite of --subresource.
  line: '^(?=.*\b(get|edit)\b)(?=.*--subresource)(?=.*(^| )(-f|--filename))'
  mk: 'could not find the requested resource'
  kinds: [write, exit code, output, error text]

- reason: mk does not check the namespace of an object in a file that the selector excludes.
  line: '^(?=.*(^| )(-f|--filename))(?=.*(^| )(-l|--selector))'
  kubectl: '^\[exit code\] 1\n\[error text\] error: the namespace from the provided object'
  mk: '^\[exit code\] 0'
  kinds: [exit code, error text]

- reason: For a manifest, mk leaves it to the server to refuse a namespace with a slash.
  kubectl: 'invalid namespace "a/b"'
  mk: '\[exit code\] 1'
  kinds: [write, error text]

- reason: kubectl adds the variables of a ConfigMap or a Secret in a random order, and mk in sorted order.
  line: '^(?=.*\bset env\b)(?=.*--from)'
  kinds: [write, output]
  remove: '(?<=\b(P_)?)[ABab]\b'

- reason: A patch of taints replaces them all, so mk names the node's version. kubectl can drop a taint that was just added.
  line: '\btaint\b'
  kinds: [write]
  remove: '"metadata":\{"resourceVersion":"\d+"\},'

- reason: With --force, replace or apply first creates each object as a dry run.
  line: '\b(replace|apply)\b.*--force|--force.*\b(replace|apply)\b'
  kinds: [write]
  remove: '(?m)^POST \S+ dryRun .*\n?'
- reason: It then deletes nothing if a file or an object is wrong, or an object is there twice. kubectl leaves the objects deleted.
  line: '\b(replace|apply)\b.*--force|--force.*\b(replace|apply)\b'
  kubectl: '\[exit code\] 1'
  mk: '(?s)^(?!.*DELETE ).*\[exit code\] 1'
  kinds: [write, output, error text]

- reason: After a conflict, kubectl diff --server-side repeats its dry run and goes on with other objects. Both fail, and neither changes anything.
  kubectl: 'keeps changing, diffing without lock'
  mk: '\[exit code\] 2\n\[error text\] Error from server \(Conflict\)'
  kinds: [write, error text]

- reason: To report an unknown kind, kubectl lists the definitions. If it may not, it skips the other objects of the file too.
  kubectl: 'failed to check CRD'
  mk: '\[exit code\] 1'
  kinds: [write, output, error text]

# Texts

- reason: With -f, get and describe apply a selector to the labels on the server. kubectl takes those of the file, or of a table, which has none.
  line: '^(?=.*\b(get|describe)\b)(?=.*(^| )(-f|--filename))(?=.*(^| )(-l|--selector))'
  kinds: [output, error text]

- reason: kubectl hides why the server has refused an autoscaler.
  kubectl: 'incompatible with autoscaling/v1: empty input'
  kinds: [error text]

- reason: kubectl prints an absent time as null.
  kinds: [output]
  remove: '(?m)^ *eventTime: null\n|"eventTime":null,'

- reason: Both refuse the line themselves, and write nothing. Of several mistakes, each may name another, and mk has its own words where kubectl names a part of Go.
  kubectl: '(?s)^(?!\[write\]|.*\b(Error from server|is invalid: ))\[exit code\] [12]\n'
  mk: '^\[exit code\] [12]\n'
  kinds: [error text]

- reason: In mk, no form of a flag is deprecated.
  kinds: [error text]
  remove: '(?m)^(--dry-run\S* is|Flag --cpu-percent has been|--profile=legacy is) deprecated.*\n?'

- reason: Both drop an unknown field of --overrides, but mk says so. It does not print a list of containers that they have removed.
  line: '--overrides'
  kinds: [output, error text]
  remove: '(?m)^Warning: unknown field .*\n|(?<=^spec:)( \{\}|\n  containers: null)$|"containers":null'

- reason: kubectl divides by the capacity of a node that has none.
  kubectl: '\(-9223372036854775808%\)'
  kinds: [output]

- reason: kubectl prints nothing for the names of events.
  line: '\bevents\b'
  kubectl: '^\[exit code\] 0\n$'
  kinds: [output]

# Older versions of kubectl

- reason: Since 1.34, kubectl omits empty preferences and an empty creation time, and names the namespace of what it deletes.
  before: 34
  kinds: [write, output]
  remove: '(?m)^preferences: \{\}\n|"preferences":\{\},|^ *"?creationTimestamp"?: null,?\n|\\?"creationTimestamp\\?":null,?|(?<= deleted) from \S+ namespace'

- reason: An older kubectl creates autoscalers in v1.
  before: 36
  line: '\bautoscale\b'
  kubectl: 'autoscaling/v1'
  kinds: [write, output]

- reason: Its debug has the profile legacy by default, which adds no capability and keeps no label.
  before: 36
  line: '^(?!.*--profile).*\bdebug\b'
  kinds: [write, output]

- reason: It describes the events of several objects too.
  before: 36
  line: '\bdescribe\b'
  kinds: [output]
  remove: '(?m)^Events:.*\n(  .*\n)*|\n'

- reason: It sends an empty patch for an object whose labels do not change.
  before: 36
  line: '\blabel\b'
  kinds: [write]
  remove: '(?m)^PATCH .* \{\}$|\n'

- reason: Its scale prints the object as it was.
  before: 36
  line: '\bscale\b'
  kinds: [output]
  remove: '(?m)^ *"?replicas"?: \d+,?\n'

- reason: Its descriptions lack three settings of a StatefulSet, and name the thresholds of a probe differently.
  before: 37
  line: '\b(describe|history|undo)\b'
  kinds: [output]
  remove: '(?m)^(Service Name|Pod Management Policy|Persistent Volume Claim Retention Policy|  When(Deleted|Scaled)):.*\n|#(?=success|failure)|Threshold|(?<=:) +'

- reason: Its run has other error texts, and prints the Service before the pod.
  before: 37
  line: '\brun\b'
  kubectl: 'See .* run -h|Invalid image name|\bservice/|"?kind"?: "?Service|strconv.Atoi'
  kinds: [output, error text]

- reason: It does not name the group of an unknown resource.
  before: 37
  kinds: [error text]
  remove: ' in group "[^"]*"'

- reason: It breaks the line before the name of an object that it could not apply.
  before: 37
  kinds: [error text]
  remove: '(?<=Kind=\w+")(, |\n)'

- reason: It ignores --label-columns beside custom columns.
  before: 37
  mk: '--label-columns option cannot be used'
  kinds: [exit code, output, error text]
