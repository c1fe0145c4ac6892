using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Node.Proxy.Repairs;

/// <summary>What the CNI plugins have set up for one sandbox, from the record that the container runtime keeps until its teardown.
/// </summary>
/// <param name="Links">Its devices on the node's side.</param>
internal sealed record PodAttachment(string Sandbox, IReadOnlyList<string> Links, IReadOnlyList<(string Pod, string Gateway)> Addresses)
{
    /// <summary>Whether the plugin <c>ptp</c> has connected it, with a route of its own.</summary>
    public bool IsPointToPoint { get; private init; }

    /// <summary>The input that the plugin <c>portmap</c> got. Null if the network does not use it.</summary>
    public string? PortMapInput { get; private init; }

    /// <summary>The <c>hostIP</c> of each host port; empty for all addresses.</summary>
    private IReadOnlyList<string> HostIPs { get; init; } = [];

    public static List<PodAttachment> ReadAll(string folder) =>
        Directory.Exists(folder) ? [.. Directory.EnumerateFiles(folder).Select(Read).OfType<PodAttachment>()] : [];

    public bool HasHostPorts(IpFamily family) => PortMapInput is not null && Addresses.Any(a => IpFamily.Of(a.Pod) == family)
        && HostIPs.Any(ip => ip.Length == 0 || IpFamily.Of(ip) == family);

    private static PodAttachment? Read(string file)
    {
        try
        {
            return Parse(JsonElement.Parse(File.ReadAllBytes(file)));
        }
        catch (Exception e) when (e is JsonException or IOException or InvalidOperationException or KeyNotFoundException or FormatException)
        {
            // It is being written or removed, or it belongs to another program.
            return null;
        }
    }

    private static PodAttachment? Parse(JsonElement record)
    {
        var (result, network) = (record.GetProperty("result"), JsonElement.Parse(record.GetProperty("config").GetBytesFromBase64()));
        List<string> links = [.. result.Items("interfaces").Where(link => link.Text("sandbox").Length == 0).Select(l => l.Text("name"))];
        if (links.Count == 0 || !record.Text("cniArgs").Contains("\"K8S_POD_UID\"", StringComparison.Ordinal)) return null;
        var plugins = network.Items("plugins").ToLookup(plugin => plugin.Text("type"));
        var ports = record.TryGetProperty("capabilityArgs", out var capabilities) ? capabilities.Items("portMappings") : [];
        return new(record.Text("containerId"), links,
            [.. result.Items("ips").Select(ip => (ip.Text("address").Split('/')[0], ip.Text("gateway")))])
        {
            IsPointToPoint = plugins.Contains("ptp"),
            PortMapInput = plugins["portmap"].Select(plugin => InputOf(plugin, network, ports, result)).FirstOrDefault(),
            // containerd capitalizes the name, and other runtimes do not.
            HostIPs = ports.ConvertAll(port => port.Text("HostIP") + port.Text("hostIP")),
        };
    }

    private static string InputOf(JsonElement plugin, JsonElement network, List<JsonElement> ports, JsonElement result)
    {
        var input = JsonObject.Create(plugin)!;
        input["name"] = network.Text("name");
        input["cniVersion"] = network.Text("cniVersion");
        input["runtimeConfig"] = new JsonObject { ["portMappings"] = new JsonArray([.. ports.Select(port => JsonObject.Create(port))]) };
        input["prevResult"] = JsonObject.Create(result);
        return input.ToJsonString();
    }
}
