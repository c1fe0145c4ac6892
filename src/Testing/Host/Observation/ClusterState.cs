using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.CustomResources;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Testing.Host.Journal;

namespace MiniKube.Testing.Host.Observation;

internal sealed record StateRequest
{
    /// <summary>Objects and fields to leave out. See <see cref="IgnoreRule"/>.</summary>
    public IReadOnlyList<string> Ignore { get; set; } = [];

    /// <summary>Objects to which a client gives random names, as <c>RESOURCE/PREFIX</c>.</summary>
    public IReadOnlyList<string> RandomNames { get; set; } = [];

    /// <summary>The user of the operator. Without it, objects have no <see cref="Origin"/>.</summary>
    public string? Operator { get; set; }

    /// <summary>The sequence number after which writes are steps, or are part of a history.</summary>
    public long After { get; set; }

    /// <summary>Limits a history to the writes of Secrets, which is much cheaper.</summary>
    public bool OnlySecrets { get; set; }
}

/// <summary>One object without what differs between any two clusters. Objects with generated names can have the same name here.</summary>
/// <param name="Fields">Values in JSON, by their paths.</param>
internal sealed record ObjectState(string Resource, string Namespace, string Name, SortedDictionary<string, string> Fields, Origin? Origin)
{
    /// <inheritdoc cref="OldRevisions.EndedPhasesAsync"/>
    public List<string>? EndedPhases { get; init; }

    /// <summary>Null unless the request names an operator.</summary>
    public ObjectIdentity? Identity { get; init; }

    /// <summary>Null unless the request names an operator, and that has changed the object.</summary>
    public List<Rewrite>? Rewrites { get; init; }
}

/// <summary>What tells an object from others in its own cluster.</summary>
/// <param name="Name">Without masks.</param>
/// <param name="Owner">The UID of its controller, or else of a pod that owns it, or null.</param>
internal sealed record ObjectIdentity(string Uid, string Name, string? Owner)
{
    public static ObjectIdentity Of(SourceObject source)
    {
        var metadata = source.Document["metadata"];
        var owners = metadata?["ownerReferences"] as JsonArray ?? [];
        var owner = owners.FirstOrDefault(reference => (bool?)reference?["controller"] == true)
            ?? owners.FirstOrDefault(reference => (string?)reference?["kind"] == "Pod");
        return new($"{metadata?["uid"]}", source.Name, owner?["uid"]?.ToString());
    }
}

/// <summary>An object as it is stored.</summary>
internal sealed record SourceObject(string Resource, bool IsCustom, string Namespace, string Name, JsonObject Document);

/// <summary>Reads all objects of a cluster, except heartbeats, histories, and what Kubernetes derives or creates for itself.</summary>
internal sealed class ClusterState(StorageParts storage, RequestJournal journal)
{
    private static readonly string[] SkippedResources =
    [
        "events", "events.events.k8s.io", "leases.coordination.k8s.io", "controllerrevisions.apps", "ipaddresses.networking.k8s.io",
        "flowschemas.flowcontrol.apiserver.k8s.io", "prioritylevelconfigurations.flowcontrol.apiserver.k8s.io",
    ];

    private readonly Rewrites _rewrites = new(new OldRevisions(storage));

    /// <exception cref="StatusException">400 for a rule that is not valid, 503 if the store does not answer.</exception>
    public async Task<List<ObjectState>> ReadAsync(StateRequest request, CancellationToken cancellationToken)
    {
        var rules = request.Ignore.Select(IgnoreRule.Parse).ToList();
        var objects = await ObjectsAsync(cancellationToken);
        var (writes, revisions) = (journal.Writes(), new OldRevisions(storage));
        var masks = new TextMasks(objects, writes, request.RandomNames.Select(IgnoreRule.Parse));
        var origins = request.Operator is { } user ? new Origins(journal, objects, masks, user, request.After) : null;
        var changes = writes.Where(write => write is { Changed: true, Revision: not null })
            .ToLookup(write => (write.Resource, write.Resource == "namespaces" ? "" : write.Namespace, write.Name));
        var states = new List<ObjectState>();
        foreach (var source in objects)
        {
            var own = rules.FindAll(rule => rule.Selects(source.Resource, source.Name));
            if (own.Exists(rule => rule.Path is null)) continue;
            var fields = new ObjectFields(source, masks).Read();
            foreach (var path in fields.Keys.Where(path => own.Exists(rule => rule.Covers(path))).ToList()) fields.Remove(path);
            var origin = own.Exists(rule => rule.Covers(Origins.Path)) ? null : origins?.Of(source);
            var past = changes[(source.Resource, source.Namespace, source.Name)];
            var rewrites = await _rewrites.OfAsync(source, [.. past], request, masks, cancellationToken);
            rewrites?.RemoveAll(rewrite => own.Exists(rule => rule.Covers(rewrite.Path)));
            states.Add(new(source.Resource, masks.Apply(source.Namespace), masks.Apply(source.Name), fields, origin)
            {
                EndedPhases = source.IsCustom ? await revisions.EndedPhasesAsync(source, writes, cancellationToken) : null,
                Identity = origins is null ? null : ObjectIdentity.Of(source),
                Rewrites = rewrites,
            });
        }

        return states;
    }

    public async Task<List<SourceObject>> ObjectsAsync(CancellationToken cancellationToken)
    {
        var resources = storage.Served.Current.All.Where(r => r.Virtual is null && !SkippedResources.Contains(r.QualifiedResource))
            .DistinctBy(r => r.QualifiedResource).ToList();
        while (await storage.Caches.CatchUpAsync(storage.Caches.For(resources[0]), cancellationToken) is not null)
            await Task.Delay(TimeSpan.FromMilliseconds(100), cancellationToken);
        var objects = new List<SourceObject>();
        foreach (var resource in resources)
        {
            var snapshot = await storage.Reader.SnapshotAsync(resource, cancellationToken);
            var name = resource.QualifiedResource;
            objects.AddRange(snapshot.Readable.Range().Where(stored => !IsKubernetesOwn(name, stored))
                .Select(stored => new SourceObject(name, resource.IsCustom, stored.Namespace, stored.Name, Parse(name, stored))));
        }

        return objects;
    }

    /// <summary>The schemas of definitions are not compared, and are often larger than everything else together.</summary>
    private static JsonObject Parse(string resource, StoredObject stored) =>
        resource == "customresourcedefinitions.apiextensions.k8s.io" && KnownDefinition.Of(stored) is { } definition
            ? ApiJson.ToDocument(definition.Object)
            : stored.Parse();

    private static bool IsKubernetesOwn(string resource, StoredObject stored) => resource switch
    {
        "services" or "endpoints" or "endpointslices.discovery.k8s.io" when stored.Key == "default/kubernetes" => true,
        "endpoints" => stored.Labels.ContainsKey("endpoints.kubernetes.io/managed-by"),
        "endpointslices.discovery.k8s.io" => stored.Labels.GetValueOrDefault("endpointslice.kubernetes.io/managed-by", "")
            .EndsWith("-controller.k8s.io", StringComparison.Ordinal),
        "serviceaccounts" => stored.Namespace == "kube-system",

        // Which old revisions a Deployment has depends on how many changes its operator has handled at once.
        "replicasets.apps" => stored.Labels.ContainsKey("pod-template-hash") && stored.As<ReplicaSet>().Spec?.Replicas == 0,
        _ => stored.Labels.ContainsKey("kubernetes.io/bootstrapping")
            || stored.Labels.ContainsKey("kube-aggregator.kubernetes.io/automanaged"),
    };
}
