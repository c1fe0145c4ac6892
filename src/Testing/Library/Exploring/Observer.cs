using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using MiniKube.Testing.Connecting;

namespace MiniKube.Testing.Exploring;

/// <param name="Sequence">That of the last write that has changed something.</param>
/// <param name="Repeats">Counts the writes during the wait that changed only a time, and therefore did not prevent rest.</param>
/// <param name="BusySeconds">For how long a request was in flight.</param>
internal sealed record Rest(bool AtRest, long Sequence, string? Message, Dictionary<string, int>? Repeats = null, double BusySeconds = 0);

/// <summary>How a user has listed and watched a resource.</summary>
internal sealed record Reads(string Resource, long Lists, long Watches, int OpenWatches, bool AcceptsStale, bool StreamsLists);

/// <summary>An entry of the host's journal.</summary>
internal sealed record Write(long Sequence, DateTimeOffset Time, string User, string UserAgent, string Verb, string Resource,
    string Subresource, string Namespace, string Name, int Code, string? Reason, bool Changed, long? Revision, bool GeneratedName,
    bool Conditional, bool OfUser, string? Content, string? Message)
{
    public string Target => $"{Resource} {Namespace}/{Name}";

    public string Request => $"{Verb} {$"{Resource}/{Subresource}".TrimEnd('/')} {$"{Namespace}/{Name}".Trim('/')}".TrimEnd();

    public bool LacksPermission => Code == 403 && Message?.Contains($"cannot {Verb} resource", StringComparison.Ordinal) == true;

    public bool IsStep(string operatorUser) => Changed && OfUser && User != operatorUser;

    /// <summary>Whether it would be refused again. Conflicts, and objects that exist already or no longer, are part of normal work.
    /// </summary>
    public bool IsRejected => Code is 400 or 403 or 405 or 413 or 415 or 422;

    public override string ToString() => Request + (Reason is null && Code < 300 ? "" : $": {Reason ?? "refused"}");
}

/// <param name="Name">The namespace and the name, without what is generated.</param>
internal sealed record WriteEffect(long Sequence, string Name, List<FieldChange> Changes);

/// <param name="Secrets">All values that Secrets have had, in Base64.</param>
internal sealed record History(List<WriteEffect> Items, List<string> Secrets);

/// <param name="Resource">With its subresource, as in a role: <c>pods/exec</c>.</param>
internal sealed record Permission(string Verb, string Group, string Resource, string Namespace);

/// <summary>A request for a pod that only a real container could answer.</summary>
internal sealed record PodRefusal(string Subresource, string Pod, string Command);

/// <summary>The permissions that the operator has used, and its requests that the simulator has refused.</summary>
internal sealed record Usage(List<Permission> Permissions, List<PodRefusal> Refusals);

/// <summary>The host's routes that observe a cluster.</summary>
/// <param name="ignore">The rules of <see cref="ExploreOptions.Ignore"/>.</param>
internal sealed class Observer(ApiConnection api, IReadOnlyList<string> ignore)
{
    /// <param name="timeout">Counted beyond the quiet period.</param>
    /// <param name="watcher">A user that is taken to be starting while it has no watch.</param>
    public async Task<Rest> RestAsync(TimeSpan quiet, TimeSpan timeout, string? watcher, int? maxWrites,
        CancellationToken cancellationToken)
    {
        var request = new JsonObject
        {
            ["quietSeconds"] = quiet.TotalSeconds,
            ["timeoutSeconds"] = (timeout == Timeout.InfiniteTimeSpan ? TimeSpan.FromDays(1) : quiet + timeout).TotalSeconds,
            ["watcher"] = watcher,
            ["maxWrites"] = maxWrites,
            ["ignore"] = Texts(ignore),
        };
        return Read<Rest>(await PostAsync("rest", request, cancellationToken).ConfigureAwait(false));
    }

    /// <param name="user">That of the operator. Without it, objects have no origins.</param>
    /// <param name="after">The sequence number at which the scenario has begun.</param>
    public async Task<List<ObjectState>> ObjectsAsync(IReadOnlyList<string> randomNames, string? user, long after,
        CancellationToken cancellationToken) => Items<ObjectState>(await PostAsync("state",
        new() { ["ignore"] = Texts(ignore), ["randomNames"] = Texts(randomNames), ["operator"] = user, ["after"] = after },
        cancellationToken));

    public async Task<History> HistoryAsync(IReadOnlyList<string> randomNames, long after, CancellationToken cancellationToken) =>
        Read<History>(await PostAsync("history", new() { ["randomNames"] = Texts(randomNames), ["after"] = after }, cancellationToken));

    /// <summary>Returns all values that Secrets have had, in Base64.</summary>
    public async Task<List<string>> SecretsAsync(CancellationToken cancellationToken) =>
        Read<History>(await PostAsync("history", new() { ["onlySecrets"] = true }, cancellationToken)).Secrets;

    /// <returns>The URLs of the webhooks that have been called in this cluster, and have never answered.</returns>
    public async Task<List<string>> SetOperatorAsync(string user, bool isDown, IReadOnlyList<string> deadWebhooks,
        CancellationToken cancellationToken)
    {
        var state = new JsonObject { ["user"] = user, ["isDown"] = isDown, ["deadWebhooks"] = Texts(deadWebhooks) };
        return Read<List<string>>((await api.SendAsync(HttpMethod.Put, "/testing/operator", state, cancellationToken))["deadWebhooks"]);
    }

    public async Task<Usage> UsageAsync(CancellationToken cancellationToken) => Read<Usage>(await GetAsync("operator", cancellationToken));

    /// <summary>The operator's gets and lists. Each has the sequence number of the last write before it.</summary>
    public async Task<List<Write>> OperatorReadsAsync(CancellationToken cancellationToken) =>
        Items<Write>(await GetAsync("operator-reads", cancellationToken));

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

    private static List<T> Items<T>(JsonNode list) => Read<List<T>>(list["items"]);

    private static T Read<T>(JsonNode? json) => (T)json.Deserialize(typeof(T), ObservedJson.Default)!;

    private static JsonArray Texts(IEnumerable<string> texts) => new([.. texts.Select(text => (JsonNode)text)]);

    private Task<JsonNode> GetAsync(string route, CancellationToken cancellationToken) =>
        api.SendAsync(HttpMethod.Get, $"/testing/{route}", null, cancellationToken);

    private Task<JsonNode> PostAsync(string route, JsonObject body, CancellationToken cancellationToken) =>
        api.SendAsync(HttpMethod.Post, $"/testing/{route}", body, cancellationToken);
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(Rest))]
[JsonSerializable(typeof(History))]
[JsonSerializable(typeof(Usage))]
[JsonSerializable(typeof(List<Write>))]
[JsonSerializable(typeof(List<Reads>))]
[JsonSerializable(typeof(List<ObjectState>))]
internal sealed partial class ObservedJson : JsonSerializerContext;
