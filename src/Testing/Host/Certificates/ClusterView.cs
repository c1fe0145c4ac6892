using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Testing.Host.Certificates;

/// <summary>The objects that the stand-in depends on, from the caches of the API server.</summary>
internal sealed class ClusterView(Dictionary<string, (ResourceDescriptor Resource, ObjectSnapshot Objects)> kinds)
{
    private static readonly (string Group, string Plural)[] Wanted =
        [("", "secrets"), .. Injection.Resources, .. Definitions.Plurals.Select(plural => (Definitions.Group, plural))];

    /// <summary>Those that are served.</summary>
    public IReadOnlyList<ResourceDescriptor> Resources => [.. kinds.Values.Select(kind => kind.Resource)];

    /// <summary>Views with the same version have the same objects.</summary>
    public string Version => string.Join(',', kinds.Values.Select(kind => kind.Objects.LastChange));

    /// <summary>The oldest first.</summary>
    public IReadOnlyList<ManagedObject> Certificates =>
        field ??= [.. All("certificates").Select(ManagedObject.Of).OrderBy(certificate => certificate.Metadata.CreationTimestamp)];

    public IReadOnlyList<ManagedObject> Issuers => field ??= [.. All("issuers").Concat(All("clusterissuers")).Select(ManagedObject.Of)];

    /// <summary>Has everything that was written before the call.</summary>
    public static async Task<ClusterView> ReadAsync(StorageParts storage, CancellationToken cancellationToken)
    {
        await storage.Served.CatchUpAsync(cancellationToken);
        var kinds = new Dictionary<string, (ResourceDescriptor, ObjectSnapshot)>(StringComparer.Ordinal);
        foreach (var (group, plural) in Wanted)
            if (storage.Served.Current.Find(group, "v1", plural) is { } resource)
                kinds[plural] = (resource, await storage.Reader.SnapshotAsync(resource, cancellationToken));
        return new ClusterView(kinds);
    }

    public IEnumerable<StoredObject> All(string plural) => kinds.TryGetValue(plural, out var kind) ? kind.Objects.Readable.Range() : [];

    public Secret? Secret(string ns, string name) => kinds.GetValueOrDefault("secrets").Objects?.Find(ns, name)?.As<Secret>();

    /// <summary>The Certificate that a Secret belongs to: the oldest that names it.</summary>
    public ManagedObject? CertificateOf(string ns, string secretName) =>
        Certificates.FirstOrDefault(certificate => certificate.Namespace == ns && certificate.SecretName == secretName);

    public string PathOf(string kind, string ns, string name) =>
        Resources.First(resource => resource.Kind == kind).Type.Path(ns.Length == 0 ? null : ns, name);
}
