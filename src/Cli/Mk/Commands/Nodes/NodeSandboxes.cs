using Grpc.Core;
using MiniKube.Machinery.Grpc.Client;
using Runtime.V1;

namespace MiniKube.Cli.Mk.Commands.Nodes;

/// <summary>Removes the pods of a node through its container runtime, which then releases their mounts and addresses.</summary>
public static class NodeSandboxes
{
    public static TimeSpan DefaultTimeout { get; } = TimeSpan.FromSeconds(20);

    /// <summary>A hundred at once would share the CPUs until all of them time out.</summary>
    private const int AtOnce = 4;

    /// <summary>Stops and removes every sandbox. What the runtime fails to remove is left behind. After several timeouts the runtime
    /// counts as hung, and the remaining sandboxes are skipped.</summary>
    /// <returns>How many were removed.</returns>
    public static async Task<int> RemoveAllAsync(string socket, CancellationToken cancellationToken) =>
        (await RemoveAllAsync(socket, DefaultTimeout, cancellationToken)).Removed;

    /// <param name="timeout">For each call.</param>
    /// <returns>How many were removed, and why not all were; null if they were.</returns>
    public static async Task<(int Removed, string? Failure)> RemoveAllAsync(string socket, TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        using var channel = GrpcChannels.Open("unix://" + socket);
        var runtime = new RuntimeService.RuntimeServiceClient(channel);
        var (removed, timeouts) = (0, 0);
        RpcException? error = null;
        try
        {
            var sandboxes = await runtime.ListPodSandboxAsync(new ListPodSandboxRequest(), Options(timeout, cancellationToken));
            var few = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken };
            await Parallel.ForEachAsync(sandboxes.Items, few, async (sandbox, _) =>
            {
                if (Volatile.Read(ref timeouts) >= AtOnce) return;
                var failure = await RemoveAsync(runtime, sandbox.Id, timeout, cancellationToken);
                if (failure is null) Interlocked.Increment(ref removed);
                else error = failure;
                if (failure?.StatusCode == StatusCode.DeadlineExceeded) Interlocked.Increment(ref timeouts);
            });
            return (removed, error is null ? null : $"{sandboxes.Items.Count - removed} not removed, because {Reason(error, timeout)}");
        }
        catch (RpcException e)
        {
            return (0, Reason(e, timeout));
        }
    }

    private static string Reason(RpcException error, TimeSpan timeout) => error.StatusCode == StatusCode.DeadlineExceeded
        ? $"the runtime did not respond within {timeout.TotalSeconds:0.###}s (see --timeout)"
        : $"the runtime failed: {error.Status.Detail}";

    private static async Task<RpcException?> RemoveAsync(
        RuntimeService.RuntimeServiceClient runtime, string id, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            // containerd kills the containers of a sandbox that it stops, but CRI-O waits for them until the call's deadline.
            var filter = new ContainerFilter { PodSandboxId = id, State = new() { State = ContainerState.ContainerRunning } };
            var running = await runtime.ListContainersAsync(new() { Filter = filter }, Options(timeout, cancellationToken));
            foreach (var container in running.Containers)
                await runtime.StopContainerAsync(new() { ContainerId = container.Id, Timeout = 0 }, Options(timeout, cancellationToken));
            await runtime.StopPodSandboxAsync(new StopPodSandboxRequest { PodSandboxId = id }, Options(timeout, cancellationToken));
            await runtime.RemovePodSandboxAsync(new RemovePodSandboxRequest { PodSandboxId = id }, Options(timeout, cancellationToken));
            return null;
        }
        catch (RpcException e)
        {
            return e;
        }
    }

    private static CallOptions Options(TimeSpan timeout, CancellationToken cancellationToken) =>
        new(deadline: DateTime.UtcNow + timeout, cancellationToken: cancellationToken);
}
