using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

/// <summary>The two fields that name the source of a claim. <c>dataSource</c> is the older one, for claims and snapshots in the same
/// namespace.</summary>
internal static class DataSources
{
    /// <summary>Drops a source in another namespace, and a <c>dataSource</c> of another kind, unless the stored claim has one.</summary>
    /// <param name="old">Null for a new claim.</param>
    public static PersistentVolumeClaimSpec Supported(PersistentVolumeClaimSpec spec, PersistentVolumeClaimSpec? old)
    {
        if (spec.DataSourceRef is { Namespace.Length: > 0 } && old?.DataSourceRef is null)
            spec = spec with { DataSourceRef = null };
        bool isKept = spec.DataSourceRef is not null || old?.DataSource is not null || old?.DataSourceRef is not null
            || spec.DataSource is { ApiGroup: null or "", Kind: "PersistentVolumeClaim" }
                or { ApiGroup: "snapshot.storage.k8s.io", Kind: "VolumeSnapshot" };
        return isKept ? spec : spec with { DataSource = null };
    }

    /// <summary>Copies the field that is set to the other one.</summary>
    public static PersistentVolumeClaimSpec InBothForms(PersistentVolumeClaimSpec spec) => spec switch
    {
        { DataSource: { } source, DataSourceRef: null } =>
            spec with { DataSourceRef = new() { ApiGroup = source.ApiGroup, Kind = source.Kind, Name = source.Name } },
        { DataSource: null, DataSourceRef: { Namespace: null or "" } source } =>
            spec with { DataSource = new() { ApiGroup = source.ApiGroup, Kind = source.Kind, Name = source.Name } },
        _ => spec,
    };
}
