using MiniKube.Benchmarks.Testing;

namespace MiniKube.Benchmarks.Waits;

/// <summary>The cluster of <c>mk up --simulated</c>, and the originals as envtest starts them: without nodes and controllers.</summary>
internal static class TestClusterWaits
{
    private const string Start = "the start";

    public static async Task RunAsync(Terminal terminal, int size)
    {
        try
        {
            await terminal.TimeAsync(Start, $"mk up --simulated --nodes {size}");
            await UseKubectlAsync(terminal, size);
            await terminal.TimeAsync("`mk get pods`", "mk get pods");
            await terminal.TimeAsync("`mk status`", "mk status");
            await terminal.TimeAsync("`mk down`", "mk down");
        }
        finally
        {
            await terminal.WipeAsync();
        }
    }

    public static async Task RunOriginalAsync(Terminal terminal, int size, WaitsOptions options)
    {
        var peer = new EnvtestPeer(options.Etcd, options.Peer, $"{terminal.Folder}/peer");
        var (seconds, _) = await peer.MeasureAsync(server =>
        {
            server.WriteKubeconfig(terminal.Cluster.AdminKubeconfig);
            return UseKubectlAsync(terminal, size);
        });
        terminal.Record(Start, seconds);
    }

    private static async Task UseKubectlAsync(Terminal terminal, int size)
    {
        terminal.Write("pods.yaml", Manifests.Pods(30 * size));
        await terminal.TimeAsync("`kubectl apply`", "kubectl apply -f pods.yaml");
        await terminal.TimeAsync("`kubectl get pods`", "kubectl get pods");
    }
}
