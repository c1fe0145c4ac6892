using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.Store;

/// <summary>
/// Flags of etcd that are not in <see cref="StoreOptions"/>: alternative names, flags for which only one value is supported, and flags that
/// are refused, with what to do instead. The same applies to their ETCD_ variables.
/// </summary>
internal static class StoreFlags
{
    private const string Prefix = "ETCD_";

    private static readonly Dictionary<string, string> OtherNames = new(StringComparer.Ordinal)
    {
        ["watch-progress-notify-interval"] = "experimental-watch-progress-notify-interval",
        ["experimental-max-learners"] = "max-learners",
        ["corrupt-check-time"] = "experimental-corrupt-check-time",
        ["config-file"] = "config",
    };

    /// <summary>Flags for which only these values are supported, and have no effect.</summary>
    private static readonly Dictionary<string, (string[] Values, string Why)> FixedFlags = new(StringComparer.Ordinal)
    {
        ["pre-vote"] = (["true"], "pre-vote is always enabled"),
        ["initial-election-tick-advance"] = (["true", "false"], ""),
        ["logger"] = (["zap"], "there is only one logger"),
        ["log-outputs"] = (["default", "stderr"], "logs are written to stderr"),
        ["log-level"] = (["info"], "use --v"),
        ["enable-v2"] = (["false"], "there is no v2 API"),
        ["enable-grpc-gateway"] = (["false"], "there is no JSON gateway"),
        ["enable-pprof"] = (["false"], "use dotnet-trace and dotnet-counters"),
        ["auto-tls"] = (["false"], "use --cert-file and --key-file"),
        ["peer-auto-tls"] = (["false"], "use --peer-cert-file and --peer-key-file"),
        ["experimental-compact-hash-check-enabled"] = (["false"], "use --corrupt-check-time, which can compare any revision"),
        ["experimental-enable-lease-checkpoint"] = (["true", "false"], ""),
        ["experimental-enable-lease-checkpoint-persist"] = (["true", "false"], ""),
        ["experimental-enable-distributed-tracing"] = (["false"], "tracing is not supported"),
        ["socket-reuse-port"] = (["false"], "ports cannot be shared"),
        ["socket-reuse-address"] = (["false"], "ports cannot be shared"),
    };

    private static readonly Dictionary<string, string> RefusedFlags = new(StringComparer.Ordinal)
    {
        ["wal-dir"] = "the log is stored in --data-dir",
        ["max-snapshots"] = "two snapshot files are kept",
        ["max-wals"] = "log segments are reused",
        ["backend-batch-limit"] = "there is no backend database",
        ["backend-batch-interval"] = "there is no backend database",
        ["experimental-backend-bbolt-freelist-type"] = "there is no backend database",
        ["experimental-compaction-batch-limit"] = "compaction is not done in batches",
        ["experimental-compaction-sleep-interval"] = "compaction is not done in batches",
        ["experimental-warning-apply-duration"] = "use the metrics",
        ["experimental-bootstrap-defrag-threshold-megabytes"] = "there is nothing to defragment",
        ["experimental-memory-mlock"] = "memory is not locked",
        ["experimental-snapshot-catchup-entries"] = "the number of entries kept depends on their size",
        ["discovery"] = "specify the members with --initial-cluster",
        ["discovery-srv"] = "specify the members with --initial-cluster",
        ["discovery-srv-name"] = "specify the members with --initial-cluster",
        ["discovery-proxy"] = "specify the members with --initial-cluster",
        ["discovery-fallback"] = "specify the members with --initial-cluster",
        ["proxy"] = "there is no proxy mode",
        ["cors"] = "there is no JSON gateway",
        ["host-whitelist"] = "there is no JSON gateway",
        ["listen-client-http-urls"] = "health and metrics are served on the client URLs and on --listen-metrics-urls",
        ["client-crl-file"] = "revocation lists are not supported; change the certificate authority",
        ["peer-crl-file"] = "revocation lists are not supported; change the certificate authority",
        ["client-cert-allowed-hostname"] = "use users and roles",
        ["peer-cert-allowed-cn"] = "use a separate certificate authority for the members",
        ["peer-cert-allowed-hostname"] = "use a separate certificate authority for the members",
        ["client-cert-file"] = "the server certificate is also used as a client certificate",
        ["client-key-file"] = "the server certificate is also used as a client certificate",
        ["peer-client-cert-file"] = "the peer certificate is also used as a client certificate",
        ["peer-client-key-file"] = "the peer certificate is also used as a client certificate",
        ["cipher-suites"] = "the system's policy applies",
        ["tls-min-version"] = "TLS 1.2 and 1.3 are supported",
        ["tls-max-version"] = "TLS 1.2 and 1.3 are supported",
        ["grpc-keepalive-min-time"] = "the frequency of pings is not limited",
        ["grpc-keepalive-interval"] = "the transport has a fixed keepalive",
        ["grpc-keepalive-timeout"] = "the transport has a fixed keepalive",
        ["max-concurrent-streams"] = "the number of streams cannot be configured",
        ["v2-deprecation"] = "there is no v2 API",
        ["enable-log-rotation"] = "logs are written to stderr",
        ["log-rotation-config-json"] = "logs are written to stderr",
        ["log-format"] = "use --logging-format",
        ["experimental-distributed-tracing-address"] = "tracing is not supported",
        ["experimental-distributed-tracing-service-name"] = "tracing is not supported",
        ["experimental-distributed-tracing-instance-id"] = "tracing is not supported",
        ["experimental-distributed-tracing-sampling-rate"] = "tracing is not supported",
    };

