using Grpc.Core;
using MiniKube.Machinery.Grpc.Client;
using Runtime.V1;

namespace MiniKube.Cli.Mk.Commands.Nodes;

/// <summary>Removes the pods of a node through its container runtime, which then releases their mounts and addresses.</summary>
public static class NodeSandboxes
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <summary>A hundred at once would share the CPUs until all of them time out.</summary>
    private const int AtOnce = 4;

    /// <summary>Stops and removes every sandbox. What the runtime fails to remove is left behind. After several timeouts the runtime
    /// counts as hung, and the remaining sandboxes are skipped.</summary>
    /// <returns>How many were removed.</returns>
    public static async Task<int> RemoveAllAsync(string socket, CancellationToken cancellationToken)
    {
        using var channel = GrpcChannels.Open("unix://" + socket);
        var runtime = new RuntimeService.RuntimeServiceClient(channel);
        var (removed, timeouts) = (0, 0);
        try
        {
            var sandboxes = await runtime.ListPodSandboxAsync(new ListPodSandboxRequest(), Options(cancellationToken));
            var few = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken };
            await Parallel.ForEachAsync(sandboxes.Items, few, async (sandbox, _) =>
            {
                if (Volatile.Read(ref timeouts) >= AtOnce) return;
                var result = await RemoveAsync(runtime, sandbox.Id, cancellationToken);
                if (result == StatusCode.OK) Interlocked.Increment(ref removed);
                else if (result == StatusCode.DeadlineExceeded) Interlocked.Increment(ref timeouts);
            });
        }
        catch (RpcException)
        {
            // The runtime does not respond.
        }

        return removed;
    }

    private static async Task<StatusCode> RemoveAsync(
        RuntimeService.RuntimeServiceClient runtime, string id, CancellationToken cancellationToken)
    {
        try
        {
            await runtime.StopPodSandboxAsync(new StopPodSandboxRequest { PodSandboxId = id }, Options(cancellationToken));
            await runtime.RemovePodSandboxAsync(new RemovePodSandboxRequest { PodSandboxId = id }, Options(cancellationToken));
            return StatusCode.OK;
        }
        catch (RpcException e)
        {
            return e.StatusCode;
        }
    }

    private static CallOptions Options(CancellationToken cancellationToken) =>
        new(deadline: DateTime.UtcNow + Timeout, cancellationToken: cancellationToken);
}
