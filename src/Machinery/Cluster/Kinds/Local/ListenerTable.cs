using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Machinery.Cluster.Kinds.Local;

/// <summary>Finds a process by the port it listens on. Those of nodes have the same ports, so their address belongs to the key.</summary>
internal sealed class ListenerTable
{
    private readonly Dictionary<(string Address, int Port), string> _listeners = [];
    private readonly HashSet<string> _nodes;

    public ListenerTable(LocalCluster cluster)
    {
        _nodes = [.. cluster.Plan.NodeNumbers.Select(cluster.Plan.Network.NodeIp)];
        for (var n = 1; n <= cluster.Spec.Stores; n++) Add(cluster.Plan.Addresses.StorePeer(n), $"store-{n}");
        foreach (var process in cluster.Processes) Add(process.Spec.Address, process.Name);
    }

    public string? Find(string address, int port) => _listeners.GetValueOrDefault(Key(address, port));

    private void Add(string url, string name)
    {
        if (Uri.TryCreate(url, UriKind.Absolute, out var address) && address.Port > 0) _listeners[Key(address.Host, address.Port)] = name;
    }

    private (string Address, int Port) Key(string address, int port) => (_nodes.Contains(address) ? address : "", port);
}
