using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Schema.Yaml;

namespace MiniKube.Machinery.Cluster.Addons;

/// <summary>The manifests of <c>deploy/manifests</c>, which are embedded in this library.</summary>
internal static class AddonManifest
{
    /// <summary>The objects of an add-on, in order. In its text, <c>$(IMAGE)</c> stands for the image of the add-ons,
    /// <c>$(DOTNET_ROOT)</c> for the folder of the .NET runtime on the nodes, and <c>$(VOLUMES_DIR)</c> for that of the volumes.</summary>
    public static IReadOnlyList<JsonObject> Read(Addon addon, ProgramImage image, string volumes)
    {
        using var stream = typeof(AddonManifest).Assembly.GetManifestResourceStream(addon.Name + ".yaml")
            ?? throw new ClusterException($"add-on {addon.Name} has no manifest");
        using var reader = new StreamReader(stream);
        var text = reader.ReadToEnd()
            .Replace("$(IMAGE)", image.Name, StringComparison.Ordinal)
            .Replace("$(DOTNET_ROOT)", image.DotnetRoot, StringComparison.Ordinal)
            .Replace("$(VOLUMES_DIR)", volumes, StringComparison.Ordinal);
        return [.. YamlDocuments.Parse(text).Cast<JsonObject>()];
    }
}
