namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>A member of a store: who it is, and where it is reached. The flags are etcd's, so either program can take its place.</summary>
public sealed record StoreMember(string Name, string DataFolder, string ClientUrl, string PeerUrl)
{
    /// <summary>Whether clients on its own machine can also use 127.0.0.1.</summary>
    public bool ListensOnLoopback { get; init; }

    private string ListenUrls => ListensOnLoopback ? $"https://127.0.0.1:{new Uri(ClientUrl).Port},{ClientUrl}" : ClientUrl;

    /// <summary>The value of <c>--initial-cluster</c>.</summary>
    public static string InitialCluster(IEnumerable<StoreMember> members) => string.Join(',', members.Select(m => $"{m.Name}={m.PeerUrl}"));

    public IReadOnlyList<string> Flags(string initialCluster) =>
    [
        $"--name={Name}", $"--data-dir={DataFolder}", $"--initial-cluster={initialCluster}", $"--initial-advertise-peer-urls={PeerUrl}",
        $"--listen-peer-urls={PeerUrl}", $"--listen-client-urls={ListenUrls}", $"--advertise-client-urls={ClientUrl}",
    ];
}
