using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.Scheduler.Configuration;

/// <summary>An HTTP server that takes part in scheduling. Each verb is appended to the URL; a step without a verb is skipped.</summary>
public sealed record ExtenderConfiguration(string UrlPrefix)
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(5);

    public string? FilterVerb { get; init; }

    public string? PrioritizeVerb { get; init; }

    public string? PreemptVerb { get; init; }

    public string? BindVerb { get; init; }

    public int Weight { get; init; }

    public TimeSpan HttpTimeout { get; init; } = DefaultTimeout;

    /// <summary>Whether it gets the names of nodes and the UIDs of victims instead of the objects.</summary>
    public bool NodeCacheCapable { get; init; }

    /// <summary>Whether scheduling continues without it when it fails.</summary>
    public bool Ignorable { get; init; }

    /// <summary>If there are any, it is only called for pods that ask for one of them.</summary>
    public IReadOnlyList<(string Name, bool IgnoredByScheduler)> ManagedResources { get; init; } = [];

    internal ExtenderTls Tls { get; init; } = new();

    /// <exception cref="ConfigurationException">An extender is not valid, or conflicts with another.</exception>
    internal static List<ExtenderConfiguration> ReadAll(IEnumerable<YamlObject> list)
    {
        var managed = new HashSet<string>(StringComparer.Ordinal);
        var extenders = list.Select(extender => Read(extender, managed)).ToList();
        var binders = extenders.Count(e => e.BindVerb is not null);
        return binders <= 1
            ? extenders
            : throw Invalid("extenders", $"found {binders} extenders implementing bind", "only one extender can implement bind");
    }

    private static ExtenderConfiguration Read(YamlObject yaml, HashSet<string> managed)
    {
        var read = new ExtenderConfiguration(yaml.Text("urlPrefix") ?? "")
        {
            FilterVerb = yaml.Text("filterVerb"),
            PrioritizeVerb = yaml.Text("prioritizeVerb"),
            PreemptVerb = yaml.Text("preemptVerb"),
            BindVerb = yaml.Text("bindVerb"),
            Weight = yaml.Number("weight") ?? 0,
            HttpTimeout = TimeoutOf(yaml.Duration("httpTimeout")),
            NodeCacheCapable = yaml.Truth("nodeCacheCapable") ?? false,
            Ignorable = yaml.Truth("ignorable") ?? false,
            ManagedResources = [.. yaml.List("managedResources").Select(resource => ReadResource(resource, managed))],
            Tls = ExtenderTls.Read(yaml.Object("tlsConfig"), yaml.Truth("enableHTTPS") ?? false),
        };
        yaml.RefuseOthers();
        if (read is { PrioritizeVerb: not null, Weight: <= 0 })
            throw new ConfigurationException(
                $"{yaml.Path}.weight: Invalid value: {read.Weight}: must have a positive weight applied to it");

        // Unlike Kubernetes, which fails at every call, a URL that can never work is refused at once.
        var isCalled = (read.FilterVerb ?? read.PrioritizeVerb ?? read.PreemptVerb ?? read.BindVerb) is not null;
        if (isCalled && !(Uri.TryCreate(read.UrlPrefix, UriKind.Absolute, out var url) && url.Scheme is "http" or "https"))
            throw Invalid($"{yaml.Path}.urlPrefix", read.UrlPrefix, "must be an http or https URL");
        return read;
    }

    private static TimeSpan TimeoutOf(TimeSpan? given) => given switch
    {
        null or { Ticks: 0 } => DefaultTimeout,
        { TotalMilliseconds: < 0 or > int.MaxValue } => Timeout.InfiniteTimeSpan,
        { } timeout => timeout,
    };

    private static (string Name, bool IgnoredByScheduler) ReadResource(YamlObject yaml, HashSet<string> managed)
    {
        var (name, ignored, path) = (yaml.Text("name") ?? "", yaml.Truth("ignoredByScheduler") ?? false, $"{yaml.Path}.name");
        yaml.RefuseOthers();
        if (NameRules.QualifiedName(name) is { } problem) throw Invalid(path, name, problem);
        if (!PodResources.IsExtended(name) || name.StartsWith("requests.", StringComparison.Ordinal))
            throw Invalid(path, name, "is an invalid extended resource name");
        return managed.Add(name) ? (name, ignored) : throw Invalid(path, name, "duplicate extender managed resource name");
    }

    private static ConfigurationException Invalid(string path, string value, string problem) =>
        new($"{path}: Invalid value: \"{value}\": {problem}");
}
