using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Node.Agent.Reporting;

/// <summary>The settings of this machine's probe. They are those of its pods, from the configuration of the CNI plugins.</summary>
/// <param name="Address">The last address of the machine's pod network, which the plugins never give to a pod.</param>
/// <param name="Cluster">The network of all pods. The probe sends nothing beyond it.</param>
internal sealed record ProbePlan(IPAddress Address, IPAddress Gateway, int Mtu, IPNetwork Cluster)
{
    /// <exception cref="ClusterException">The machine has no pod network yet.</exception>
    public static ProbePlan Read(LocalCluster cluster)
    {
        var file = cluster.Spec.ExternalRuntime is null ? ContainerdProcess.CniConfigFile(1, cluster.Paths) : ExternalCni.ConfigFile;
        return (File.Exists(file) ? Parse(File.ReadAllText(file), IPNetwork.Parse(cluster.Spec.PodCidr)) : null)
            ?? throw new ClusterException("its node has no pod network yet");
    }

    /// <summary>Null if the configuration has no IPv4 network.</summary>
    internal static ProbePlan? Parse(string configuration, IPNetwork cluster)
    {
        try
        {
            var plugin = JsonNode.Parse(configuration)?["plugins"]?[0];
            return (plugin?["ipam"]?["ranges"]?.AsArray() ?? []).Select(range => IPNetwork.Parse((string?)range?[0]?["subnet"] ?? ""))
                .Where(network => network.BaseAddress.AddressFamily == AddressFamily.InterNetwork)
                .Select(own => new ProbePlan(At(own, uint.MaxValue >> own.PrefixLength), At(own, 1), (int?)plugin!["mtu"] ?? 1500, cluster))
                .FirstOrDefault();
        }
        catch (Exception e) when (e is JsonException or FormatException or InvalidOperationException)
        {
            return null;
        }
    }

    private static IPAddress At(IPNetwork network, uint offset)
    {
        var bytes = network.BaseAddress.GetAddressBytes();
        BinaryPrimitives.WriteUInt32BigEndian(bytes, BinaryPrimitives.ReadUInt32BigEndian(bytes) + offset);
        return new IPAddress(bytes);
    }
}
