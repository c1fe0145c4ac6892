using Containerd.Tasks.V1;
using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Node.Kubelet.Model;
using static MiniKube.Node.Kubelet.Runtime.CriRuntime;
using Records = Containerd.Containers.V1;

namespace MiniKube.Node.Kubelet.Runtime;

/// <summary>Deletes the tasks of ended containers and sandboxes that containerd fails to delete. Until a task is gone, the CRI reports its
/// container as running, and refuses to stop or remove it. containerd sends a signal before each attempt, which fails for good if an
/// interrupted attempt has left crun's state folder empty or removed it. A deletion without the signal succeeds.</summary>
public sealed class StoppedTasks(GrpcChannel channel, TimeProvider time, ILogger log)
{
    private const string DefaultRoot = "/run/containerd/runc";
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10), CallTimeout = TimeSpan.FromMinutes(1);

    private readonly Records.Containers.ContainersClient _containers = new(channel);
    private readonly Tasks.TasksClient _tasks = new(channel);
    private string[] _seen = [];

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Period, time, cancellationToken);
            await RunOnceAsync(cancellationToken);
        }
    }

    /// <summary>Deletes the tasks that had already stopped at the previous call. Not thread-safe.</summary>
    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        var earlier = _seen;
        _seen = await ListStoppedAsync(cancellationToken);
        await Task.WhenAll(_seen.Intersect(earlier).Select(id => TryDeleteAsync(id, cancellationToken)));
    }

    private async Task<string[]> ListStoppedAsync(CancellationToken cancellationToken)
    {
        try
        {
            var response = await Call(_tasks.ListAsync(new(), Options(cancellationToken)), cancellationToken);
            return [.. response.Tasks.Where(task => task.Status == MainProcessStatus.Stopped).Select(task => task.Id)];
        }
        catch (RuntimeException)
        {
            return []; // the runtime is down, which the node's status reports, or it is not containerd
        }
    }

    private async Task TryDeleteAsync(string id, CancellationToken cancellationToken)
    {
        try
        {
            var record = (await Call(_containers.GetAsync(new() { Id = id }, Options(cancellationToken)), cancellationToken)).Container;
            if (!record.Labels.ContainsKey(RuntimeLabels.PodUid)) return;
            try
            {
                await DeleteAsync(id, cancellationToken);
            }
            catch (RuntimeException e) when (e.Code == "Unknown" && StateFolder(id, record) is { } folder && !Directory.Exists(folder))
            {
                // containerd does not recognize crun's message for a missing folder, but crun deletes an empty one without an error.
                Directory.CreateDirectory(folder);
                await DeleteAsync(id, cancellationToken);
            }
            log.CleanedUp("stopped task", id);
        }
        catch (Exception e) when (e is RuntimeException or IOException or UnauthorizedAccessException)
        {
            if (e is not RuntimeException { IsNotFound: true }) log.CleanUpFailed($"stopped task {id}: {e.Message}");
        }
    }

    private async Task DeleteAsync(string id, CancellationToken cancellationToken) =>
        await Call(_tasks.DeleteAsync(new() { ContainerId = id }, Options(cancellationToken)), cancellationToken);

    /// <returns>Null if the container has another shim than that for runc and crun.</returns>
    private static string? StateFolder(string id, Records.Container record)
    {
        if (record.Runtime?.Options is not { TypeUrl: "containerd.runc.v1.Options" } options) return null;
        var root = Records.RuncOptions.Parser.ParseFrom(options.Value).Root;
        return Path.Combine(root.Length > 0 ? root : DefaultRoot, ContainerdNamespace.Name, id);
    }

    private CallOptions Options(CancellationToken cancellationToken) =>
        new([ContainerdNamespace.Header], (time.GetUtcNow() + CallTimeout).UtcDateTime, cancellationToken);
}
