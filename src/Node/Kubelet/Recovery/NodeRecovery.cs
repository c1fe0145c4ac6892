using System.Text.Json.Nodes;
using Grpc.Net.Client;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Runtime;
using Records = Containerd.Containers.V1;

namespace MiniKube.Node.Kubelet.Recovery;

/// <summary>Unlike Kubernetes, clears away what a power cut has left, before the kubelet acts on any pod.</summary>
/// <param name="images">Null unless the runtime is the node's own containerd.</param>
internal sealed class NodeRecovery(GrpcChannel channel, CniRecords cni, ImageRepair? images, KubeletPaths paths, TimeProvider time,
    ILogger log)
{
    private static readonly TimeSpan Retry = TimeSpan.FromMilliseconds(250);
    private readonly TaskCompletionSource _finished = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Cri.RuntimeService.RuntimeServiceClient _runtime = new(channel);

    /// <summary>Completes once the runtime has responded, even if a step has failed.</summary>
    public Task Finished => _finished.Task;

    public async Task RunAsync(string bootId, CancellationToken cancellationToken)
    {
        await WaitForRuntimeAsync(cancellationToken);
        try
        {
            var sandboxes = (await _runtime.ListPodSandboxAsync(new(), cancellationToken: cancellationToken)).Items;
            foreach (var sandbox in sandboxes) cni.RemoveDamagedResults(sandbox.Id);
            var containers = (await _runtime.ListContainersAsync(new(), cancellationToken: cancellationToken)).Containers;
            var isIdle = sandboxes.All(s => s.State != Cri.PodSandboxState.SandboxReady)
                && containers.All(c => c.State != Cri.ContainerState.ContainerRunning);
            if (isIdle && RegularFiles.ReadEnd(paths.BootId) != bootId)
                await RecoverFromBootAsync([.. sandboxes.Select(s => s.Id), .. containers.Select(c => c.Id)], cancellationToken);
            RegularFiles.Replace(paths.BootId, bootId);
            if (images is not null) await images.StartAsync(isIdle, cancellationToken);
        }
        catch (Exception e)
        {
            cancellationToken.ThrowIfCancellationRequested();
            log.CleanUpFailed(e.Message);
        }
        _finished.SetResult();
    }

    private async Task RecoverFromBootAsync(HashSet<string> known, CancellationToken cancellationToken)
    {
        var status = await _runtime.StatusAsync(new() { Verbose = true }, cancellationToken: cancellationToken);
        cni.RemoveLeakedAddresses(known, (string?)JsonNode.Parse(status.Info.GetValueOrDefault("config", "{}"))?["cni"]?["confTemplate"]);
        if (images is null) return;
        // The CRI skips a container whose folder is lost. Its record would keep its snapshot and its image on the disk forever.
        var (records, options) = (new Records.Containers.ContainersClient(channel), UnpackedLayers.Options(cancellationToken));
        var all = await records.ListAsync(new() { Filters = { "labels.\"io.cri-containerd.kind\"" } }, options);
        foreach (var lost in all.Containers.Where(container => !known.Contains(container.Id)))
        {
            await records.DeleteAsync(new() { Id = lost.Id }, options);
            log.CleanedUp("lost container", lost.Id);
        }
    }

    private async Task WaitForRuntimeAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await new CriRuntime(channel, time).VersionAsync(cancellationToken);
                return;
            }
            catch (RuntimeException)
            {
                await Task.Delay(Retry, time, cancellationToken); // the status of the node reports the error
            }
        }
    }
}
