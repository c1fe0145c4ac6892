using Containerd.Leases.V1;
using Grpc.Core;
using Grpc.Net.Client;

namespace MiniKube.Node.Kubelet.Recovery;

/// <summary>containerd's garbage collector, which otherwise runs at some time after a deletion.</summary>
internal static class ContainerdCollector
{
    /// <summary>Returns when everything that nothing refers to is gone.</summary>
    /// <exception cref="RpcException">containerd has refused a step.</exception>
    public static async Task RunAsync(GrpcChannel channel, CancellationToken cancellationToken)
    {
        // Only the deletion of a lease can wait for the garbage collector.
        var leases = new Leases.LeasesClient(channel);
        var options = UnpackedLayers.Options(cancellationToken);
        var id = UnpackedLayers.Temporary + Guid.NewGuid();
        await leases.CreateAsync(new() { Id = id }, options);
        await leases.DeleteAsync(new() { Id = id, Sync = true }, options);
    }
}
