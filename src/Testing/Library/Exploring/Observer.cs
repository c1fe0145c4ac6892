using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;

namespace MiniKube.Testing.Exploring;

/// <param name="Sequence">That of the last write that has changed something.</param>
internal sealed record Rest(bool AtRest, long Sequence, string? Message);

/// <summary>How a user has listed and watched a resource.</summary>
internal sealed record Reads(string Resource, long Lists, long Watches, int OpenWatches, bool AcceptsStale);

/// <summary>An entry of the host's journal.</summary>
internal sealed record Write(long Sequence, DateTimeOffset Time, string User, string UserAgent, string Verb, string Resource,
    string Subresource, string Namespace, string Name, int Code, string? Reason, bool Changed, long? Revision, bool GeneratedName,
    bool Conditional)
{
    /// <summary>Whether a user made it, and not a component of the cluster.</summary>
    public bool IsOfUser => UserAgent != "mk-testing-host"
        && !User.StartsWith("system:serviceaccount:kube-system:", StringComparison.Ordinal)
        && (!User.StartsWith("system:", StringComparison.Ordinal) || User.StartsWith("system:serviceaccount:", StringComparison.Ordinal));

    public override string ToString() => $"{Verb} {$"{Resource}/{Subresource}".TrimEnd('/')} {$"{Namespace}/{Name}".Trim('/')}".TrimEnd()
        + (Reason is null && Code < 300 ? "" : $": {Reason ?? "refused"}");
}

/// <summary>The host's routes that observe a cluster.</summary>
/// <param name="ignore">The rules of <see cref="ExploreOptions.Ignore"/>.</param>
internal sealed class Observer(ApiConnection api, IReadOnlyList<string> ignore)
{
    private static readonly JsonSerializerOptions Web = new(JsonSerializerDefaults.Web);

    /// <param name="timeout">Counted beyond the quiet period.</param>
    /// <param name="watcher">A user that is taken to be starting while it has no watch.</param>
    public async Task<Rest> RestAsync(TimeSpan quiet, TimeSpan timeout, string? watcher, int? maxWrites,
        CancellationToken cancellationToken)
    {
        var request = new
        {
            QuietSeconds = quiet.TotalSeconds,
            TimeoutSeconds = (timeout == Timeout.InfiniteTimeSpan ? TimeSpan.FromDays(1) : quiet + timeout).TotalSeconds,
            watcher,
            maxWrites,
            ignore,
        };
        return (await PostAsync("rest", request, cancellationToken).ConfigureAwait(false)).Deserialize<Rest>(Web)!;
    }

    public async Task<State> StateAsync(IReadOnlyList<string> randomNames, CancellationToken cancellationToken) =>
        new(Items<ObjectState>(await PostAsync("state", new { ignore, randomNames }, cancellationToken)));

    /// <summary>Without heartbeats.</summary>
    public async Task<List<Write>> WritesAsync(long after, CancellationToken cancellationToken) =>
        Items<Write>(await GetAsync(FormattableString.Invariant($"writes?heartbeat=false&after={after}"), cancellationToken));

    public async Task<long> SequenceAsync(CancellationToken cancellationToken) =>
        (long)(await GetAsync("writes?limit=0", cancellationToken))["sequence"]!;

    public async Task<List<Reads>> ReadsAsync(string user, CancellationToken cancellationToken) =>
        Items<Reads>(await GetAsync($"reads?user={Uri.EscapeDataString(user)}", cancellationToken));

    /// <summary>The paths of the Leases that a user has written.</summary>
    public async Task<IEnumerable<string>> LeasesAsync(string user, CancellationToken cancellationToken) =>
        Items<Write>(await GetAsync($"writes?resource=leases.coordination.k8s.io&changed=true&user={Uri.EscapeDataString(user)}",
            cancellationToken)).Select(w => $"/apis/coordination.k8s.io/v1/namespaces/{w.Namespace}/leases/{w.Name}").Distinct();

    private static List<T> Items<T>(JsonNode list) => list["items"].Deserialize<List<T>>(Web)!;

    private Task<JsonNode> GetAsync(string route, CancellationToken cancellationToken) =>
        api.SendAsync(HttpMethod.Get, $"/testing/{route}", null, cancellationToken);

    private Task<JsonNode> PostAsync(string route, object body, CancellationToken cancellationToken) =>
        api.SendAsync(HttpMethod.Post, $"/testing/{route}", JsonSerializer.SerializeToNode(body, Web), cancellationToken);
}
