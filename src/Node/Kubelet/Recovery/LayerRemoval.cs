using Containerd.Leases.V1;
using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Recovery;

/// <summary>Removes a layer by removing all that refers to it, and then waits for containerd's garbage collector. containerd refuses a
/// direct removal for good once it has collected a snapshot that lay on top of the layer.</summary>
internal sealed class LayerRemoval(GrpcChannel channel, CriRuntime runtime, UnpackedLayers layers)
{
    /// <summary>Pulls and loads hold what they have written with such a lease, and an interrupted one keeps it for a day.</summary>
    private const string ExpiringLeases = "labels.\"containerd.io/gc.expire\"";

    private readonly Leases.LeasesClient _leases = new(channel);

    /// <summary>Does nothing if a container or sandbox that has not ended uses the layer.</summary>
    /// <param name="images">All that have the layer.</param>
    /// <exception cref="RpcException">containerd has refused a step.</exception>
    public async Task RemoveAsync(string key, IReadOnlyList<Cri.Image> images, CancellationToken cancellationToken)
    {
        var children = (await layers.ListAsync(cancellationToken)).ToLookup(snapshot => snapshot.Parent, snapshot => snapshot.Name);
        List<string> above = [key];
        for (var i = 0; i < above.Count; i++) above.AddRange(children[above[i]]);
        if (above.Intersect(await ListRunningAsync(cancellationToken)).Any()) return;

        // The key of a layer is a digest. The others are the files of containers that have ended.
        foreach (var container in above.Where(name => !name.StartsWith("sha256:", StringComparison.Ordinal)))
            await layers.RemoveAsync(container, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var image in images) await runtime.RemoveImageAsync(image.Id, cancellationToken);

        var options = UnpackedLayers.Options(cancellationToken);
        foreach (var lease in (await _leases.ListAsync(new() { Filters = { ExpiringLeases } }, options)).Leases)
        {
            Task deletion = _leases.DeleteAsync(new() { Id = lease.Id }, options).ResponseAsync;
            await deletion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // its owner may have been faster
        }

        await ContainerdCollector.RunAsync(channel, cancellationToken);
    }

    private async Task<IEnumerable<string>> ListRunningAsync(CancellationToken cancellationToken)
    {
        var cri = new Cri.RuntimeService.RuntimeServiceClient(channel);
        var containers = (await cri.ListContainersAsync(new(), cancellationToken: cancellationToken)).Containers;
        var sandboxes = (await cri.ListPodSandboxAsync(new(), cancellationToken: cancellationToken)).Items;
        return containers.Where(container => container.State != Cri.ContainerState.ContainerExited).Select(container => container.Id)
            .Concat(sandboxes.Where(sandbox => sandbox.State == Cri.PodSandboxState.SandboxReady).Select(sandbox => sandbox.Id));
    }
}
