using System.Text.Json.Nodes;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Machinery.Cluster.Addons;

/// <summary>The manifests of <c>deploy/manifests</c>, which are embedded in this library.</summary>
internal static class AddonManifest
{
    /// <summary>In the order in which they are applied: the policies for nodes, which have no program, and then the add-ons.</summary>
    public static IEnumerable<string> Names => ["nodes", .. Addon.All.Select(a => a.Name)];

    /// <summary>The objects of a manifest, in order. In its text, <c>$(IMAGE)</c> stands for the image of the add-ons,
    /// <c>$(DOTNET_ROOT)</c> for the folder of .NET or of the native executable, <c>$(VOLUMES_DIR)</c> for that of the volumes,
    /// <c>$(CLUSTER_DNS)</c> for the address of the DNS server, <c>$(EXPOSURE)</c> for how clients reach the gateway, and
    /// <c>$(MULTI_TENANT)</c> for that setting.</summary>
    public static IReadOnlyList<JsonObject> Read(string name, ProgramImage image, string volumes,
        string clusterDns = ClusterNetwork.ClusterDns, bool hasLoadBalancers = true, bool hasTenants = false)
    {
        using var stream = typeof(AddonManifest).Assembly.GetManifestResourceStream(name + ".yaml")
            ?? throw new ClusterException($"add-on {name} has no manifest");
        using var reader = new StreamReader(stream);
        var text = reader.ReadToEnd()
            .Replace("$(IMAGE)", image.Name, StringComparison.Ordinal)
            .Replace("$(DOTNET_ROOT)", JsonValue.Create(image.DotnetRoot).ToJsonString(), StringComparison.Ordinal)
            .Replace("$(CLUSTER_DNS)", clusterDns, StringComparison.Ordinal)
            .Replace("$(EXPOSURE)", hasLoadBalancers ? "LoadBalancer" : "HostPort", StringComparison.Ordinal)
            .Replace("$(MULTI_TENANT)", hasTenants ? "true" : "false", StringComparison.Ordinal)
            .Replace("$(VOLUMES_DIR)", volumes, StringComparison.Ordinal);
        return [.. YamlDocuments.Parse(text).Cast<JsonObject>()];
    }
}
