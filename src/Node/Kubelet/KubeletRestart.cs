using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Node.Kubelet;

/// <summary>Ends the kubelet when something changes that it reads only at startup. Its supervisor starts it again, and the containers keep
/// running.</summary>
public static class KubeletRestart
{
    /// <summary>Runs the kubelet until it ends. If one of the watchers fails, stops the kubelet as a signal would, and throws.</summary>
    public static async Task RunAsync(Func<CancellationToken, Task> kubelet, LoopGroup watchers, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task[] tasks = [kubelet(stop.Token), watchers.RunAsync(stop.Token)];
        await Task.WhenAny(tasks);
        await stop.CancelAsync();
        await Task.WhenAll(tasks);
    }
}

public sealed class RestartException(string reason) : Exception($"{reason}; exiting in order to be restarted");
