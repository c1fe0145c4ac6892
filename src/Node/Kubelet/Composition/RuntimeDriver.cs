using MiniKube.Node.Kubelet.Resources;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Composition;

/// <summary>The cgroup driver that the runtime reports, which overrides <c>--cgroup-driver</c>. Unlike Kubernetes, the kubelet starts
/// even while the runtime is down, so that the Node's status can say so.</summary>
/// <param name="ask">Returns null if the runtime reports no driver, and throws a <see cref="RuntimeException"/> if it is down.</param>
internal sealed class RuntimeDriver(Func<CancellationToken, Task<Cri.CgroupDriver?>> ask, TimeProvider time)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    /// <summary>A runtime that hangs must not delay the start for longer.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    /// <returns>Null if the runtime is down.</returns>
    public async Task<CgroupDriver?> FindAsync(CgroupDriver configured, CancellationToken cancellationToken)
    {
        try
        {
            return await ask(cancellationToken).WaitAsync(MaxWait, time, cancellationToken) switch
            {
                Cri.CgroupDriver.Systemd => CgroupDriver.Systemd,
                Cri.CgroupDriver.Cgroupfs => CgroupDriver.Cgroupfs,
                _ => configured,
            };
        }
        catch (Exception e) when (e is RuntimeException or TimeoutException)
        {
            return null;
        }
    }

    /// <summary>Asks until the runtime has answered, and then waits to be cancelled.</summary>
    /// <exception cref="RestartException">The runtime has another driver than the kubelet.</exception>
    public async Task WatchAsync(CgroupDriver inUse, CancellationToken cancellationToken)
    {
        var reported = await FindAsync(inUse, cancellationToken);
        while (reported is null)
        {
            await Task.Delay(RetryPause, time, cancellationToken);
            reported = await FindAsync(inUse, cancellationToken);
        }

        if (reported != inUse)
            throw new RestartException($"the container runtime uses the cgroup driver {reported.Value.Text()}");

        await Task.Delay(Timeout.InfiniteTimeSpan, time, cancellationToken);
    }
}
