using MiniKube.ControlPlane.ApiServer.Resources.ApiRegistration;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Types.ApiRegistration;

namespace MiniKube.ControlPlane.ApiServer.Aggregation;

/// <summary>A version of a group that another server serves, as this server knows it at one moment. Immutable.</summary>
/// <param name="Uid">Of its APIService.</param>
public sealed record AggregatedApi(string Uid, string Name, APIServiceSpec Spec, ServerConnection Server)
{
    public string Group => Spec.Group!;

    public string Version => Spec.Version!;

    public Availability Availability { get; init; } = Availability.No("Unknown", "the server has not been checked yet");

    /// <summary>What the server offers, as it said when it last answered.</summary>
    public IReadOnlyList<ResourceType> Resources { get; init; } = [];

    /// <summary>The hash of the response that <see cref="Resources"/> was read from.</summary>
    internal byte[] ResourceListHash { get; init; } = [];

    public AggregatedOpenApi OpenApi { get; init; } = AggregatedOpenApi.None;

    /// <summary>Shared by all copies of this record.</summary>
    internal CountedNames Counted { get; } = new();

    /// <summary>Whether requests for this name are counted in metrics. If so, the name is remembered.</summary>
    public bool Counts(string resource, string subresource) => Offers(resource, subresource) && Counted.TryAdd(resource, subresource);

    public bool Offers(string resource, string subresource) => Resources.Any(r =>
        r.Plural == resource && (subresource.Length == 0 || r.Subresources.Any(s => s.Name == subresource)));
}

/// <summary>The aggregated APIs at one moment.</summary>
public sealed class AggregatedApis
{
    private volatile IReadOnlyList<AggregatedApi> _current = [];

    /// <summary>Replaced whenever anything in it changes.</summary>
    public IReadOnlyList<AggregatedApi> Current
    {
        get => _current;
        internal set
        {
            IReadOnlyList<AggregatedApi> before = _current;
            _current = value;
            foreach (AggregatedApi api in before)
            {
                AggregatedApi? now = Find(api.Group, api.Version);
                if (now?.Counted == api.Counted && now.Resources == api.Resources)
                    continue;
                foreach (var (resource, subresource) in api.Counted.All())
                    if (api.Offers(resource, subresource) && now?.Counts(resource, subresource) != true)
                        OnRemoved?.Invoke(api, resource, subresource);
            }
        }
    }

    /// <summary>The names of the APIServices that cannot be decrypted. A name is removed only after <see cref="Current"/> has its API.
    /// </summary>
    public IReadOnlyList<string> Unreadable
    {
        get => Volatile.Read(ref field);
        internal set => Volatile.Write(ref field, value);
    } = [];

    /// <summary>Resources that a program which embeds the server serves itself, for discovery. An APIService or a custom resource of
    /// the same group and version takes their place.</summary>
    internal IReadOnlyList<ResourceType> Embedded { get; set; } = [];

    /// <summary>Called for the counted names that an API no longer offers. For a resource, the second name is empty.</summary>
    internal Action<AggregatedApi, string, string>? OnRemoved { get; set; }

    public AggregatedApi? Find(string group, string version)
    {
        foreach (AggregatedApi api in _current)
            if (api.Version == version && api.Group == group)
                return api;
        return null;
    }
}
