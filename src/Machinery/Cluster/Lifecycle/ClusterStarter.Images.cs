using MiniKube.Machinery.Cluster.Addons;
using MiniKube.Machinery.Cluster.Images;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>The images that a start gives to the nodes.</summary>
internal sealed partial class ClusterStarter
{
    private static readonly TimeSpan RemovalTimeout = TimeSpan.FromMinutes(1);

    /// <param name="ControlPlane">Null unless it consists of static pods.</param>
    internal sealed record NodeImageSet(string Local, ProgramImage Addons, ProgramImage? ControlPlane, string? LocalMarker = null);

    private async Task<NodeImageSet> BuildImagesAsync(CancellationToken cancellationToken)
    {
        var local = LocalImages.EnsureAsync(_paths.Images, cancellationToken);
        var addons = await ProgramImage.OfAddonsAsync(_paths.Binaries, cancellationToken).ConfigureAwait(false);
        var programs = cluster.Processes.Where(p => p.Spec.StaticPod is not null).Select(p => p.Spec.FileName).Distinct().ToList();
        var controlPlane = programs.Count == 0 ? null
            : await ProgramImage.OfControlPlaneAsync(programs, cancellationToken).ConfigureAwait(false);
        addons.EnsureArchive(_paths.Images);
        controlPlane?.EnsureArchive(_paths.Images);
        var archive = await local.ConfigureAwait(false);
        return new NodeImageSet(archive, addons, controlPlane, LocalImages.MarkerOf(archive));
    }

    private async Task<bool> ImportAsync(int node, NodeImageSet images, CancellationToken cancellationToken)
    {
        List<string> archives = [images.Local, images.Addons.EnsureArchive(_paths.Images)];
        if (ClusterNetwork.IsControlPlaneNode(node)) archives.Add(images.ControlPlane!.EnsureArchive(_paths.Images));
        await _containers.StartRuntimeAsync(node, cancellationToken).ConfigureAwait(false);
        return await NodeImages.ImportAsync(_paths.ContainerdSocket(node), archives, time, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Restores the admission policies before it waits for any worker node, so that a stolen one cannot prevent that.</summary>
    internal async Task FinishImportsAsync(ProgramImage image, Dictionary<int, Task<bool>> imports, ClusterReadiness readiness, bool isNew,
        CancellationToken cancellationToken)
    {
        if (!isNew)
        {
            await using var client = cluster.Connect();
            var installer = Installer(client, image);
            foreach (var text in await installer.ApplyPoliciesAsync(cancellationToken).ConfigureAwait(false))
                progress.Line("!", "policies", text);
        }

        await progress.StepAsync("node images", () => readiness.WaitForImportsAsync(imports, cancellationToken),
            n => n == 0 ? "already imported" : $"imported into {Count(n, "node")}").ConfigureAwait(false);
    }

    /// <summary>Removes the images of earlier builds. Call it after the pods that use them have been replaced.</summary>
    internal async Task RemoveOldImagesAsync(int node, NodeImageSet images, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(RemovalTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            foreach (var name in new[] { images.Addons.Name, images.ControlPlane?.Name, images.LocalMarker }.OfType<string>())
                await NodeImages.RemoveOtherTagsAsync(_paths.ContainerdSocket(node), name, either.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            var reason = timeout.IsCancellationRequested ? "containerd does not respond" : e.Message;
            progress.Line("!", "node images", $"old ones were not removed from {ClusterNetwork.NodeName(node)}: {reason}");
        }
    }
}
