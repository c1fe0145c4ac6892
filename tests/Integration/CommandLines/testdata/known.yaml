# Where mk may differ from kubectl. An entry has a reason, and the kinds that it excuses: write, exit code, output, error text.
#   before   it applies only to a kubectl with a lower minor version
#   line     a pattern that the command line must match
#   kubectl  a pattern for what kubectl did, as `./mk compare kubectl -- LINE` prints it; mk is the same for mk
#   remove   a pattern that is removed from both texts, whose rest must be equal. Without it, the texts are not compared.

- reason: >-
    mk accepts a few clear lines that kubectl refuses or misreads: env files beside other sources, any variable name that the server takes, a list of service
    accounts, a comma at the end of a list, a type with its version in a role, a name after the type of can-i, and --merge=false with one kubeconfig.
  line: '--from-env-file.*--from-(file|literal)|--from-(file|literal).*--from-env-file|\brun\b.*1 A=b|1 A=b.*\brun\b|shop:a,shop:b|--resource[= ](pods,( |$)|deployments\.v1)|can-i.* get pods .*p1|--merge=(false|0)'
  kinds: [write, exit code, output, error text]

- reason: mk refuses a word that kubectl ignores, or answers with its help.
  line: '\b(config|whoami|api-resources|api-versions|1:2:3)\b'
  mk: 'error: (unrecognized command or argument|Unexpected args|must contain only|invalid (auth-provider-arg|exec-env) format)'
  kinds: [write, exit code, output, error text]

- reason: mk has its own words for a bad port, file or patch of a new object.
  line: '\b(create|run|expose)\b'
  kubectl: '\[exit code\] 1'
  mk: 'error: (invalid port|error reading \S+: |env file |"[^"]*" is not a valid key name: |.*--overrides|unable to parse |a (merge|JSON|strategic merge) patch )'
  kinds: [error text]

- reason: A blank selector never means all pods, and an empty format is the usual one.
  line: "poddisruptionbudget.*--selector(= '| ' ')|whoami.*(-o|--output)( ''|=( |$))|(-o|--output)( ''|=) auth whoami"
  kinds: [write, exit code, output, error text]

- reason: Both refuse the line. mk checks the flags that all verbs share first, and has one text for each.
  line: '\b(create|run|auth|config)\b'
  kubectl: '\[exit code\] 1'
  mk: 'Invalid dry-run value|context was not found|invalid namespace'
  kinds: [error text]

- reason: An older kubectl has fewer formats, and other words for a bad or missing flag.
  before: 36
  kubectl: '\[error text\] (Error: |"command failed"|.*allowed formats are)'
  kinds: [error text]

- reason: Both drop an unknown field of --overrides, but mk says so. It does not print a list of containers that they have removed.
  line: '--overrides'
  kinds: [output, error text]
  remove: '(?m)^Warning: unknown field .*\n|(?<=^spec:)( \{\}|\n  containers: null)$|"containers":null'

- reason: Since 1.34, kubectl omits empty preferences from a kubeconfig.
  before: 34
  line: '\bconfig\b'
  kinds: [output]
  remove: '(?m)^preferences: \{\}\n|"preferences":\{\},'

- reason: Since 1.34, kubectl omits an empty creation time.
  before: 34
  kinds: [write, output]
  remove: '(?m)^ *"?creationTimestamp"?: null,?\n|\\?"creationTimestamp\\?":null,?'

- reason: Since 1.34, kubectl names the namespace of what it deletes.
  before: 34
  kinds: [output]
  remove: '(?<= deleted) from \S+ namespace'

- reason: mk says what a flag takes, where kubectl names a function of Go.
  kinds: [error text]
  remove: '(?m)(?<=" flag: )(strconv\.|time: |must be |value out of range).*$'

- reason: In mk, --dry-run alone or with a truth value is not deprecated.
  kinds: [error text]
  remove: '(?m)^--dry-run\S* is deprecated .*\n?'

- reason: A patch of taints replaces them all, so mk names the node's version. kubectl can drop a taint that was just added.
  line: '\btaint\b'
  kinds: [write]
  remove: '"metadata":\{"resourceVersion":"\d+"\},'
