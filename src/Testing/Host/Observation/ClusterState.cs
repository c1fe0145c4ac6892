using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.CustomResources;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Testing.Host.Journal;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Observation;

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
            foreach (var path in fields.Keys.Where(path => IsLeftOut(own, path, fields[path])).ToList()) fields.Remove(path);
            var origin = own.Exists(rule => rule.Covers(Origin.Path)) ? null : origins?.Of(source);
            var past = changes[(source.Resource, source.Namespace, source.Name)];
            var rewrites = await _rewrites.OfAsync(source, [.. past], request, masks, cancellationToken);
            rewrites?.RemoveAll(rewrite => IsLeftOut(own, rewrite.Path, rewrite.Before));
            states.Add(new(source.Resource, masks.Apply(source.Namespace), masks.Apply(source.Name), new(fields), origin)
            {
                EndedPhases = source.IsCustom ? await revisions.EndedPhasesAsync(source, writes, cancellationToken) : null,
                Identity = origins is null ? null : IdentityOf(source),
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

    private static bool IsLeftOut(List<IgnoreRule> rules, string path, string? value) =>
        Bookkeeping.IsRecord(path, value) || rules.Exists(rule => rule.Covers(path));

    private static ObjectIdentity IdentityOf(SourceObject source)
    {
        var metadata = source.Document["metadata"];
        var owners = metadata?["ownerReferences"] as JsonArray ?? [];
        var owner = owners.FirstOrDefault(reference => (bool?)reference?["controller"] == true)
            ?? owners.FirstOrDefault(reference => (string?)reference?["kind"] == "Pod");
        return new($"{metadata?["uid"]}", source.Name, owner?["uid"]?.ToString());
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
        "clustertrustbundles.certificates.k8s.io" =>
            stored.Name.StartsWith("kubernetes.io:kube-apiserver-serving:", StringComparison.Ordinal),

        // Which old revisions a Deployment has depends on how many changes its operator has handled at once.
        "replicasets.apps" => stored.Labels.ContainsKey("pod-template-hash") && stored.As<ReplicaSet>().Spec?.Replicas == 0,
        _ => stored.Labels.ContainsKey("kubernetes.io/bootstrapping")
            || stored.Labels.ContainsKey("kube-aggregator.kubernetes.io/automanaged"),
    };
}
