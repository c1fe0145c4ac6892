using System.Text.Json;

namespace MiniKube.Machinery.Cluster;

/// <summary>The setting <see cref="ClusterSpec.MultiTenant"/>.</summary>
internal static class Tenancy
{
    /// <summary>Whether saved settings are from version 0.1.0, in which every cluster with real nodes had the limits for tenants.</summary>
    /// <param name="json">A JSON object.</param>
    public static bool IsUnstated(string json)
    {
        using var settings = JsonDocument.Parse(json);
        return !settings.RootElement.TryGetProperty("multiTenant", out _);
    }
}
