using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Connecting;

/// <summary>Calls the host's routes that observe a cluster.</summary>
/// <param name="ignore">The rules of <see cref="ExploreOptions.Ignore"/>.</param>
internal sealed class Observer(ApiConnection api, IReadOnlyList<string> ignore)
{
    /// <param name="timeout">Counted beyond the quiet period.</param>
    /// <param name="watcher">A user that is taken to be starting while it has no watch.</param>
    public Task<RestResult> RestAsync(TimeSpan quiet, TimeSpan timeout, string? watcher, int? maxWrites,
        CancellationToken cancellationToken)
    {
        var request = new RestRequest
        {
            QuietSeconds = quiet.TotalSeconds,
            TimeoutSeconds = (timeout == Timeout.InfiniteTimeSpan ? TimeSpan.FromDays(1) : quiet + timeout).TotalSeconds,
            Watcher = watcher,
            MaxWrites = maxWrites,
            Ignore = ignore,
        };
        return api.PostAsync<RestResult>("/testing/rest", request, cancellationToken);
    }

    /// <param name="user">That of the operator. Without it, objects have no origins.</param>
    /// <param name="after">The sequence number at which the scenario has begun.</param>
    public async Task<List<ObjectState>> ObjectsAsync(IReadOnlyList<string> randomNames, string? user, long after,
        CancellationToken cancellationToken)
    {
        var request = new StateRequest { Ignore = ignore, RandomNames = randomNames, Operator = user, After = after };
        return [.. (await api.PostAsync<ItemList<ObjectState>>("/testing/state", request, cancellationToken)).Items];
    }

    public Task<History> HistoryAsync(IReadOnlyList<string> randomNames, long after, CancellationToken cancellationToken) =>
        api.PostAsync<History>("/testing/history", new StateRequest { RandomNames = randomNames, After = after }, cancellationToken);

    /// <summary>Returns all values that Secrets have had, in Base64.</summary>
    public async Task<HashSet<string>> SecretsAsync(CancellationToken cancellationToken) =>
        (await api.PostAsync<History>("/testing/history", new StateRequest { OnlySecrets = true }, cancellationToken)).Secrets;

    /// <returns>The URLs of the webhooks that have been called in this cluster, and have never answered.</returns>
    public async Task<IReadOnlyList<string>> SetOperatorAsync(OperatorState state, CancellationToken cancellationToken) =>
        (await api.SendAsync(HttpMethod.Put, "/testing/operator", Json.From(state), cancellationToken)).As<OperatorState>().DeadWebhooks;

    public Task<UsageReport> UsageAsync(CancellationToken cancellationToken) =>
        api.GetAsync<UsageReport>("/testing/operator", cancellationToken);

    /// <summary>The operator's gets and lists. Each has the sequence number of the last write before it.</summary>
    public Task<List<JournalEntry>> OperatorReadsAsync(CancellationToken cancellationToken) =>
        ListAsync<JournalEntry>("operator-reads", cancellationToken);

    /// <summary>Without heartbeats.</summary>
    public Task<List<JournalEntry>> WritesAsync(long after, CancellationToken cancellationToken) =>
        ListAsync<JournalEntry>(FormattableString.Invariant($"writes?heartbeat=false&after={after}"), cancellationToken);

    public async Task<long> SequenceAsync(CancellationToken cancellationToken) =>
        (await api.GetAsync<WriteList>("/testing/writes?limit=0", cancellationToken)).Sequence;

    public Task<List<ResourceReads>> ReadsAsync(string user, CancellationToken cancellationToken) =>
        ListAsync<ResourceReads>($"reads?user={Uri.EscapeDataString(user)}", cancellationToken);

    /// <summary>The paths of the Leases that a user has written.</summary>
    public async Task<IEnumerable<string>> LeasesAsync(string user, CancellationToken cancellationToken)
    {
        var route = $"writes?resource=leases.coordination.k8s.io&changed=true&user={Uri.EscapeDataString(user)}";
        var writes = await ListAsync<JournalEntry>(route, cancellationToken);
        return writes.Select(write => $"/apis/coordination.k8s.io/v1/namespaces/{write.Namespace}/leases/{write.Name}").Distinct();
    }

    private async Task<List<T>> ListAsync<T>(string route, CancellationToken cancellationToken) =>
        [.. (await api.GetAsync<ItemList<T>>($"/testing/{route}", cancellationToken)).Items];
}
