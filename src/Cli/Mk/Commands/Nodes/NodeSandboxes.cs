using Grpc.Core;
using MiniKube.Machinery.Grpc.Client;
using Runtime.V1;

namespace MiniKube.Cli.Mk.Commands.Nodes;

/// <summary>Removes the pods of a node through its container runtime, which then releases their mounts and addresses.</summary>
public static class NodeSandboxes
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <summary>Stops and removes every sandbox. What the runtime fails to remove is left behind.</summary>
    /// <returns>How many were removed.</returns>
    public static async Task<int> RemoveAllAsync(string socket, CancellationToken cancellationToken)
    {
        using var channel = GrpcChannels.Open("unix://" + socket);
        var runtime = new RuntimeService.RuntimeServiceClient(channel);
        try
        {
            var sandboxes = await runtime.ListPodSandboxAsync(new ListPodSandboxRequest(), Options(cancellationToken));
            var removed = await Task.WhenAll(sandboxes.Items.Select(s => RemoveAsync(runtime, s.Id, cancellationToken)));
            return removed.Count(done => done);
        }
        catch (RpcException)
        {
            return 0;
        }
    }

    private static async Task<bool> RemoveAsync(RuntimeService.RuntimeServiceClient runtime, string id, CancellationToken cancellationToken)
    {
        try
        {
            await runtime.StopPodSandboxAsync(new StopPodSandboxRequest { PodSandboxId = id }, Options(cancellationToken));
            await runtime.RemovePodSandboxAsync(new RemovePodSandboxRequest { PodSandboxId = id }, Options(cancellationToken));
            return true;
        }
        catch (RpcException)
        {
            return false;
        }
    }

    private static CallOptions Options(CancellationToken cancellationToken) =>
        new(deadline: DateTime.UtcNow + Timeout, cancellationToken: cancellationToken);
}
