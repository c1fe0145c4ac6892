# Where mk may differ from kubectl. An entry has a reason, and the kinds that it excuses: write, exit code, output, error text.
#   before   it applies only to a kubectl with a lower minor version
#   line     a pattern that the command line must match
#   kubectl  a pattern for what kubectl did, as `./mk compare kubectl -- LINE` prints it; mk is the same for mk
#   remove   a pattern that is removed from both texts, whose rest must be equal. Without it, the texts are not compared.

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
