using System.CommandLine;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Formats;

namespace MiniKube.Cli.Mk.StoreAccess;

/// <summary>The flags that say where backups go. Credentials come from a file, the environment or the state folder, never from a flag.
/// All methods throw a <see cref="CommandException"/> for bad input, and leave the state folder as it is.</summary>
public sealed class BackupOptions
{
    private const string Scheme = "s3://";

    private readonly Option<string?> _url = Text("--backup-url", "S3-compatible storage for backups: s3://BUCKET/PREFIX", "URL");
    private readonly Option<string?> _endpoint = Text("--backup-endpoint", "URL of the S3 server (default Amazon S3)", "URL");
    private readonly Option<string?> _region = Text("--backup-region", "region of the bucket (default us-east-1)", "NAME");
    private readonly Option<string?> _authority = Text("--backup-cacert", "CA bundle to verify the S3 server's certificate", "FILE");
    private readonly Option<string?> _interval = Text("--backup-interval", "time between scheduled backups (default 1h)", "DURATION");
    private readonly Option<string?> _credentials = Text("--backup-credentials",
        "file with aws_access_key_id and aws_secret_access_key (default the variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY)",
        "FILE");

    /// <summary>For <c>mk init</c>.</summary>
    public IEnumerable<Option> All => [.. Bucket, _interval];

    internal IEnumerable<Option> Bucket => [_url, .. Server];

    internal IEnumerable<Option<string?>> Server => [_endpoint, _region, _credentials, _authority];

    /// <summary>What reads environment variables.</summary>
    internal Func<string, string?> Variables { get; init; } = Environment.GetEnvironmentVariable;

    public static bool IsBucket(string place) => place.StartsWith(Scheme, StringComparison.Ordinal);

    /// <summary>The settings with those that the flags change.</summary>
    public BackupSpec Apply(ParseResult result, BackupSpec current)
    {
        var interval = result.GetValue(_interval);
        if (interval is not null && !(GoDuration.TryParse(interval, out var span) && span >= TimeSpan.FromSeconds(1)))
            throw new CommandException($"--backup-interval must be a duration of at least a second, such as 30m, not \"{interval}\"");
        return current with { Url = Url(result, null) ?? current.Url, Interval = interval ?? current.Interval };
    }

    /// <summary>Tries to list, write, read and delete at <c>--backup-url</c>. Null without that flag.</summary>
    /// <param name="mustBeEmpty">For a new cluster, whose user may have meant to restore the one that is there.</param>
    public async Task<BucketAccess?> CheckAsync(ParseResult result, ClusterPaths paths, bool mustBeEmpty,
        CancellationToken cancellationToken)
    {
        if (Url(result, null) is not { } url) return null;
        var access = Access(result, paths);
        var report = StoreProgram.Require(await access.RunAsync(["check-bucket", $"--backup-s3-url={url}"], cancellationToken));
        return !mustBeEmpty || report.TrimEnd().EndsWith(" 0", StringComparison.Ordinal) ? access // it ends with the number of backups
            : throw new CommandException($"{url} has backups of another cluster; "
                + $"restore that cluster with --restore {url}, or choose another prefix");
    }

    /// <summary>Gets the newest proven backup of a bucket or a folder, or the one that the source names.</summary>
    public Task<FetchedBackup> FetchAsync(ParseResult result, string source, ClusterPaths paths, CancellationToken cancellationToken) =>
        FetchedBackup.FetchAsync(source, IsBucket(source) ? Access(result, paths) : null, new ClusterQuestion(), cancellationToken);

    /// <param name="configured">The cluster's own URL, if the command uses it by default.</param>
    internal string? Url(ParseResult result, string? configured)
    {
        if (result.GetValue(_url) is { } url)
            return IsBucket(url) ? url.TrimEnd('/') : throw new CommandException("--backup-url must have the form s3://BUCKET/PREFIX");
        if (configured is null) RequireUsed(result);
        return configured;
    }

    /// <summary>Refuses the flags for an S3 server in a command that names no bucket.</summary>
    internal void RequireUsed(ParseResult result)
    {
        if (!NamesBucket(result) && Server.FirstOrDefault(option => result.GetValue(option) is not null) is { } unused)
            throw new CommandException($"{unused.Name} has no effect without an s3:// URL");
    }

    /// <summary>The settings of the state folder, with those that are given. The environment counts only if the command names a bucket,
    /// because it may be meant for another account than the cluster's.</summary>
    internal BucketAccess Access(ParseResult result, ClusterPaths paths)
    {
        var saved = BucketAccess.Load(paths);
        var file = result.GetValue(_credentials);
        var values = file is null ? null : BucketAccess.ParseCredentials(Read(_credentials, file));
        string? Given(string name) =>
            (values is not null ? values.GetValueOrDefault(name) : NamesBucket(result) ? Variables(name) : null) is { Length: > 0 } text
                ? text
                : null;
        var (id, secret, token) = (Given("AWS_ACCESS_KEY_ID"), Given("AWS_SECRET_ACCESS_KEY"), Given("AWS_SESSION_TOKEN"));
        if ((file ?? id ?? secret) is null) (id, secret, token) = (saved?.AccessKeyId, saved?.SecretAccessKey, saved?.SessionToken);
        if (id is null || secret is null)
            throw new CommandException(file is not null ? $"{file} must set aws_access_key_id and aws_secret_access_key"
                : "no credentials for S3: pass --backup-credentials FILE, or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, "
                    + "which sudo only keeps with --preserve-env=AWS_ACCESS_KEY_ID,AWS_SECRET_ACCESS_KEY");
        return new BucketAccess
        {
            Endpoint = result.GetValue(_endpoint) ?? Given("AWS_ENDPOINT_URL") ?? saved?.Endpoint,
            Region = result.GetValue(_region) ?? Given("AWS_REGION") ?? saved?.Region,
            AccessKeyId = id,
            SecretAccessKey = secret,
            SessionToken = token,
            CertificateAuthority = result.GetValue(_authority) is { } bundle ? Read(_authority, bundle) : saved?.CertificateAuthority,
        };
    }

    private static bool NamesBucket(ParseResult result) => result.Tokens.Any(token => IsBucket(token.Value));

    private static string Read(Option option, string file)
    {
        try
        {
            return File.ReadAllText(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CommandException($"{option.Name}: {e.Message}");
        }
    }

    private static Option<string?> Text(string name, string description, string value) =>
        new(name) { Description = description, HelpName = value };
}