    /// <summary>Binds the options from the command line, the environment and a file, or reports an error.</summary>
    public static FlagResult<StoreOptions> Bind(string[] arguments)
    {
        var (kept, refusal) = Read(arguments);
        if ((refusal ?? Refusal(Environment.GetEnvironmentVariable)) is { } wrong)
            return new FlagResult<StoreOptions>(null, 1, $"Error: {wrong}");
        return FlagBinder.Bind<StoreOptions>("mk-store", kept, "ETCD", variable => Lookup(variable, Environment.GetEnvironmentVariable));
    }

    /// <summary>
    /// Returns the arguments without flags that have no effect, and with the names of <see cref="StoreOptions"/>; or the first error.
    /// </summary>
    public static (string[] Arguments, string? Refusal) Read(string[] arguments)
    {
        var kept = new List<string>();
        for (var i = 0; i < arguments.Length; i++)
        {
            var (name, value) = Split(arguments[i]);
            if (name is null)
            {
                kept.Add(arguments[i]);
                continue;
            }

            if (FixedFlags.TryGetValue(name, out var one))
            {
                value ??= i + 1 < arguments.Length && !arguments[i + 1].StartsWith('-') ? arguments[++i] : "true";
                if (!one.Values.Contains(value)) return ([], $"--{name}={value} is not supported: {one.Why}");
            }
            else if (RefusedFlags.TryGetValue(name, out var why))
            {
                return ([], $"--{name} is not supported: {why}");
            }
            else
            {
                kept.Add(
                    OtherNames.TryGetValue(name, out var other) ? (value is null ? $"--{other}" : $"--{other}={value}") : arguments[i]);
            }
        }

        return ([.. kept], null);
    }

    /// <summary>
    /// The error for the first variable that is set to an unsupported value; null if there is none. Variables that are not flags of etcd
    /// are ignored.
    /// </summary>
    public static string? Refusal(Func<string, string?> environment)
    {
        foreach (var (name, one) in FixedFlags)
        {
            if (environment(Variable(name)) is { Length: > 0 } value && !one.Values.Contains(value))
                return $"{Variable(name)}={value} is not supported: {one.Why}";
        }

        var refused = RefusedFlags.FirstOrDefault(r => environment(Variable(r.Key)) is { Length: > 0 });
        return refused.Key is null ? null : $"{Variable(refused.Key)} is not supported: {refused.Value}";
    }

    /// <summary>The value of a variable, also under its alternative name.</summary>
    public static string? Lookup(string variable, Func<string, string?> environment) =>
        environment(variable) ?? OtherNames.Where(n => Variable(n.Value) == variable).Select(n => environment(Variable(n.Key)))
            .FirstOrDefault(v => v is not null);

    private static (string? Name, string? Value) Split(string argument)
    {
        if (!argument.StartsWith('-')) return (null, null);
        var text = argument.TrimStart('-');
        var equals = text.IndexOf('=', StringComparison.Ordinal);
        return equals < 0 ? (text, null) : (text[..equals], text[(equals + 1)..]);
    }

    private static string Variable(string flag) => Prefix + flag.Replace('-', '_').ToUpperInvariant();
}
