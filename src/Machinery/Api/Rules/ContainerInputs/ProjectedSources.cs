using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules.ContainerInputs;

/// <summary>Collects the files of every source that a volume can project.</summary>
public sealed class ProjectedSources(IReferencedObjects objects, ITokenSource tokens, ICertificateSource? certificates = null)
{
    /// <summary>A configMap, secret or downwardAPI volume is a projection of one source. Null for volumes of other types.</summary>
    public static ProjectedVolumeSource? Projection(Volume volume)
    {
        static ProjectedVolumeSource Of(int? mode, VolumeProjection source) => new() { DefaultMode = mode, Sources = [source] };
        if (volume.ConfigMap is { } map)
            return Of(map.DefaultMode, new VolumeProjection
            {
                ConfigMap = new ConfigMapProjection { Name = map.Name, Items = map.Items, Optional = map.Optional },
            });
        if (volume.Secret is { } secret)
            return Of(secret.DefaultMode, new VolumeProjection
            {
                Secret = new SecretProjection { Name = secret.SecretName, Items = secret.Items, Optional = secret.Optional },
            });
        if (volume.DownwardAPI is { } downward)
            return Of(downward.DefaultMode, new VolumeProjection { DownwardAPI = new DownwardAPIProjection { Items = downward.Items } });
        return volume.Projected;
    }

    /// <summary>Passes the files of one source to <paramref name="add"/>.</summary>
    /// <returns>When they should be read again although no object has changed.</returns>
    /// <exception cref="VolumeException">An object or a key is missing, or the source is not supported.</exception>
    public async Task<DateTimeOffset> ProjectAsync(Pod pod, string volume, VolumeProjection source, int? mode, PodFacts facts,
        Action<IEnumerable<KeyValuePair<string, VolumeFile>>> add, CancellationToken cancellationToken)
    {
        if (source.ClusterTrustBundle is { } trust)
        {
            var bundles = await Certificates.TrustBundlesAsync(pod, cancellationToken).ConfigureAwait(false);
            add([KeyValuePair.Create(trust.Path, Private(pod, TrustBundles.Project(trust, bundles), mode))]);
        }

        if (source.PodCertificate is { } own)
        {
            var (key, chain, renewal) = await Certificates.CredentialAsync(pod, volume, own, cancellationToken).ConfigureAwait(false);
            (string? Path, string Text)[] files =
                [(own.CredentialBundlePath, key + chain), (own.KeyPath, key), (own.CertificateChainPath, chain)];
            add(files.Where(f => f.Path is { Length: > 0 }).Select(f => KeyValuePair.Create(f.Path!, Private(pod, f.Text, mode))));
            return renewal;
        }

        if (source.ConfigMap is { } map)
            add(await ConfigMapAsync(pod, map.Name ?? "", map.Items, mode, map.Optional, cancellationToken).ConfigureAwait(false));
        if (source.Secret is { } secret)
            add(await SecretAsync(pod, secret.Name ?? "", secret.Items, mode, secret.Optional, cancellationToken).ConfigureAwait(false));
        if (source.DownwardAPI is { } downward) add(Downward(pod, downward.Items, mode, facts));
        if (source.ServiceAccountToken is not { } wanted) return DateTimeOffset.MaxValue;
        var (file, refresh) = await TokenAsync(pod, wanted, mode, cancellationToken).ConfigureAwait(false);
        add([KeyValuePair.Create(wanted.Path, file)]);
        return refresh;
    }

    public async Task<IReadOnlyDictionary<string, VolumeFile>> ConfigMapAsync(
        Pod pod, string name, IReadOnlyList<KeyToPath>? items, int? mode, bool? optional, CancellationToken cancellationToken)
    {
        var map = await objects.ConfigMapAsync(pod, name, cancellationToken).ConfigureAwait(false);
        if (map is not null) return VolumeFiles.From(map, items, mode, optional == true);
        return optional == true ? Empty : throw new VolumeException($"configmap \"{name}\" not found");
    }

    public async Task<IReadOnlyDictionary<string, VolumeFile>> SecretAsync(
        Pod pod, string name, IReadOnlyList<KeyToPath>? items, int? mode, bool? optional, CancellationToken cancellationToken)
    {
        var secret = await objects.SecretAsync(pod, name, cancellationToken).ConfigureAwait(false);
        if (secret is not null) return VolumeFiles.From(secret, items, mode, optional == true);
        return optional == true ? Empty : throw new VolumeException($"secret \"{name}\" not found");
    }

    /// <summary>Creates the files lazily.</summary>
    /// <exception cref="VolumeException">An item names no field that is offered.</exception>
    public static IEnumerable<KeyValuePair<string, VolumeFile>> Downward(Pod pod, IReadOnlyList<DownwardAPIVolumeFile>? items, int? mode,
        PodFacts facts)
    {
        foreach (var item in items ?? [])
        {
            var text = item.FieldRef is { } field ? FieldPaths.Field(pod, field.FieldPath, facts.PodAddresses, facts.HostAddresses)
                : item.ResourceFieldRef is { } resource
                ? FieldPaths.Resource(pod, resource.ContainerName ?? "", resource, facts.Allocatable)
                : null;
            if (text is null) throw new VolumeException($"unsupported reference for {item.Path}");
            yield return KeyValuePair.Create(item.Path, VolumeFile.Text(text, item.Mode ?? mode ?? VolumeFiles.DefaultMode));
        }
    }

    public async Task<(VolumeFile File, DateTimeOffset RefreshAt)> TokenAsync(Pod pod, ServiceAccountTokenProjection source, int? mode,
        CancellationToken cancellationToken)
    {
        var token = await tokens.GetAsync(pod, source.Audience, source.ExpirationSeconds ?? 3600, cancellationToken).ConfigureAwait(false);
        return (Private(pod, token.Token, mode), token.RefreshAt);
    }

    private ICertificateSource Certificates =>
        certificates ?? throw new VolumeException("clusterTrustBundle and podCertificate projections need a real kubelet");

    /// <summary>The file belongs to the one user that all containers run as, if there is one.</summary>
    private static VolumeFile Private(Pod pod, string text, int? mode)
    {
        var user = CommonUser(pod);
        var restricted = user is not null || pod.Spec?.SecurityContext?.FsGroup is not null;
        return VolumeFile.Text(text, restricted ? 0b110_000_000 : mode ?? VolumeFiles.DefaultMode) with { Owner = user };
    }

    private static IReadOnlyDictionary<string, VolumeFile> Empty { get; } = new Dictionary<string, VolumeFile>();

    private static long? CommonUser(Pod pod)
    {
        var users = (pod.Spec?.InitContainers ?? []).Concat(pod.Spec?.Containers ?? [])
            .Select(c => c.SecurityContext?.RunAsUser ?? pod.Spec?.SecurityContext?.RunAsUser).Distinct().ToArray();
        return users is [{ } only] ? only : null;
    }
}

/// <summary>A bound token, the moment from which it should be replaced, and the one at which it expires.</summary>
public sealed record BoundToken(string Token, DateTimeOffset RefreshAt, DateTimeOffset ExpiresAt)
{
    public DateTimeOffset ReceivedAt { get; init; }
}

/// <summary>Gives service-account tokens bound to pods, cached until they want replacing.</summary>
public interface ITokenSource
{
    /// <exception cref="VolumeException">The API server refused.</exception>
    /// <exception cref="ObjectUnavailableException">The API server could not be asked.</exception>
    Task<BoundToken> GetAsync(Pod pod, string? audience, long expirationSeconds, CancellationToken cancellationToken);
}
